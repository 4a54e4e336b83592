/** The promises that the judges of Kafka ports check, and the exceptions of the manual that excuse a case. */
import type { Guarantee } from "../excuses.js";
import type { RecordFacts, SiteFacts, WorldFacts } from "./facts.js";

interface AtPort {
  readonly world: WorldFacts;
  readonly site: SiteFacts;
}

/** A client relies on something that the port has told it at `sinceMs`. Earlier faults excuse nothing. */
type Since = AtPort & { readonly sinceMs: number };
type OfRecord = AtPort & { readonly record: RecordFacts };
type Excuse<Case> = Guarantee<Case>["excuses"][number];

const raisedBy = ({ site }: AtPort): string => site.name;
const deletesEvents = ({ world, site }: AtPort): boolean => !world.isKeeper(site.name) || world.plan.policy !== "keep";

const SET_BACK: Excuse<Since> = {
  exception: "kafka-offsets/restored",
  applies: ({ site, sinceMs }) => site.has("setback", sinceMs),
};

const NEW_RANGE: Excuse<Since> = {
  exception: "kafka-offsets/new-range",
  applies: ({ site, sinceMs }) => site.has("new-range", sinceMs) || site.has("no-trace", sinceMs),
};

/** Each start of a port is a case. A new range excuses other cases, so it needs a cause itself. */
export const KEEPS_RANGE: Guarantee<AtPort> = {
  promise: "kafka-offsets",
  aspect: "range",
  excuses: [
    {
      exception: "kafka-offsets/new-range",
      applies: ({ world, site }) => {
        // Without the port, or on a full disk, the log can remove a file before the ledger has stored its offsets.
        const mayOutrun = deletesEvents({ world, site }) && (site.has("no-port") || world.hasHad("full", site));
        return (
          mayOutrun ||
          site.has("log") ||
          site.has("ledger") ||
          (world.hasHad("unreadable", site) && world.hasHad("crashed", site))
        );
      },
    },
  ],
};

export const NAMES_ONE_RECORD: Guarantee<Since> = { promise: "kafka-offsets", excuses: [SET_BACK] };

export const KEEPS_COMMITS: Guarantee<Since> = {
  promise: "kafka-offsets",
  aspect: "commits",
  excuses: [SET_BACK, NEW_RANGE],
};

export const NEVER_GOES_BACK: Guarantee<Since & { readonly isFetch: boolean }> = {
  promise: "kafka-offsets",
  aspect: "consumers",
  excuses: [
    SET_BACK,
    NEW_RANGE,
    {
      exception: "durable/retention",
      applies: ({ world, site, sinceMs, isFetch }) =>
        isFetch && world.plan.policy === "retention" && site.has("overtaken", sinceMs),
    },
  ],
};

/** A retry can store a record again if the producer's node has lost the first attempt. */
export const STORED_ONCE: Guarantee<OfRecord> = {
  promise: "kafka-once",
  excuses: [
    {
      exception: "kafka-once/records-lost",
      applies: ({ record }) => record.producer !== undefined && record.site.lost.has(record.serial),
    },
  ],
};

export const KNOWS_PRODUCER: Guarantee<Since> = {
  promise: "kafka-once",
  aspect: "producers",
  excuses: [
    { exception: "kafka-once/records-lost", applies: ({ site, sinceMs }) => site.has("log", sinceMs) },
    {
      exception: "kafka-once/no-port",
      applies: (since) => deletesEvents(since) && NEW_RANGE.applies(since),
    },
  ],
};

export const ACKNOWLEDGES: Guarantee<{ readonly waitsInVain: boolean }> = {
  promise: "kafka-once",
  aspect: "answers",
  excuses: [{ exception: "durable/retention", applies: ({ waitsInVain }) => waitsInVain }],
};

export const DURABLE: Guarantee<OfRecord> = {
  promise: "durable",
  excuses: [{ exception: "durable/writer-disk-lost", applies: ({ world, record }) => world.isDestroyed(record) }],
};

export const ONE_OFFSET: Guarantee<OfRecord & Since> = {
  promise: "kafka-order",
  aspect: "once",
  excuses: [SET_BACK, ...STORED_ONCE.excuses],
};

/** `record` is the older of two records. Another keeper passes on later events without those that it has deleted. */
export const IN_ORDER: Guarantee<OfRecord & { readonly isDeletedElsewhere: boolean }> = {
  promise: "kafka-order",
  excuses: [
    {
      exception: "kafka-order/late",
      applies: ({ world, record, isDeletedElsewhere }) =>
        isDeletedElsewhere || world.isHarmed(record) || world.hasHad("unreadable", undefined, record.atMs),
      problem: "late",
      raisedBy,
    },
    ...STORED_ONCE.excuses,
  ],
};

/** The consumer may have got a value that a fault has then destroyed, and for which compaction has deleted older values. */
export const LAST_VALUE: Guarantee<AtPort & { readonly key: string }> = {
  promise: "tables-agree",
  excuses: [
    {
      exception: "tables-agree/missed-events",
      applies: ({ world, key }) => world.written.some((each) => each.key === key && world.isDestroyed(each)),
    },
  ],
};
