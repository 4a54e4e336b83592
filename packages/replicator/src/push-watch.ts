/**
 * The timers that end an idle or stuck push stream. They are not reset for each batch, because that would slow a fast
 * writer.
 */
import type { Clock, Position } from "@meshwork/log";

export const IDLE_MS = 30_000;
/**
 * How long a leaf's events may stay unconfirmed. A leaf requests a confirmation within 80 s, and the remaining time
 * allows for a slow uplink.
 */
export const UNCONFIRMED_MS = 300_000;

/** Calls `end` at the time `endsAtMs`, which each use of the stream puts off. Returns a function that cancels the call. */
export function whenIdle(clock: Clock, endsAtMs: () => number, end: () => void): () => void {
  const check = () => {
    const leftMs = endsAtMs() - clock.nowMs();
    if (leftMs > 0) cancel = clock.after(leftMs, check);
    else end();
  };
  let cancel = clock.after(endsAtMs() - clock.nowMs(), check);
  return () => cancel();
}

interface LeafLane {
  readonly sendEveryMs: number;
  /** Returns a position that lists the events that the keeper should confirm before `whenUnconfirmed` checks again. */
  readonly offered: () => Position;
  readonly confirmed: () => Position;
}

/**
 * Watches a leaf's push stream, which stays open even while it is idle. Calls `end` if events stay unconfirmed for too
 * long, which means that the keeper has not accepted them. The stream must then end, because the leaf resends events
 * only on a new stream.
 */
export function whenUnconfirmed(
  clock: Clock,
  { sendEveryMs, offered, confirmed }: LeafLane,
  end: () => void,
): () => void {
  const watch = (events: Position): (() => void) =>
    clock.after(sendEveryMs + UNCONFIRMED_MS, () => {
      if (confirmed().contains(events)) cancel = watch(offered());
      else end();
    });
  let cancel = watch(offered());
  return () => cancel();
}
