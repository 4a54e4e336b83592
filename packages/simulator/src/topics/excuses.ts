/** The promises that the simulation of topics checks, and the exceptions of the manual that excuse a case. */
import type { Guarantee } from "../excuses.js";

/**
 * Why an event may be missing. It is `destroyed` if a disk fault has taken a copy on which it depended, and `deleted` if
 * a keeper's retention has. It is `unnoticed` if its writer has relied on a copy whose damage nobody had read yet.
 */
export type Fate = "destroyed" | "deleted" | "unnoticed";

export const DURABLE: Guarantee<Fate | undefined> = {
  promise: "durable",
  excuses: [
    { exception: "durable/writer-disk-lost", applies: (fate) => fate === "destroyed" },
    { exception: "durable/retention", applies: (fate) => fate === "deleted" },
    { exception: "damage/scrub-period", applies: (fate) => fate === "unnoticed" },
  ],
};

export const KEEPS_LAST_COPY: typeof DURABLE = { ...DURABLE, aspect: "deletions" };
export const HAS_COPIES: typeof DURABLE = { ...DURABLE, aspect: "copies" };
export const SKIPS_NOTHING: typeof DURABLE = { ...DURABLE, promise: "position", aspect: "skips" };

export const REPEATS_NOTHING: Guarantee<{ readonly hasWarned: boolean; isUnclear(): boolean }> = {
  promise: "position",
  aspect: "repeats",
  excuses: [{ exception: "position/many-restarts", applies: ({ hasWarned, isUnclear }) => hasWarned && isUnclear() }],
};
