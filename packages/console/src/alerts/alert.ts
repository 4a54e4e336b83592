/** Defines an alert, and the format in which the console stores alerts on disk, so that they survive its restart. */
import { type AlertCode, hasTrait } from "./catalogue.js";
import type { Verdict } from "./verdict.js";

/** The texts with which the console's event log explains why an alert was resolved. */
export const REASONS = { cleared: "back to normal", gone: "the node or mesh is gone", dismissed: "dismissed" } as const;
export type Resolution = keyof typeof REASONS;

/**
 * An alert about a dead node or a departed keeper normally stays open as long as the directory lists the departure,
 * which is a day. A restarted console restores its alerts from disk, but its directory no longer lists earlier
 * departures. It therefore keeps such an alert open until this long after the departure.
 */
const DEATH_KEPT_MS = 86_400_000;
/**
 * After a restart, the console needs time to find the nodes again. An alert from before the restart therefore stays
 * open this long, even if the console cannot check the alert's condition yet. Alerts about dead nodes and departed
 * keepers can stay open longer (see `DEATH_KEPT_MS`).
 */
const FOUND_AGAIN_MS = 60_000;

export interface Alert {
  readonly id: number;
  verdict: Verdict;
  /**
   * When the console last checked the alert's condition. `verdict` is the result of that check. `verdict.figureAgeMs`
   * says how old the checked measurement already was at that time.
   */
  judgedMs: number;
  readonly badSinceMs: number;
  readonly raisedMs: number;
  /**
   * An alert is normally resolved when the console can no longer check its condition, for example because its node or
   * topic is gone. Until this time, the alert stays open even in that case.
   */
  readonly keptUntilMs: number;
  goodSinceMs: number | undefined;
  acknowledgedMs: number | undefined;
  resolved: { readonly atMs: number; readonly why: Resolution } | undefined;
  /** True once the condition of a dismissed alert has ended. The condition can then raise a new alert. */
  isOver?: boolean;
  /** Set if the webhook has not got this alert, because the alert with this id had already reported the same fault. */
  leadId?: number | undefined;
  /** The time of the alert's last notice, and the lowest value that the alert has had since. */
  noticed?: { readonly atMs: number; readonly value: number };
  version: number;
}

/**
 * An alert in the form in which the console saves it to disk. Times are stored as ages, because values of the monotonic
 * clock are meaningless after a restart.
 */
export interface PastAlert {
  readonly id: number;
  readonly verdict: Verdict;
  readonly badForMs: number;
  readonly raisedAgeMs: number;
  readonly acknowledgedAgeMs?: number;
  readonly resolved?: { readonly ageMs: number; readonly why: Resolution };
  readonly isOver?: boolean;
  readonly leadId?: number;
}

export function raisedAlert(id: number, verdict: Verdict, badSinceMs: number, nowMs: number, version: number): Alert {
  return {
    id,
    verdict,
    badSinceMs,
    version,
    judgedMs: nowMs,
    raisedMs: nowMs,
    keptUntilMs: keptUntil(verdict.code, badSinceMs),
    goodSinceMs: undefined,
    acknowledgedMs: undefined,
    resolved: undefined,
  };
}

function keptUntil(code: AlertCode, badSinceMs: number): number {
  return hasTrait(code, "lasts-a-day") ? badSinceMs + DEATH_KEPT_MS : 0;
}

export function pastOf(
  { id, verdict, badSinceMs, raisedMs, acknowledgedMs, resolved, isOver, leadId }: Alert,
  nowMs: number,
): PastAlert {
  return {
    id,
    verdict,
    badForMs: nowMs - badSinceMs,
    raisedAgeMs: nowMs - raisedMs,
    ...(acknowledgedMs === undefined ? {} : { acknowledgedAgeMs: nowMs - acknowledgedMs }),
    ...(resolved === undefined ? {} : { resolved: { ageMs: nowMs - resolved.atMs, why: resolved.why } }),
    ...(isOver === true && { isOver }),
    ...(leadId !== undefined && { leadId }),
  };
}

/** Rebuilds an alert from `past`, the form in which the console saved it to disk `agoMs` ago. */
export function restoredAlert(past: PastAlert, agoMs: number, nowMs: number, version: number): Alert {
  const { id, verdict, badForMs, raisedAgeMs, acknowledgedAgeMs, resolved } = past;
  const writtenMs = nowMs - agoMs;
  const badSinceMs = writtenMs - badForMs;
  return {
    id,
    verdict,
    badSinceMs,
    version,
    leadId: past.leadId,
    judgedMs: writtenMs,
    raisedMs: writtenMs - raisedAgeMs,
    keptUntilMs: Math.max(keptUntil(verdict.code, badSinceMs), nowMs + FOUND_AGAIN_MS),
    goodSinceMs: undefined,
    acknowledgedMs: acknowledgedAgeMs === undefined ? undefined : writtenMs - acknowledgedAgeMs,
    resolved: resolved === undefined ? undefined : { atMs: writtenMs - resolved.ageMs, why: resolved.why },
  };
}
