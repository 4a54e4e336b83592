/** Ends the losses of events that retention would have deleted by now. Their events then count as deleted. */
import type { Position } from "../positions/position.js";
import type { Proof } from "./deletion-gate.js";
import type { Loss } from "./loss-format.js";

/** The parts of `LogRetention` that the expiry of losses needs. */
interface LogWithLosses {
  readonly losses: readonly Loss[];
  ageOf(timeMs: number): number;
  passedSince(timeMs: number): number;
  forgo(events: Position, proof: Proof): Promise<void>;
}

/** Call this when the log has deleted the events that are older than `maxAgeMs`. */
export async function endOldLosses(log: LogWithLosses, maxAgeMs: number): Promise<void> {
  for (const { events, toMs } of log.losses) {
    const [ageMs, passedMs] = [log.ageOf(toMs), log.passedSince(toMs)];
    if (Math.min(ageMs, passedMs) > maxAgeMs) await log.forgo(events, { reason: "age", ageMs, passedMs, maxAgeMs });
  }
}

/**
 * Call this when the log has deleted files because its `bytes` exceeded `maxBytes`. `oldestMs` is the time of the oldest
 * event in its oldest remaining file.
 */
export async function endTrimmedLosses(
  log: LogWithLosses,
  bytes: number,
  maxBytes: number,
  oldestMs: number,
): Promise<void> {
  for (const { events, toMs } of log.losses)
    if (toMs < oldestMs) await log.forgo(events, { reason: "size", bytes, maxBytes });
}
