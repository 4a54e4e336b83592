/** A revoked home could hide its revocation, so a leaf asks another member daily. That question is the cross-check. */
export const CROSS_CHECK_MS = 24 * 3_600_000;
/** The delay after a cross-check that nobody has answered, and before the first cross-check of a new leaf. */
export const CROSS_CHECK_RETRY_MS = 3_600_000;

/** Returns how long a restarted leaf waits. Both times are Unix times. A check in the future means a wrong clock. */
export function crossCheckDelayMs(checkedAtMs: number | undefined, nowMs: number): number {
  if (checkedAtMs === undefined || checkedAtMs > nowMs) return 0;
  return Math.max(0, checkedAtMs + CROSS_CHECK_MS - nowMs);
}
