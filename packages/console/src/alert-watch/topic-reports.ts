/**
 * Collects the figures of topics for the alert rules. It compares the current figures in the nodes' statuses.
 *
 * Keepers report at different times, and a busy topic grows in between. Their latest event counts therefore differ even
 * if no keeper is behind. A keeper counts as behind only if it lacks events that another keeper had in an earlier
 * report.
 *
 * `FactsCollector` owns this object, which holds at most `MAX_COUNTS` event counts for each topic of each live keeper.
 */
import { knowsMore } from "@meshwork/protocol";
import type { ArchiveFacts, GroupFacts, ReaderFacts, TopicFacts } from "../alerts/facts.js";
import type { NodeRow } from "../live/node-row.js";
import type { TopicReport } from "../status/figures.js";
import { REPORT_CURRENT_MS, type TopicStatus } from "../status/node-status.js";

/**
 * The time within which an event should reach all keepers. After a topic has changed, its keepers compare their events
 * every 10 s.
 */
const SETTLED_MS = 30_000;
/**
 * How many past event counts are stored per keeper and topic. The counts are at least `SETTLED_MS` apart. To see
 * whether a keeper is behind, the console compares the keeper's last report with the counts that the other keepers had
 * `SETTLED_MS` before that report. The report can be up to `REPORT_CURRENT_MS` old, so the stored counts must reach back
 * by `REPORT_CURRENT_MS + SETTLED_MS`.
 */
const MAX_COUNTS = REPORT_CURRENT_MS / SETTLED_MS + 2;

/** The figures that one node has reported for one topic. */
interface Entry extends TopicStatus {
  readonly row: NodeRow;
  readonly topic: string;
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

  collect(rows: readonly NodeRow[], nowMs: number): TopicFacts[] {
    const entries = rows.flatMap((row) =>
      Array.from(row.status.currentTopics(nowMs), ([topic, status]): Entry => ({ row, topic, ...status })),
    );
    const kept = entries.filter(({ figures }) => figures.events !== undefined);
    this.#counts = new Map(kept.map((entry) => [keyAtNode(entry), this.#countsWith(entry)]));
    const keepers = new Map<string, Entry[]>(kept.map((entry) => [keyInMesh(entry), []]));
    for (const entry of kept) keepers.get(keyInMesh(entry))!.push(entry);
    return entries.map((entry) => this.#factsOf(entry, keepers.get(keyInMesh(entry)) ?? [], nowMs));
  }

  #countsWith(entry: Entry): readonly Count[] {
    const counts = this.#counts.get(keyAtNode(entry)) ?? [];
    const last = counts.at(-1);
    if (last !== undefined && entry.atMs - last.atMs < SETTLED_MS) return counts;
    return [...counts, { events: entry.figures.events!, atMs: entry.atMs }].slice(-MAX_COUNTS);
  }

  #factsOf(entry: Entry, keepers: readonly Entry[], nowMs: number): TopicFacts {
    const { row, topic, figures, atMs } = entry;
    const lackedOf = (other: Entry) => this.#eventsBefore(other, atMs - SETTLED_MS) - (figures.events ?? 0);
    const ahead = figures.events === undefined ? [] : keepers.filter((other) => lackedOf(other) > 0);
    return {
      node: row.name ?? row.key,
      mesh: row.mesh,
      topic,
      ageMs: Math.max(0, nowMs - atMs),
      waiting: figures.waiting ?? 0,
      waitingMs: 1_000 * (figures.waitingSeconds ?? 0),
      ownShare: figures.ownShare ?? 0,
      lacks: Math.max(0, ...ahead.map(lackedOf)),
      keepersAhead: ahead.map((other) => other.row.name ?? other.row.key),
      lateReaders: figures.lateReaders ?? 0,
      damagedFiles: figures.damagedFiles ?? 0,
      missing: figures.missing,
      isForbidden: figures.forbidden === 1,
      archive: archiveOf(entry, keepers),
      failingSinks: figures.events === undefined ? undefined : (entry.failingSinks ?? []),
      readers: readersOf(entry, keepers),
      groups: groupsOf(entry, keepers),
    };
  }

  /** Returns the event count that the keeper had reported by the time `atMs`. */
  #eventsBefore(keeper: Entry, atMs: number): number {
    return this.#counts.get(keyAtNode(keeper))!.findLast((count) => count.atMs <= atMs)?.events ?? 0;
  }
}

