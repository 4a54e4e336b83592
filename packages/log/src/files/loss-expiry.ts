/** Ends the losses of events that retention would have deleted by now. Their events then count as deleted. */
import type { Log } from "../log.js";

/** Call this when the log has deleted the events that are older than `maxAgeMs`. */
export async function endOldLosses(log: Log, maxAgeMs: number): Promise<void> {
  for (const { events, toMs } of log.losses) {
    const [ageMs, passedMs] = [log.ageOf(toMs), log.passedSince(toMs)];
    if (Math.min(ageMs, passedMs) > maxAgeMs) await log.forgo(events, { reason: "age", ageMs, passedMs, maxAgeMs });
  }
}

/**
 * Call this when the log has deleted files because its `bytes` exceeded `maxBytes`. `oldestMs` is the time of the oldest
 * event in its oldest remaining file.
 */
export async function endTrimmedLosses(log: Log, bytes: number, maxBytes: number, oldestMs: number): Promise<void> {
  for (const { events, toMs } of log.losses)
    if (toMs < oldestMs) await log.forgo(events, { reason: "size", bytes, maxBytes });
}
