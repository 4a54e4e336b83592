/**
 * Defines how often a member refreshes its record, and how long a record lives without a refresh.
 *
 * Each member publishes its record at an interval of 5 s times the number of members, but at least 120 s. A node
 * therefore receives at most one refresh every 5 s, in a mesh of any size. A record lives for three refresh intervals,
 * so it survives two lost broadcasts.
 */
/**
 * The minimum time between two refreshes of a record. With a shorter interval, refreshes would be the largest cost of
 * an idle node in a small mesh.
 */
export const MIN_REFRESH_INTERVAL_MS = 120_000;
export const REFRESH_PER_MEMBER_MS = 5_000;
/**
 * Each refresh interval varies randomly by up to this fraction, so that members that started together do not renew
 * their records together.
 */
export const REFRESH_JITTER = 0.1;

const INTERVALS_UNTIL_STALE = 3;
const MIN_STALENESS_MS = 10_000;
/**
 * A record stays valid for at most this many of the receiver's own refresh intervals, because a hostile record could
 * declare any interval.
 */
const MAX_OWN_INTERVALS = 12;
/**
 * The longest expected time between two refreshes of a record, as a multiple of the refresh interval. It allows for
 * jitter and network delay.
 */
const ONE_REFRESH = 1.25;

/**
 * Returns the refresh interval that a node declares and uses. It is at most a third of MESH_STALENESS_MS, if that is
 * set.
 */
export function refreshIntervalMs(liveMembers: number, stalenessBoundMs?: number): number {
  const intervalMs = Math.max(MIN_REFRESH_INTERVAL_MS, REFRESH_PER_MEMBER_MS * liveMembers);
  if (stalenessBoundMs === undefined) return intervalMs;
  return Math.min(intervalMs, Math.floor(stalenessBoundMs / INTERVALS_UNTIL_STALE));
}

/**
 * Returns how long a record stays valid after it was received. `boundMs` (MESH_STALENESS_MS) can shorten that time, but
 * never below the sender's refresh interval. With a shorter time, an idle member would expire before each refresh and
 * then return.
 */
export function stalenessLimitMs(declaredIntervalMs: number, ownIntervalMs: number, boundMs?: number): number {
  const ceilingMs = MAX_OWN_INTERVALS * ownIntervalMs;
  const limitMs = Math.min(Math.max(INTERVALS_UNTIL_STALE * declaredIntervalMs, MIN_STALENESS_MS), ceilingMs);
  if (boundMs === undefined) return limitMs;
  return Math.min(limitMs, Math.max(boundMs, ONE_REFRESH * declaredIntervalMs));
}
