/**
 * Holds the newest figures of one node, with their ages. They come from four sources:
 * - The node renews its membership record at its refresh interval.
 * - It sends stats while a client watches the console. The poller also reads its problems and its disk from its stats.
 * - It sends a report once a minute, if this console is its telemetry collector.
 * - It answers the poller's queries about its topics.
 *
 * The sources are merged only here. A figure has the value of the newest source that knows it. Alerts use only current
 * values, whereas `GET /metrics` serves the last value together with the age of each source.
 */
import { type ProblemList, problemListOf } from "@meshwork/base";
import type { DirectoryEntry, NodeStats } from "@meshwork/node";
import { METRIC, type NodeMetric } from "@meshwork/node/parts";
import type { TopicFigures } from "@meshwork/protocol";
import { ReportedProblems } from "../schemas/problem-schemas.js";
import { figureOf, type NodeField, type NodeFigures, type TopicReport, topicReportOf, updated } from "./figures.js";
import type { NodeReport } from "./report.js";

/** Stats arrive at least every 10 s. */
const STATS_CURRENT_MS = 30_000;
/** Reports and the keepers' disks arrive once a minute, so they expire only if the next two are missing. */
export const REPORT_CURRENT_MS = 150_000;
/** A record counts as current for this multiple of its refresh interval. */
const RECORD_CURRENT = 2.5;
/** How long `GET /metrics` serves an answer after it has expired. Departed nodes keep their series for as long. */
const ANSWER_SHOWN_MS = 600_000;
const MEAN_MS = 60_000;

type MemberRecord = DirectoryEntry["record"];

/** What arrived last from one source. */
export interface Arrived<T> {
  readonly value: T;
  readonly atMs: number;
  /** How long after its arrival the value counts as current. */
  readonly currentMs: number;
}

export interface Aged<T> {
  readonly value: T;
  readonly ageMs: number;
}

/** Says how to read one figure from each source that knows it. */
export interface Readers<T> {
  readonly stats?: (stats: NodeStats) => T | undefined;
  readonly report?: (report: NodeReport) => T | undefined;
  readonly disk?: (figures: NodeFigures) => T | undefined;
  readonly problems?: (list: ProblemList) => T | undefined;
  readonly record?: (record: MemberRecord) => T | undefined;
}

export interface TopicStatus {
  readonly figures: TopicReport;
  readonly atMs: number;
  /** The address of the topic's archive. Answers include it, but reports do not. */
  readonly archiveUrl?: string | undefined;
  /** Only answers list the sinks whose targets fail. */
  readonly failingSinks?: TopicFigures["failingSinks"] | undefined;
  /** Only answers say where the workers of each group run. */
  readonly groups?: TopicFigures["groups"] | undefined;
}

export function currentOf<T>(source: Arrived<T> | undefined, nowMs: number): T | undefined {
  return source !== undefined && nowMs - source.atMs <= source.currentMs ? source.value : undefined;
}

export function ageOf(source: Arrived<unknown> | undefined, nowMs: number): number | undefined {
  return source && Math.max(0, nowMs - source.atMs);
}

export class NodeStatus {
  record: Arrived<MemberRecord> | undefined;
  stats: Arrived<NodeStats> | undefined;
  /** Only `NodeStatuses` sets the report, because it limits the number of reports. */
  report: Arrived<NodeReport> | undefined;
  answer: Arrived<readonly TopicFigures[]> | undefined;
  /** The list does not expire, because a problem is open until its node says otherwise. */
  problems: Arrived<ProblemList> | undefined;
  /** The mean CPU use over about a minute of stats. */
  cpuMeanCores: number | undefined;
  #disk: Arrived<NodeFigures> | undefined;
  /** Caches the answer in the form of a report, because each check of the alerts and each scrape needs it. */
  #answered: ReadonlyMap<string, TopicStatus> | undefined;

  takeRecord({ record, receivedAtMs }: DirectoryEntry): void {
    this.record = { value: record, atMs: receivedAtMs, currentMs: record.refreshIntervalMs * RECORD_CURRENT };
  }

  takeStats(stats: NodeStats, atMs: number): void {
    this.cpuMeanCores = meanOf(this.cpuMeanCores, stats.cpuUsedCores, ageOf(this.stats, atMs) ?? 0);
    const { problems, ...value } = stats;
    this.stats = { value, atMs, currentMs: STATS_CURRENT_MS };
    this.takeProblems(problems, atMs);
    // The disk's figures stay current longer than the stats. Otherwise an older value would return when these expire.
    if (stats.disk) this.takeDisk(stats.disk, atMs);
  }

  /** A node of an earlier version sends no list. An invalid list is ignored, and does not spoil the other figures. */
  takeProblems(list: unknown, atMs: number): void {
    const value = ReportedProblems.safeParse(list ?? problemListOf([])).data as ProblemList | undefined;
    if (value !== undefined) this.problems = { value, atMs, currentMs: Number.POSITIVE_INFINITY };
  }

  takeDisk(disk: NodeStats["disk"], atMs: number): void {
    const value = disk ? { diskFreeBytes: disk.freeBytes, diskSizeBytes: disk.sizeBytes } : {};
    this.#disk = { value, atMs, currentMs: REPORT_CURRENT_MS };
  }

