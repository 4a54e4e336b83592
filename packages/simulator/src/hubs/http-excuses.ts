/** The exceptions of the manual that excuse a case of the HTTP clients. */
import type { Guarantee } from "../excuses.js";

export const STORED_ONCE: Guarantee<{ readonly hasWarnedOfLostKey: boolean }> = {
  promise: "http-once",
  excuses: [{ exception: "http-once/keys-lost", applies: ({ hasWarnedOfLostKey }) => hasWarnedOfLostKey }],
};

/** An event that was appended after a reader had first begun. */
export interface OwedEvent {
  /** Whether a node has warned after the append that the reader begins anew. */
  readonly isBeforeNewStart: boolean;
  /** Whether a node has warned that the reader begins at a later time than the event's. */
  readonly isBeforeClock: boolean;
  readonly isDestroyed: boolean;
}

export const RESUMES: Guarantee<OwedEvent> = {
  promise: "http-resume",
  excuses: [
    { exception: "http-resume/new-reader", applies: ({ isBeforeNewStart }) => isBeforeNewStart },
    { exception: "true-time/unnoticed", applies: ({ isBeforeClock }) => isBeforeClock },
    { exception: "http-resume/lost", applies: ({ isDestroyed }) => isDestroyed, problem: "events-lost" },
  ],
};

export const EXPORT_IS_COMPLETE: Guarantee<undefined> = { promise: "http-export", excuses: [] };

export const RECEIPT_IS_TRUE: Guarantee<{ readonly mayBeLostSince: boolean }> = {
  promise: "http-receipts",
  excuses: [{ exception: "http-receipts/one-copy", applies: ({ mayBeLostSince }) => mayBeLostSince }],
};

export const WATCH_MISSES_NOTHING: Guarantee<undefined> = { promise: "http-watch", excuses: [] };
