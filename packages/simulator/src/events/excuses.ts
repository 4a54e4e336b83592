/** The exceptions of the manual that excuse a case in the simulation `events`. Those of groups have their own file. */
import type { Guarantee } from "../excuses.js";
import { type Disturbance, isBlocked, isOutage } from "./history.js";

/** An acknowledged event, which each keeper must have in the end. */
export const DURABLE: Guarantee<{ readonly isDestroyed: boolean }> = {
  promise: "durable",
  excuses: [{ exception: "durable/writer-disk-lost", applies: ({ isDestroyed }) => isDestroyed }],
};

interface Answer {
  /** True if the answer has all events of the keepers that its node lists, and another running keeper has more. */
  readonly lacksOnlyUnlisted: boolean;
}

const UNLISTED = {
  exception: "full-read/unlisted-keeper",
  applies: ({ lacksOnlyUnlisted }: Answer) => lacksOnlyUnlisted,
} as const;

/** A read with `live: false` that has ended without an error. */
export const FULL_READ: Guarantee<Answer> = {
  promise: "full-read",
  excuses: [UNLISTED],
};

interface Copy {
  readonly hasMissedEvents: boolean;
}

const MISSED = {
  exception: "tables-agree/missed-events",
  applies: ({ hasMissedEvents }: Copy) => hasMissedEvents,
} as const;

const MISSED_AND_WARNED = ["table-missed-events", "events-lost"].map((problem) => ({ ...MISSED, problem }));

/** A call of `table` that has resolved with `isCurrent` true. */
export const TABLE_CURRENT: Guarantee<Answer & Copy & { readonly wasOpenOnLeaf: boolean }> = {
  promise: "table-current",
  excuses: [
    { ...UNLISTED, exception: "table-current/unlisted-keeper" },
    { exception: "table-current/open-on-leaf", applies: ({ wasOpenOnLeaf }) => wasOpenOnLeaf },
    ...MISSED_AND_WARNED,
  ],
};

/** A copy of the table after the faults. */
export const TABLES_AGREE: Guarantee<Copy> = { promise: "tables-agree", excuses: MISSED_AND_WARNED };

/** Something that one keeper has stored, with the faults that happened until all keepers could have it. */
interface Stored {
  readonly keepers: readonly string[];
  readonly faults: readonly Disturbance[];
}

const areKeepersApart = ({ keepers, faults }: Stored): boolean =>
  keepers.length > 1 &&
  faults.some((fault) => fault.kind === "split" || (isBlocked(fault) && keepers.includes(fault.machine!)));

const failedKeepers = ({ keepers, faults }: Stored): string[] =>
  keepers.filter((keeper) => faults.some((fault) => fault.machine === keeper && isOutage(fault)));

/** An event that a named reader has confirmed. */
export const READER_ONCE: Guarantee<Stored & { readonly hasMovedInOutage: boolean }> = {
  promise: "job-once",
  aspect: "named readers",
  excuses: [
    { exception: "job-once/offline-reader", applies: ({ hasMovedInOutage }) => hasMovedInOutage },
    {
      exception: "job-once/progress-lost",
      applies: (cursor) => areKeepersApart(cursor) || (cursor.keepers.length > 1 && failedKeepers(cursor).length > 0),
    },
  ],
};

/** A result of `derive`. */
export const DERIVE_ONCE: Guarantee<Stored> = {
  promise: "derive-once",
  excuses: [
    {
      exception: "derive-once/keepers-unreachable",
      applies: (result) =>
        areKeepersApart(result) || failedKeepers(result).length >= Math.max(2, result.keepers.length),
    },
  ],
};

/** An event that the position of a complete answer lacks, and that must therefore be younger than that answer. */
export const COMPLETE: Guarantee<Readonly<Record<"isResolved" | "isCounted" | "wasSetBack", boolean>>> = {
  promise: "complete",
  excuses: [
    { exception: "complete/unresolved-append", applies: ({ isResolved }) => !isResolved },
    { exception: "complete/undeclared-site", applies: ({ isCounted }) => !isCounted },
    { exception: "true-time/unnoticed", applies: ({ wasSetBack }) => wasSetBack },
  ],
};
