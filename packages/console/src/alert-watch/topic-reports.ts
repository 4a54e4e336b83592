/**
 * Collects the figures of topics for the alert rules. It uses the nodes' answers to the console's queries, or else the
 * reports that nodes send once a minute.
 *
 * Keepers report at different times, and a busy topic grows in between. Their latest event counts therefore differ even
 * if no keeper is behind. A keeper counts as behind only if it lacks events that another keeper had in an earlier
 * report.
 *
 * `FactsCollector` owns this object, which holds at most `MAX_COUNTS` event counts for each topic of each live keeper.
 */
import { knowsMore, reportOfFigures, type TopicReport } from "@meshwork/protocol";
import type { ArchiveFacts, GroupFacts, ReaderFacts, TopicFacts } from "../alerts/facts.js";
import type { NodeRow } from "../live/node-row.js";
import type { TopicAnswer } from "../live/node-poller.js";
import type { AgedReport } from "../metrics/report-intake.js";

/**
 * The time within which an event should reach all keepers. After a topic has changed, its keepers compare their events
 * every 10 s.
 */
const SETTLED_MS = 30_000;
/**
 * How long a node's report of its topics counts as current. Nodes report once a minute, so a report expires only if the
 * next two are missing.
 */
const FRESH_MS = 150_000;
/**
 * How many past event counts are stored per keeper and topic. The counts are at least `SETTLED_MS` apart. To see
 * whether a keeper is behind, the console compares the keeper's last report with the counts that the other keepers had
 * `SETTLED_MS` before that report. The report can be up to `FRESH_MS` old, so the stored counts must reach back by
 * `FRESH_MS + SETTLED_MS`.
 */
const MAX_COUNTS = FRESH_MS / SETTLED_MS + 2;

const NOTHING_DONE = { done: 0, running: 0, waiting: 0, failed: 0, programs: 0, standstillSeconds: 0 };

/** The figures that one node has reported for one topic. */
interface Entry {
  readonly row: NodeRow;
  readonly topic: string;
  readonly said: TopicReport;
  /**
   * The address of the topic's archive. A node includes it when it answers a query, but not in the reports that it
   * pushes.
   */
  readonly archiveUrl?: string | undefined;
  readonly atMs: number;
}

interface Count {
  readonly events: number;
  readonly atMs: number;
}

const keyInMesh = ({ row, topic }: Entry): string => `${row.mesh}/${topic}`;
const keyAtNode = ({ row, topic }: Entry): string => `${row.id}/${topic}`;

export class TopicReports {
  /**
   * The recent event counts of each keeper and topic. At most one count is stored every `SETTLED_MS`, however often the
   * keeper reports.
   */
  #counts = new Map<string, readonly Count[]>();
  readonly #answerOf: (id: string) => TopicAnswer | undefined;

  /** `answerOf` returns a node's last answer to a query about its topics, or undefined if there is no recent answer. */
  constructor(answerOf: (id: string) => TopicAnswer | undefined = () => undefined) {
    this.#answerOf = answerOf;
  }

  collect(rows: readonly NodeRow[], reports: ReadonlyMap<string, AgedReport>, nowMs: number): TopicFacts[] {
    const entries = rows.flatMap((row) => this.#entriesOf(row, reports.get(row.id!), nowMs));
    const kept = entries.filter(({ said }) => said.events !== undefined);
    this.#counts = new Map(kept.map((entry) => [keyAtNode(entry), this.#countsWith(entry)]));
    const keepers = new Map<string, Entry[]>(kept.map((entry) => [keyInMesh(entry), []]));
    for (const entry of kept) keepers.get(keyInMesh(entry))!.push(entry);
    return entries.map((entry) => this.#factsOf(entry, keepers.get(keyInMesh(entry)) ?? [], nowMs));
  }

  /**
   * Merges the two sources of a node's topic figures: its answer to the console's query, and the report that it sends
   * once a minute. The answer normally takes precedence, because it lists more topics. However, the console rarely
   * queries nodes that only write, so their answers can be old. For a topic that the node does not keep, the newer of
   * the two sources is therefore used.
   */
  #entriesOf(row: NodeRow, pushed: AgedReport | undefined, nowMs: number): Entry[] {
    const { topics = [], atMs = Number.NEGATIVE_INFINITY } = this.#answerOf(row.id!) ?? {};
    const entries = new Map<string, Entry>();
    for (const figures of topics)
      entries.set(figures.topic, {
        row,
        topic: figures.topic,
        said: reportOfFigures(figures),
        archiveUrl: figures.archive?.url,
        atMs,
      });
    if (pushed !== undefined && pushed.atMs > atMs && nowMs - pushed.atMs <= FRESH_MS)
      for (const [topic, said] of pushed.report.topics)
        if (entries.get(topic)?.said.events === undefined) entries.set(topic, { row, topic, said, atMs: pushed.atMs });
    return [...entries.values()];
  }

  #countsWith(entry: Entry): readonly Count[] {
    const counts = this.#counts.get(keyAtNode(entry)) ?? [];
    const last = counts.at(-1);
    if (last !== undefined && entry.atMs - last.atMs < SETTLED_MS) return counts;
    return [...counts, { events: entry.said.events!, atMs: entry.atMs }].slice(-MAX_COUNTS);
  }