  takeAnswer(topics: readonly TopicFigures[], atMs: number, currentMs: number): void {
    this.answer = { value: topics, atMs, currentMs };
    this.#answered = undefined;
  }

  /** Lets the answer expire earlier. With a negative time, the answer expires at once. */
  shortenAnswer(currentMs: number): void {
    if (this.answer !== undefined && currentMs < this.answer.currentMs) this.answer = { ...this.answer, currentMs };
  }

  dropStats(): void {
    this.stats = undefined;
    this.cpuMeanCores = undefined;
  }

  /** Drops the outdated results of queries. No metric shows their age, so they would pass for new values. */
  dropOldAnswers(nowMs: number): void {
    if (currentOf(this.#disk, nowMs) === undefined) this.#disk = undefined;
    const { answer } = this;
    // Keep the answer's time, so that an even older report does not bring back deleted topics.
    if (
      answer !== undefined &&
      nowMs - answer.atMs > Math.max(ANSWER_SHOWN_MS, answer.currentMs) &&
      answer.value.length > 0
    )
      this.takeAnswer([], answer.atMs, -1);
  }

  /** Returns the newest value of a figure, however old it is. */
  last<Field extends NodeField>(field: Field): NodeFigures[Field] | undefined {
    return this.computed(readersOf(field), Number.NEGATIVE_INFINITY)?.value;
  }

  /** Returns the newest value of a figure among the sources that are current. */
  current<Field extends NodeField>(field: Field, nowMs: number): Aged<NonNullable<NodeFigures[Field]>> | undefined {
    return this.computed(readersOf(field), nowMs);
  }

  /** Like `current`, for a figure that is computed from several fields of one source. */
  computed<T>(readers: Readers<T>, nowMs: number): Aged<T> | undefined {
    let newest: { value: T; atMs: number } | undefined;
    const consider = <S>(source: Arrived<S> | undefined, read: ((source: S) => T | undefined) | undefined) => {
      if (source === undefined || currentOf(source, nowMs) === undefined) return;
      const value = newest === undefined || source.atMs > newest.atMs ? read?.(source.value) : undefined;
      if (value !== undefined) newest = { value, atMs: source.atMs };
    };
    consider(this.stats, readers.stats);
    consider(this.report, readers.report);
    consider(this.#disk, readers.disk);
    consider(this.problems, readers.problems);
    consider(this.record, readers.record);
    return newest && { value: newest.value, ageMs: Math.max(0, nowMs - newest.atMs) };
  }

  /** Returns the newest figures of each topic, even if they have expired. */
  lastTopics(): ReadonlyMap<string, TopicStatus> {
    return this.currentTopics(Number.NEGATIVE_INFINITY);
  }

  /**
   * Returns the newest figures of each topic among the sources that are current. An answer lists more topics, readers
   * and groups than a report. It therefore replaces an older report, whereas a newer report only updates the answer.
   */
  currentTopics(nowMs: number): ReadonlyMap<string, TopicStatus> {
    const { answer, report } = this;
    if (report === undefined || currentOf(report, nowMs) === undefined || (answer && answer.atMs >= report.atMs))
      return this.#topicsOfAnswer(nowMs);
    const topics = new Map(this.#topicsOfAnswer(Math.max(nowMs, report.atMs)));
    for (const [topic, figures] of report.value.topics) {
      const known = topics.get(topic);
      topics.set(topic, { ...known, figures: known ? updated(known.figures, figures) : figures, atMs: report.atMs });
    }
    return topics;
  }

  #topicsOfAnswer(nowMs: number): ReadonlyMap<string, TopicStatus> {
    if (this.answer === undefined || currentOf(this.answer, nowMs) === undefined) return NO_TOPICS;
    const { value, atMs } = this.answer;
    this.#answered ??= new Map(
      value.map((one) => {
        const { topic, archive, failingSinks, groups } = one;
        return [topic, { figures: topicReportOf(one), atMs, archiveUrl: archive?.url, failingSinks, groups }];
      }),
    );
    return this.#answered;
  }
}

const NO_TOPICS: ReadonlyMap<string, TopicStatus> = new Map();

function readersOf<Field extends NodeField>(field: Field): Readers<NonNullable<NodeFigures[Field]>> {
  const { read, readRecord }: NodeMetric = METRIC[field];
  const severity = field === "errors" ? "error" : field === "warnings" ? "warning" : undefined;
  const readers: Readers<unknown> = {
    stats: (stats) => figureOf(read?.(stats)),
    report: (report) => report[field],
    disk: (figures) => figures[field],
    problems: ({ counts }) => severity && new Map(Object.entries(counts[severity])),
    record: (record) => figureOf(readRecord?.(record)),
  };
  return readers as Readers<NonNullable<NodeFigures[Field]>>;
}

/** Returns an exponential moving average, in which older values have less weight. */
function meanOf(mean: number | undefined, value: number | undefined, elapsedMs: number): number | undefined {
  if (mean === undefined || value === undefined) return value;
  return value + (mean - value) * Math.exp(-elapsedMs / MEAN_MS);
}
