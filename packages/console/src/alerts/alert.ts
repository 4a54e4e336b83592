/** An alert, and the form in which the journal keeps it over a restart of the console. */
import type { AlertCode } from "./catalogue.js";
import type { Verdict } from "./verdict.js";

/** Why an alert was resolved, as its event says it. */
export const REASONS = { cleared: "back to normal", gone: "the node or mesh is gone", dismissed: "dismissed" } as const;
export type Resolution = keyof typeof REASONS;

/** How long the console's directory remembers a death or a departed keeper. After a restart it has forgotten it, so the alert remembers it as well. */
const DEATH_KEPT_MS = 86_400_000;
/** After a restart, the console needs some time to find the nodes again. */
const FOUND_AGAIN_MS = 60_000;

export interface Alert {
  readonly id: number;
  verdict: Verdict;
  /** When `verdict` was made. The age of its figure counts from then. */
  judgedMs: number;
  readonly badSinceMs: number;
  readonly raisedMs: number;
  /** Until then, an alert whose subject is not judged stays open. */
  readonly keptUntilMs: number;
  goodSinceMs: number | undefined;
  acknowledgedMs: number | undefined;
  resolved: { readonly atMs: number; readonly why: Resolution } | undefined;
  /** The condition of a dismissed alert has ended, so it can raise the next one. */
  isOver?: boolean;
  version: number;
}

/** Times are ages, because the clock of the next run begins at another value. */
export interface PastAlert {
  readonly id: number;
  readonly verdict: Verdict;
  readonly badForMs: number;
  readonly raisedAgeMs: number;
  readonly acknowledgedAgeMs?: number;
  readonly resolved?: { readonly ageMs: number; readonly why: Resolution };
  readonly isOver?: boolean;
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
  return code === "M012" || code === "M028" ? badSinceMs + DEATH_KEPT_MS : 0;
}

export function pastOf(
  { id, verdict, badSinceMs, raisedMs, acknowledgedMs, resolved, isOver }: Alert,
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
  };
}

/** `agoMs`: how long ago `past` was written. */
export function restoredAlert(past: PastAlert, agoMs: number, nowMs: number, version: number): Alert {
  const { id, verdict, badForMs, raisedAgeMs, acknowledgedAgeMs, resolved } = past;
  const writtenMs = nowMs - agoMs;
  const badSinceMs = writtenMs - badForMs;
  return {
    id,
    verdict,
    badSinceMs,
    version,
    judgedMs: writtenMs,
    raisedMs: writtenMs - raisedAgeMs,
    keptUntilMs: Math.max(keptUntil(verdict.code, badSinceMs), nowMs + FOUND_AGAIN_MS),
    goodSinceMs: undefined,
    acknowledgedMs: acknowledgedAgeMs === undefined ? undefined : writtenMs - acknowledgedAgeMs,
    resolved: resolved === undefined ? undefined : { atMs: writtenMs - resolved.ageMs, why: resolved.why },
  };
}
