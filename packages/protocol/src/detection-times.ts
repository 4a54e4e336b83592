/**
 * The times that determine how fast a dead node is detected. They depend on each other, and detection-times.test.ts
 * checks these dependencies. Detection has three steps:
 *
 * 1. Both ends of a link check it once a second (life-signs.ts, membership/link-watch.ts).
 * 2. A node examines a silent neighbour for a fixed number of ticks (membership/examination.ts).
 * 3. The node asks other members, the helpers, to try to reach that neighbour too (membership/testimony.ts,
 * peer/reach.ts).
 */
/** The time between two checks of a link. */
export const LOOK_MS = 1_000;
/** How often a ping goes out that the peer's own code must answer. */
export const PING_EVERY_MS = 4_000;
/** For this long, QUIC acknowledgements alone count as proof that a peer is alive. */
export const QUIC_ALONE_MS = 6_000;
/**
 * If the peer sends no ping for this long, only this node still considers the two to be neighbours. The time covers two
 * ping intervals plus the network delay.
 */
export const ONE_SIDED_AFTER_MS = 9_000;

export const TICK_MS = 250;
export const ASK_AT_TICKS: readonly number[] = [3, 7];
export const DEAD_AFTER_TICKS = 11;
/** The time from the first ping of an examination to its verdict. */
export const EXAMINATION_MS = DEAD_AFTER_TICKS * TICK_MS;
/**
 * A member that showed a sign of life within this time cannot have been rightly declared dead, because a verdict needs
 * at least two seconds of silence.
 */
export const LIFE_SIGN_MS = 1_500;
/**
 * A node has stalled if it wakes up this much later than planned. The data that waited in its sockets is then stale.
 */
export const STALL_MS = 2_500;

/**
 * How long a helper tries to reach a suspect. It is short enough for the answer to arrive during the same examination.
 */
export const HELPER_BUDGET_MS = 1_000;
/** The time between a helper's pings to the suspect. */
export const PING_GAP_MS = 500;
/**
 * A helper's answer may take this much longer than the helper's budget. With a long budget, which means that nodes are
 * slow, the answer may take twice the budget.
 */
export const ANSWER_SLACK_MS = 1_000;
