/**
 * How often a leaf fetches the charter from a member other than its home (a cross-check). A revoked home could
 * otherwise hide its own revocation from the leaf.
 */
export const CROSS_CHECK_MS = 24 * 3_600_000;
/** The delay after a cross-check that nobody has answered, and before the first cross-check of a new leaf. */
export const CROSS_CHECK_RETRY_MS = 3_600_000;

/**
 * Returns how long a restarted leaf waits for its next cross-check. Both arguments are Unix times. If the last check
 * lies in the future, the clock was wrong, and the leaf checks at once.
 */
export function crossCheckDelayMs(checkedAtMs: number | undefined, nowMs: number): number {
  if (checkedAtMs === undefined || checkedAtMs > nowMs) return 0;
  return Math.max(0, checkedAtMs + CROSS_CHECK_MS - nowMs);
}
