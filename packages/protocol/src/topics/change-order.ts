/**
 * Decides which change of a key is the newest. Tables, retained messages, sessions and the compaction of logs all use
 * this order, so every node ends with the same value.
 */
import { MAX_TIME_MS } from "./labelled-event.js";

export interface ChangeStamp {
  /** The Unix time of the change, by its writer's clock. */
  readonly changedAtMs: number;
  /** The id of the event: `<writer>/<incarnation>/<number>`. */
  readonly id: string;
}

/**
 * Whether `one` is the later of two changes. If their times are equal, as is common for events of one writer, the
 * higher id wins.
 */
export function isLaterChange(one: ChangeStamp, other: ChangeStamp): boolean {
  if (one.changedAtMs !== other.changedAtMs) return one.changedAtMs > other.changedAtMs;
  const [[writer, n], [otherWriter, otherN]] = [partsOf(one.id), partsOf(other.id)];
  return writer === otherWriter ? n > otherN : writer > otherWriter;
}

function partsOf(id: string): [writer: string, n: number] {
  const end = id.lastIndexOf("/");
  return [id.slice(0, end), Number(id.slice(end + 1))];
}

/**
 * Returns the timestamp for a new change of a key whose last change has the timestamp `latestMs`. The result is later
 * than `latestMs`, so the new change wins even if this node's clock is behind. Returns undefined if the result would
 * exceed `MAX_TIME_MS`.
 */
export function nextChangeTime(nowMs: number, latestMs: number): number | undefined {
  const timeMs = Math.max(nowMs, latestMs + 1);
  return timeMs > MAX_TIME_MS ? undefined : timeMs;
}