function archiveOf({ figures, archiveUrl }: Entry, keepers: readonly Entry[]): ArchiveFacts | undefined {
  const archiving = keepers.filter((keeper) => keeper.figures.archiveObjects !== undefined);
  const hasArchive = figures.archiveObjects !== undefined;
  // Skip a keeper that reports neither events nor an archive. Such a keeper may be unable to open the topic's files. It
  // then reports no archive even if one is configured, which would look like a configuration mistake.
  if (archiving.length === 0 || !(hasArchive || figures.events)) return undefined;
  const differs = (other: Entry): boolean =>
    !hasArchive || (archiveUrl !== undefined && other.archiveUrl !== undefined && other.archiveUrl !== archiveUrl);
  return {
    hasArchive,
    url: archiveUrl,
    failingMs: 1_000 * (figures.archiveFailingSeconds ?? 0),
    hasOtherOwner: figures.archiveOtherOwner === 1,
    damagedObjects: figures.archiveDamaged ?? 0,
    differsFrom: archiving.filter(differs).map(({ row }) => row.name ?? row.key),
  };
}

/**
 * Returns the readers whose lag should be taken from this keeper's report. A reader can switch keepers, and its earlier
 * keepers then report an outdated, larger lag. For each reader, only the keeper that reports the smallest lag therefore
 * counts.
 */
function readersOf({ row, figures }: Entry, keepers: readonly Entry[]): ReaderFacts[] {
  return [...(figures.readerBehind ?? [])].flatMap(([name, behind]) => {
    const delaySeconds = figures.readerDelaySeconds?.get(name) ?? 0;
    const isKnownBetter = keepers.some((other) => {
      const theirs = other.figures.readerBehind?.get(name) ?? Number.POSITIVE_INFINITY;
      return theirs < behind || (theirs === behind && other.row.id! < row.id!);
    });
    return isKnownBetter ? [] : [{ name, behind, delayMs: 1_000 * delaySeconds }];
  });
}

/**
 * Returns the groups for which this keeper has more recent figures than the other keepers. All keepers report the same
 * groups, but the alert rules must check each group only once.
 */
function groupsOf({ row, figures, groups }: Entry, keepers: readonly Entry[]): GroupFacts[] {
  return [...(figures.groupDone?.keys() ?? [])].flatMap((name) => {
    const own = groupOf(figures, name);
    const isKnownBetter = keepers.some((other) => {
      if (!other.figures.groupDone?.has(name)) return false;
      const theirs = groupOf(other.figures, name);
      return knowsMore(theirs, own) || (!knowsMore(own, theirs) && other.row.id! < row.id!);
    });
    const { done: _, ...facts } = own;
    const workerNodes = groups?.find((group) => group.kind === "group" && group.name === name)?.workerNodes;
    return isKnownBetter ? [] : [{ ...facts, workerNodes }];
  });
}

function groupOf(figures: TopicReport, name: string): GroupFacts & { readonly done: number } {
  return {
    name,
    done: figures.groupDone?.get(name) ?? 0,
    running: figures.groupRunning?.get(name) ?? 0,
    waiting: figures.groupWaiting?.get(name) ?? 0,
    failed: figures.groupFailed?.get(name) ?? 0,
    programs: figures.groupPrograms?.get(name) ?? 0,
    standstillMs: 1_000 * (figures.groupStandstillSeconds?.get(name) ?? 0),
  };
}
