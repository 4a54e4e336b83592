/**
 * How often a leaf fetches the charter from a member other than its home (a cross-check). A revoked home could
 * otherwise hide its own revocation from the leaf.
 */
export const CROSS_CHECK_MS = 24 * 3_600_000;
/**
 * A leaf regularly fetches the charter from a member other than its home. If no member answers, the leaf retries after
 * this delay. A new leaf also waits this long before its first attempt.
 */
export const CROSS_CHECK_RETRY_MS = 3_600_000;

/**
 * A leaf regularly fetches the charter from a member other than its home. This function returns how long a restarted
 * leaf waits until the next such fetch. `checkedAtMs` is the time of the last fetch, and both arguments are Unix times.
 * If `checkedAtMs` lies in the future, the clock was wrong, and the leaf does not wait.
 */
export function crossCheckDelayMs(checkedAtMs: number | undefined, nowMs: number): number {
  if (checkedAtMs === undefined || checkedAtMs > nowMs) return 0;
  return Math.max(0, checkedAtMs + CROSS_CHECK_MS - nowMs);
}
