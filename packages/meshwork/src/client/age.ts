/**
 * Computes an event's age on a device whose clock may jump. Neither of the device's clocks is enough: a person can set
 * the wall clock, and the steady clock restarts with the page, and may stand still while the device sleeps.
 */

/** A reading of the device's clocks. */
export interface Moment {
  readonly wallMs: number;
  readonly steadyMs: number;
  /** Names the run of the page or process to which `steadyMs` belongs. */
  readonly run: number;
}

/** The node's answer to `POST /outbox`, and the moment at which it has arrived. */
export interface Contact extends Moment {
  readonly stamp: string;
  /** A node tells no time while its clock may be wrong. */
  readonly nodeMs?: number | undefined;
}

/** Two clocks may differ by this much because of a slow answer or drift. */
const TOLERANCE_MS = 2_000;
const RUN = Math.random();

export const moment = (): Moment => ({ wallMs: Date.now(), steadyMs: performance.now(), run: RUN });

/** Whether the device has neither slept, reloaded the page nor changed its clock between two moments. */
export const isUnbroken = (from: Moment, to: Moment): boolean =>
  from.run === to.run && Math.abs(to.wallMs - from.wallMs - (to.steadyMs - from.steadyMs)) < TOLERANCE_MS;

/** `before` is the last contact before the event was made. The time from `latest` until `now` must be unbroken. */
export function ageMsOf(made: Moment, before: Contact | undefined, latest: Contact, now: Moment): number {
  const byWall = Math.max(0, now.wallMs - made.wallMs);
  if (isUnbroken(made, now) || (before === undefined && made.run === now.run)) return now.steadyMs - made.steadyMs;
  if (before?.nodeMs === undefined || latest.nodeMs === undefined) return byWall;
  // The event was made during the outage, whose length the node's clock tells.
  const outageMs = latest.nodeMs + (now.wallMs - latest.wallMs) - before.nodeMs;
  // `byNode` is right if the clock has jumped after the event, and `byWall` is right if it has jumped before.
  const byNode = outageMs - (made.wallMs - before.wallMs);
  if (byNode > -TOLERANCE_MS && byNode <= outageMs) return Math.max(0, byNode);
  return outageMs < 0 ? byWall : Math.min(byWall, outageMs);
}