  #factsOf(entry: Entry, keepers: readonly Entry[], nowMs: number): TopicFacts {
    const { row, topic, said, atMs } = entry;
    return {
      node: row.name ?? row.key,
      mesh: row.mesh,
      topic,
      ageMs: Math.max(0, nowMs - atMs),
      waiting: said.waiting ?? 0,
      waitingMs: 1_000 * (said.waitingSeconds ?? 0),
      ownShare: said.ownShare ?? 0,
      lacks: said.events === undefined ? 0 : Math.max(0, this.#eventsBefore(keepers, atMs - SETTLED_MS) - said.events),
      lateReaders: said.lateReaders ?? 0,
      damagedFiles: said.damagedFiles ?? 0,
      missing: said.missing,
      archive: archiveOf(entry, keepers),
      readers: readersOf(entry, keepers),
      groups: groupsOf(entry, keepers),
    };
  }

  /** Returns the highest event count that any of the keepers had reported by the time `atMs`. */
  #eventsBefore(keepers: readonly Entry[], atMs: number): number {
    const counts = keepers.map((keeper) =>
      this.#counts.get(keyAtNode(keeper))!.findLast((count) => count.atMs <= atMs),
    );
    return Math.max(0, ...counts.map((count) => count?.events ?? 0));
  }
}

function archiveOf({ said, archiveUrl }: Entry, keepers: readonly Entry[]): ArchiveFacts | undefined {
  const archiving = keepers.filter((keeper) => keeper.said.archiveObjects !== undefined);
  const hasArchive = said.archiveObjects !== undefined;
  // Skip a keeper that reports neither events nor an archive. Such a keeper may be unable to open the topic's files. It
  // then reports no archive even if one is configured, which would look like a configuration mistake.
  if (archiving.length === 0 || !(hasArchive || said.events)) return undefined;
  const differs = (other: Entry): boolean =>
    !hasArchive || (archiveUrl !== undefined && other.archiveUrl !== undefined && other.archiveUrl !== archiveUrl);
  return {
    hasArchive,
    failingMs: 1_000 * (said.archiveFailingSeconds ?? 0),
    hasOtherOwner: said.archiveOtherOwner === 1,
    damagedObjects: said.archiveDamagedObjects ?? 0,
    differsFrom: archiving.filter(differs).map(({ row }) => row.name ?? row.key),
  };
}

/**
 * Returns the readers whose lag should be taken from this keeper's report. A reader can switch keepers, and its earlier
 * keepers then report an outdated, larger lag. For each reader, only the keeper that reports the smallest lag therefore
 * counts.
 */
function readersOf({ row, said }: Entry, keepers: readonly Entry[]): ReaderFacts[] {
  return [...(said.readers ?? [])].flatMap(([name, { behind = 0, delaySeconds = 0 }]) => {
    const isKnownBetter = keepers.some((other) => {
      const theirs = other.said.readers?.get(name)?.behind ?? Number.POSITIVE_INFINITY;
      return theirs < behind || (theirs === behind && other.row.id! < row.id!);
    });
    return isKnownBetter ? [] : [{ name, behind, delayMs: 1_000 * delaySeconds }];
  });
}

/**
 * Returns the groups for which this keeper has more recent figures than the other keepers. All keepers report the same
 * groups, but the alert rules must check each group only once.
 */
function groupsOf({ row, said }: Entry, keepers: readonly Entry[]): GroupFacts[] {
  return [...(said.groups ?? [])].flatMap(([name, report]) => {
    const own = { ...NOTHING_DONE, ...report };
    const isKnownBetter = keepers.some((other) => {
      const report = other.said.groups?.get(name);
      const theirs = { ...NOTHING_DONE, ...report };
      return report !== undefined && (knowsMore(theirs, own) || (!knowsMore(own, theirs) && other.row.id! < row.id!));
    });
    const { done: _, standstillSeconds, ...figures } = own;
    return isKnownBetter ? [] : [{ name, ...figures, standstillMs: 1_000 * standstillSeconds }];
  });
}
