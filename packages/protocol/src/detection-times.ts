/**
 * The times that determine how fast a dead node is detected. They depend on each other, and detection-times.test.ts
 * checks these dependencies. Detection has three steps:
 *
 * 1. A node checks its connection to each neighbour once a second (life-signs.ts, membership/link-watch.ts).
 * 2. If a neighbour does not answer, the node pings it for a fixed number of ticks, each `TICK_MS` long
 * (membership/examination.ts).
 * 3. The node asks other members, the helpers, to try to reach that neighbour too (membership/testimony.ts,
 * peer/reach.ts).
 */
/** The time between two checks of the connection to a neighbour. */
export const LOOK_MS = 1_000;
/** The interval between application-level pings, which the peer's JavaScript code must answer. */
export const PING_EVERY_MS = 4_000;
/**
 * A QUIC acknowledgement normally proves that a peer is alive. If the peer has sent no application data for this long,
 * its acknowledgements no longer count as such proof.
 */
export const QUIC_ALONE_MS = 6_000;
/**
 * If a neighbour sends no ping for this long, this node assumes that the neighbour has dropped this node from its
 * active view. The time covers two ping intervals plus the network delay.
 */
export const ONE_SIDED_AFTER_MS = 9_000;

export const TICK_MS = 250;
export const ASK_AT_TICKS: readonly number[] = [3, 7];
export const DEAD_AFTER_TICKS = 11;
/** When a member stops answering, a node pings it for this long before it decides whether the member is dead. */
export const EXAMINATION_MS = DEAD_AFTER_TICKS * TICK_MS;
/**
 * A member counts as certainly alive if it showed a sign of life within this time. The time must be shorter than the
 * silence after which a node can declare a member dead, which is at least two seconds. Otherwise a member could count
 * as both alive and dead.
 */
export const LIFE_SIGN_MS = 1_500;
/**
 * A node assumes that its own process has stalled if a timer fires this much later than planned. Data that waited in
 * its sockets during the stall is old, and does not prove that the sender is still alive.
 */
export const STALL_MS = 2_500;

/**
 * When another node asks this node to probe a suspected member, this node tries for this long. The time is short enough
 * for the result to reach the asking node before that node decides whether the member is dead.
 */
export const HELPER_BUDGET_MS = 1_000;
/** When another node asks this node to probe a suspected member, this node pings that member at this interval. */
export const PING_GAP_MS = 500;
/**
 * A node can ask another member to probe a suspected member within a time limit. The node waits for the result until
 * that limit has passed, plus some slack. The slack is this value or the time limit itself, whichever is longer.
 */
export const ANSWER_SLACK_MS = 1_000;
