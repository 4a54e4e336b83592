/**
 * Limits how fast a peer can add branches and incarnations to a log. Both cost memory permanently: each branch stays in
 * every reader's position, and each incarnation stays in the keeper's memory. Events above the limit are refused, and
 * their writer sends them again later.
 *
 * Each `TopicServer` owns one instance. The instance holds token buckets only for the peers that have recently added a
 * branch or an incarnation.
 */

import { TokenBuckets } from "@meshwork/base";
import type { Clock, MayGrow } from "@meshwork/log";

export const GROWTH = {
  /**
   * The maximum number of new branches that a peer may add to a log through one stream of events. A branch arises when
   * a writer is restored from a backup, which is rare, so one stream seldom adds more than one.
   */
  branchesOfStream: 4,
  branchesAtOnce: 100,
  branchesPerHour: 60,
  /** A writer with up to this many restarts can push its whole history to a new keeper without being throttled. */
  incarnationsAtOnce: 20_000,
  incarnationsPerHour: 3_600,
} as const;

export class GrowthBudget {
  readonly #clock: Clock;
  readonly #branches = new TokenBuckets(GROWTH.branchesAtOnce, GROWTH.branchesPerHour / 3_600);
  readonly #incarnations = new TokenBuckets(GROWTH.incarnationsAtOnce, GROWTH.incarnationsPerHour / 3_600);

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  forStream(peer: string): MayGrow {
    let branches = 0;
    return (by) =>
      by === "incarnation"
        ? this.#incarnations.take(peer, this.#clock.nowMs())
        : ++branches <= GROWTH.branchesOfStream && this.#branches.take(peer, this.#clock.nowMs());
  }
}
