/**
 * The times that determine how fast a dead node is detected. They depend on each other, and detection-times.test.ts
 * checks these dependencies. Detection has three steps:
 *
 * 1. Two neighbours each check their connection once a second (life-signs.ts, membership/link-watch.ts).
 * 2. A node pings a silent neighbour for a fixed number of ticks (membership/examination.ts).
 * 3. The node asks other members, the helpers, to try to reach that neighbour too (membership/testimony.ts,
 * peer/reach.ts).
 */
/** The time between two checks of the connection to a neighbour. */
export const LOOK_MS = 1_000;
/** The interval between application-level pings, which the peer's JavaScript code must answer. */
export const PING_EVERY_MS = 4_000;
/**
 * QUIC acknowledgements count as proof that a peer is alive for only this long after the peer's last application data.
 */
export const QUIC_ALONE_MS = 6_000;
/**
 * If a neighbour sends no ping for this long, this node assumes that it is no longer in that neighbour's active view.
 * The time covers two ping intervals plus the network delay.
 */
export const ONE_SIDED_AFTER_MS = 9_000;

export const TICK_MS = 250;
export const ASK_AT_TICKS: readonly number[] = [3, 7];
export const DEAD_AFTER_TICKS = 11;
/** The time from the first ping to a silent member until the verdict on whether that member is dead. */
export const EXAMINATION_MS = DEAD_AFTER_TICKS * TICK_MS;
/**
 * A member counts as certainly alive if it showed a sign of life within this time. The time is shorter than the two
 * seconds of silence that any node needs before it declares a member dead.
 */
export const LIFE_SIGN_MS = 1_500;
/**
 * A node assumes that its own process has stalled if a timer fires this much later than planned. Data that waited in
 * its sockets during the stall is old, and does not prove that the sender is still alive.
 */
export const STALL_MS = 2_500;

/**
 * How long a member tries to reach a suspect on another node's behalf. It is short enough for the answer to arrive
 * before the asking node's verdict.
 */
export const HELPER_BUDGET_MS = 1_000;
/** The time between the pings that a member sends to a suspect on another node's behalf. */
export const PING_GAP_MS = 500;
/**
 * In an indirect probe, a node asks a helper to reach a suspect within a time limit. The node waits this much longer
 * than the limit for the helper's answer. If the limit exceeds this value, the node waits for twice the limit in total.
 */
export const ANSWER_SLACK_MS = 1_000;
