/** The exceptions of the manual that excuse a case in the simulation `jobs`. */
import type { Guarantee } from "../excuses.js";

/** What has happened between the start of an attempt and the time at which all keepers could have its outcome. */
export interface AttemptCase {
  readonly isSplit: boolean;
  /** Whether the leader has ended, and the next leader may not hear from the worker. */
  readonly isUnreported: boolean;
}

/** An attempt, whose success, pause or `giveUp` the group must remember. */
export const JOB_ONCE: Guarantee<AttemptCase> = {
  promise: "job-once",
  excuses: [
    { exception: "job-once/split", applies: ({ isSplit }) => isSplit },
    { exception: "job-once/unreported", applies: ({ isUnreported }) => isUnreported },
  ],
};

/** The case is the earlier attempt that the group may have forgotten. A job's first attempt has no excuse. */
export const JOB_ORDER: Guarantee<AttemptCase | undefined> = {
  promise: "job-order",
  excuses: [
    {
      exception: "job-order/repeated",
      applies: (earlier) => earlier !== undefined && JOB_ONCE.excuses.some(({ applies }) => applies(earlier)),
    },
  ],
};

export const ONE_JOB_OF_KEY: typeof JOB_ORDER = { ...JOB_ORDER, aspect: "one at a time" };

/** A dead letter, which a healthy worker must have tried. */
export const LETTER_TRIED: Guarantee<AttemptCase> = {
  promise: "job-ends",
  aspect: "healthy workers",
  excuses: [{ exception: "job-ends/cut-off-workers", applies: ({ isSplit }) => isSplit }],
};
