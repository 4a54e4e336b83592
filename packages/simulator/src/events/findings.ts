/** The judges, each with the promise of the manual that it checks, and the ways in which that promise can be broken. */
export const JUDGES = {
  /** Every event of a group ends as done or as failed, and a retried event runs again. */
  handled: ["never-ended", "not-run-again"],
  /** An event runs twice only if its worker or leader has died, or if the network was split. */
  repeats: ["ran-twice"],
  /** Two events of a key never run at the same time, and the events of one writer keep their order. */
  order: ["overlapped", "overtook"],
  /** If a worker has spare capacity, an event whose key is not busy starts within a bounded time. */
  blocking: ["free-key-waits"],
  /**
   * A table that a connected node opens has every value that a keeper had confirmed. All tables end with the same
   * values. The exception is a table which says that it has missed events, and only a keeper's limit may cause that.
   */
  tables: ["stale-when-opened", "stale-for-ever", "foreign-value", "differ", "false-alarm"],
  /** A cursor skips nothing, and never moves back. A live read loop keeps running, whatever happens to other nodes. */
  cursors: ["skipped", "moved-back", "loop-failed"],
  /** Readers see each result once. */
  derive: ["result-twice", "result-missing"],
  /** Calls, errors and the status report correctly which events were stored. */
  counts: ["lost", "duplicated", "refused-but-stored", "held-back", "keeper-lacks", "wrong-status"],
  /**
   * The retention (`days`) is enforced on every disk. It removes neither younger events nor events that no keeper has
   * confirmed.
   */
  days: ["stays-at-keeper", "stays-at-writer", "back-at-new-keeper", "young-lost", "unconfirmed-lost"],
  /**
   * A deleted topic disappears from every disk, refuses appends, and does not come back. Its deletion removes no events
   * of other topics.
   */
  deletion: ["left-on-disk", "not-refused", "came-back", "took-others"],
  /** A new keeper gets the history from other keepers, and does not get what their limits have deleted. */
  replacement: ["uploaded-again", "deleted-returned", "newest-lost"],
  /**
   * Once a topic is reported complete up to a time, no earlier event arrives. In a healed mesh, each site is listed and
   * the topic becomes complete.
   */
  complete: ["late-event", "never", "site-unlisted"],
  /** A leaf finds a home, loses no confirmed event with that home, spares its uplink, and stays out once it is revoked. */
  leaves: ["homeless", "confirmed-lost", "uploaded-again", "revoked-got-in"],
  /** Each promise settles, no error ends a process, and no timer, stream or file outlives `close`. */
  ends: ["unsettled", "uncaught", "left-open"],
  /**
   * No single step costs more than a fixed amount of work, and no position approaches the size at which logs refuse it.
   */
  bounded: ["long-step", "heavy-position"],
} as const;

export type Judge = keyof typeof JUDGES;
export type Verdict = { [Name in Judge]: `${Name}/${(typeof JUDGES)[Name][number]}` }[Judge];

export interface Finding {
  readonly verdict: Verdict;
  readonly detail: string;
}
