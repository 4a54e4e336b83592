/** Moves the times in an encoded event when its writer's clock turns out to have been wrong. The event keeps its size. */
import { FIXED_TIMES } from "./event-labels.js";
import { decodeEvent, isLabelled, MARKER_BYTES, MAX_TIME_MS } from "./labelled-event.js";
import { Reader, TAG, writePadded } from "./quick-event.js";

const WIRE_TYPE_MASK = 7;
/** A change with a larger lead has overridden a time that did not come from the same clock, and that may stay. */
const OWN_LEAD_MS = 60_000;
/** A hub may write a change this long after the same clock has dated it. */
const OWN_LAG_MS = 60_000;
/** The earlier clock may itself have been a little ahead of the true time. */
const NEARLY = 0.99;

/**
 * Changes the event in place. The ends of its lifetime and of its delay move by `byMs`, and `moveChange` returns the new
 * time of its change. A derived event and a Kafka record may be copies of earlier events, so their times stay.
 */
export function moveTimes(event: Uint8Array, byMs: number, moveChange: (changedAtMs: number) => number): void {
  if (!isLabelled(event)) return;
  const { expiresAtMs, notBeforeMs, changedAtMs, fixedTimes, source, kafka } = decodeEvent(event);
  if ((expiresAtMs ?? notBeforeMs ?? changedAtMs) === undefined) return;
  if ((source ?? kafka) !== undefined || fixedTimes === FIXED_TIMES.all) return;
  for (const reader = new Reader(event, MARKER_BYTES); reader.at < event.length && !reader.isBroken; ) {
    const tag = reader.varint();
    if ((tag & WIRE_TYPE_MASK) !== 0) {
      reader.at = reader.end();
      continue;
    }
    const [at, value] = [reader.at, reader.varint()];
    const isLength = tag === TAG.expiresAtMs || (tag === TAG.notBeforeMs && fixedTimes !== FIXED_TIMES.due);
    if (reader.isBroken || !(isLength || tag === TAG.changedAtMs)) continue;
    const [size, movedMs] = [reader.at - at, isLength ? value + byMs : moveChange(value)];
    writePadded(event, at, Math.max(0, Math.min(movedMs, MAX_TIME_MS, 2 ** (7 * size) - 1)), size);
  }
}

/**
 * Returns the true time of a change that was written when the wrong clock showed `clockMs`. A change is ahead of that
 * clock if it had to override an earlier change. Such a lead must not carry it into the future, and the correction
 * must not make it lose against that earlier change.
 *
 * A change that lies as far behind a fast clock as the true time does keeps its time. It was probably dated before the
 * clock went wrong, as the will of a hub's earlier run is, and would otherwise lose against that run's messages.
 */
export function movedChangeTime(changedAtMs: number, clockMs: number, byMs: number): number {
  if (byMs < 0 && clockMs - changedAtMs > Math.max(OWN_LAG_MS, -byMs * NEARLY)) return changedAtMs;
  const movedMs = Math.min(changedAtMs, clockMs) + byMs;
  return byMs < 0 && changedAtMs <= clockMs + OWN_LEAD_MS ? movedMs : Math.max(changedAtMs, movedMs);
}
