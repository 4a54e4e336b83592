/**
 * Turns a sink's start time into a position, which covers the events that the sink leaves out. All later reads begin
 * after a position, so a deleted or late event can never pass for one that was too old.
 */
import { Position, positionToText } from "@meshwork/log";
import type { HostClock } from "../host.js";
import type { ReadQuery } from "../topics/reading/query.js";
import type { ReadEvent } from "../topics/reading/read-event.js";
import type { Topic } from "../topics/topic.js";
import { TryLater } from "./target.js";

export interface BeginningOptions {
  readonly topic: Topic;
  readonly clock: HostClock;
  /** If the target has no position, the sink begins with the events from this Unix time. */
  readonly sinceMs?: number | undefined;
  /**
   * Resolves with true if the keepers may have deleted events from this Unix time on. The sink then leaves out nothing,
   * because a read that begins at a time passes over deleted events without leaving a gap.
   */
  readonly mayBeDeleted?: (sinceMs: number, signal: AbortSignal) => Promise<boolean> | undefined;
}

/**
 * Resolves with an empty string if the sink leaves out nothing. Rejects if a keeper does not answer. It also rejects
 * until the start time has come, because a position can cover only events that exist. Until then, `onWait` gets
 * the position of the topic's events so far.
 */
export async function findBeginning(
  { topic, clock, sinceMs, mayBeDeleted }: BeginningOptions,
  signal: AbortSignal,
  onWait: (leftOut: Position) => void,
): Promise<string> {
  if (sinceMs === undefined) return "";
  const firstOf = async (query: ReadQuery): Promise<ReadEvent | undefined> => {
    for await (const [event] of topic.read({ ...query, includeExpired: true, signal })) if (event) return event;
    return undefined;
  };
  if (sinceMs > clock.wallMs()) {
    onWait((await firstOf({ last: 1 }))?.reached ?? new Position());
    throw new TryLater("the sink's start time is in the future", "wait until then, or check --since and the clock");
  }
  if (await mayBeDeleted?.(sinceMs, signal)) return "";
  const last = await firstOf({ last: 1 });
  const first = await firstOf({ sinceMs });
  const position = (first ?? last)?.reached;
  // Ask again, because the keeper with the oldest events may have died during these reads.
  if (position === undefined || (await mayBeDeleted?.(sinceMs, signal))) return "";
  first?.removeFrom(position);
  return positionToText(position.trimmed());
}
