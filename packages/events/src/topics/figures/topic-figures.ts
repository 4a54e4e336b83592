/** Computes the statistics that the console shows for this node's replica of a topic. */
import { createHash } from "node:crypto";
import { defined } from "@meshwork/base";
import type { Log } from "@meshwork/log";
import {
  type GroupFigures,
  isGroupTroubled,
  isTopicTroubled,
  MAX_ARCHIVE_TEXT,
  MAX_FIGURES,
  type TopicFigures,
  type TopicReaderFigures,
} from "@meshwork/protocol";
import type { KeepLimits } from "../../api/types.js";
import type { HostClock } from "../../host.js";
import { nameOf } from "../../topic-keys.js";
import type { Replica } from "../storage/replica.js";
import { DAY_MS, daysOf } from "../storage/retention.js";
import type { ReaderProgress } from "./activity.js";
import { KEPT_MS } from "./growth.js";
import { meshNameOf } from "./reader-names.js";

const MAX_READERS = 20;
const MAX_CLIENTS = 20;
const MAX_FORKS = 10;
const MAX_LAST_WRITERS = 5;
/** A reader whose lag exceeds this fraction of the keeper's retention limit may soon lose events. */
const LATE_SHARE = 0.8;
/** A Kafka group can commit without members, as Flink does. It counts as connected for this long after a commit. */
const KAFKA_PRESENT_MS = 60_000;
/** A keeper that runs without the archive that it had reports these figures, so that its archive counts as failing. */
export const NO_ARCHIVE = { url: "none", objects: 0, bytes: 0, waiting: 0, damagedObjects: 0 };

/** The groups and clients that use a topic. */
export type TopicUsers = {
  readonly [Field in "clients" | "groups" | "mqtt" | "kafka"]?: TopicFigures[Field] | undefined;
};

export async function figuresOf(
  {
    key,
    log,
    limits,
    unconfirmed,
    activity,
    replicator,
    damagedFiles,
    missingEvents,
    archive,
    archiveFailure,
    ruleDays,
  }: Replica,
  { clients = [], groups = [], mqtt, kafka = [], scrub }: TopicUsers & Pick<TopicFigures, "scrub">,
  clock: HostClock,
): Promise<TopicFigures> {
  const keeps = limits !== undefined;
  const waiting = keeps ? 0 : unconfirmed.count;
  const waitingSinceMs = waiting > 0 ? await unconfirmed.sinceMs() : undefined;
  const maxBytes = keeps ? limits.bytes : replicator.options.maxOwnBytes;
  const forks = [...log.seen.writers].filter((writer) => log.seen.endsOf(writer).length > 1);
  const readers = (activity?.readers ?? []).map(({ file, timeMs, ...reader }): TopicReaderFigures => {
    const record = recordOf(reader, groups);
    if (record !== undefined)
      return { ...reader, behind: record.waiting, behindMs: record.oldestMs ?? 0, isLate: record.isLate ?? false };
    const mayLose = reader.behind > 0 && reader.awayMs === undefined;
    return { ...reader, isLate: mayLose && isLate(log, { file, timeMs }, limits ?? {}, clock) };
  });
  readers.push(...groups.flatMap(asKafkaReader), ...groups.flatMap(asDeriveReader));
  const ownGroups = groups.filter(
    ({ kafka, sink, derive, failed }) => (kafka ?? sink ?? derive) === undefined || failed > 0,
  );
  const outlets = groups.filter(({ kafka, sink }) => (kafka ?? sink) !== undefined);
  const failingSinks = groups.flatMap(({ sink, members }) =>
    sink?.isFailing && members > 0 ? { target: sink.target, node: sink.node } : [],
  );
  const eventsPerMinute = activity?.eventsPerMinute;
  const lastWriters = activity?.writerIds.slice(-MAX_LAST_WRITERS) ?? [];
  const figures: TopicFigures = {
    topic: nameOf(key),
    keeps,
    bytes: log.bytes,
    events: log.seen.distinctCount,
    writers: log.seen.writerCount,
    // The file of passes counts as damaged while it lacks a pass.
    damagedFiles: damagedFiles + Math.sign(scrub?.missingPasses ?? 0),
    waiting,
    ...(missingEvents > 0 && { missing: missingEvents }),
    ...(maxBytes !== undefined && { maxBytes }),
    ...(limits?.compact && { compacts: true }),
    ...(keeps && { terms: termsOf(limits, ruleDays.days) }),
    ...(eventsPerMinute !== undefined && { eventsPerMinute }),
    ...(waitingSinceMs !== undefined && { waitingMs: Math.max(0, clock.wallMs() - waitingSinceMs) }),
    ...(lastWriters.length > 0 && { lastWriters }),
    forks: forks.slice(0, MAX_FORKS),
    readers: mostImportantReaders(readers),
    ...(clients.length > 0 && { clients: clients.slice(0, MAX_CLIENTS) }),
    ...(ownGroups.length > 0 && { groups: mostImportantGroups(ownGroups) }),
    ...(outlets.length > 0 && { outlets: mostImportantGroups(outlets.sort(sinksFirst)) }),
    ...(failingSinks.length > 0 && { failingSinks: failingSinks.slice(0, MAX_READERS) }),
    ...(mqtt !== undefined && { mqtt }),
    ...(kafka.length > 0 && { kafka }),
    ...archiveFiguresOf({ archive, archiveFailure }),
    ...(scrub && { scrub }),
  };
  return { ...figures, isTroubled: isTopicTroubled(figures) };
}

/** Clients can leave many Kafka groups behind, which must not displace the sinks. */
const sinksFirst = (one: GroupFigures, other: GroupFigures) => Number(!one.sink) - Number(!other.sink);

function termsOf(limits: KeepLimits, ruleDays: number | undefined): NonNullable<TopicFigures["terms"]> {
  const { writers, readers, compact, whenFull } = limits;
  const days = daysOf(limits, ruleDays) || undefined;
  const isByRule = (days !== undefined && days === ruleDays) || undefined;
  return defined({
    days,
    isByRule,
    deletesWhenFull: (!compact && whenFull === "delete") || undefined,
    writers,
    readers,
  });
}

/** A Kafka group is shown like a client that reads through its node, so that the alerts on readers cover it. */
function asKafkaReader({ name, kafka, waiting, members, idleMs, oldestMs = 0, isLate = false }: GroupFigures) {
  if (kafka === undefined) return [];
  const isPresent = members > 0 || (kafka.isServed && idleMs < KAFKA_PRESENT_MS);
  const reader: TopicReaderFigures = {
    id: createHash("sha256").update(name).digest("hex"),
    name: kafka.node,
    client: `Kafka/${kafka.group}`,
    behind: waiting,
    behindMs: oldestMs,
    awayMs: isPresent ? undefined : idleMs,
    isConstant: kafka.isConstant,
    isLate,
  };
  return [reader];
}

/** A `derive` is shown as a reader too. Like other readers, it is no longer listed when it has been away for a week. */
function asDeriveReader({ name, derive, waiting, members, idleMs, oldestMs = 0, isLate = false }: GroupFigures) {
  if (derive === undefined || (members === 0 && idleMs > KEPT_MS)) return [];
  const reader: TopicReaderFigures = {
    id: createHash("sha256").update(name).digest("hex"),
    name: derive.node,
    client: `derive ${derive.to}`,
    ...{ behind: waiting, behindMs: oldestMs, awayMs: members > 0 ? undefined : idleMs, isConstant: true, isLate },
  };
  return [reader];
}

/**
 * The lag of a stream counts events of all keys, and goes on counting expired events while its reader is away. In these
 * two cases, this function returns the figures of the named reader to which the stream belongs.
 */
function recordOf({ client, awayMs }: Omit<ReaderProgress, "file" | "timeMs">, groups: readonly GroupFigures[]) {
  if (client === undefined) return undefined;
  const [owner = "", name = owner] = client.split("/");
  const meshName = meshNameOf({ client: owner, name });
  const record = groups.find((each) => each.kind === "reader" && each.name === meshName);
  return awayMs !== undefined || record?.filter !== undefined ? record : undefined;
}

/** Readers that came only once fall ever further behind. They must not displace the readers that the alerts watch. */
function mostImportantReaders(readers: TopicReaderFigures[]): TopicReaderFigures[] {
  const byLag = (one: TopicReaderFigures, other: TopicReaderFigures) => other.behind - one.behind;
  return readers
    .sort((one, other) => Number(other.isConstant) - Number(one.isConstant) || byLag(one, other))
    .slice(0, MAX_READERS)
    .sort(byLag);
}

export function archiveFiguresOf({
  archive,
  archiveFailure,
}: Pick<Replica, "archive" | "archiveFailure">): Pick<TopicFigures, "archive"> {
  const all =
    archive?.figures ?? (archiveFailure && { ...NO_ARCHIVE, ...archiveFailure, error: archiveFailure.error.message });
  if (all === undefined) return {};
  const { url, error, ...figures } = all;
  const cut = (text: string): string => text.slice(0, MAX_ARCHIVE_TEXT);
  return { archive: { url: cut(url), ...figures, ...(error !== undefined && { error: cut(error) }) } };
}

/**
 * Returns the figures of a log that cannot be opened. It counts as one damaged file, and its other figures are zero.
 */
export function unreadableFigures(key: string, keeps: boolean): TopicFigures {
  return { ...emptyFigures(key, keeps), damagedFiles: 1, isTroubled: true };
}

export function emptyFigures(key: string, keeps: boolean): TopicFigures {
  const counts = { bytes: 0, events: 0, writers: 0, waiting: 0, damagedFiles: 0 };
  return { ...counts, topic: nameOf(key), keeps, forks: [], readers: [] };
}

export function mostImportantGroups(groups: readonly GroupFigures[]): GroupFigures[] {
  return [...groups]
    .sort((one, other) => Number(isGroupTroubled(other)) - Number(isGroupTroubled(one)))
    .slice(0, MAX_FIGURES.groups);
}

/**
 * Chooses the topics that the console shows. Topics with problems, such as damaged files or lagging readers, come
 * first. Topics of linked meshes come last, because there may be many of them.
 */
export function mostImportant(figures: readonly TopicFigures[]): TopicFigures[] {
  const isOfGuests = ({ topic }: TopicFigures) => Number(topic.startsWith("@"));
  const isWell = ({ isTroubled }: TopicFigures) => Number(!isTroubled);
  return [...figures]
    .sort(
      (one, other) =>
        isWell(one) - isWell(other) ||
        isOfGuests(one) - isOfGuests(other) ||
        other.waiting - one.waiting ||
        other.bytes - one.bytes,
    )
    .slice(0, MAX_FIGURES.topics);
}

/** Whether a reader is so far behind that retention will soon delete events that it has not read. */
export function isLate(
  log: Log,
  { file, timeMs }: Pick<ReaderProgress, "file" | "timeMs">,
  { bytes, days, compact, archive }: KeepLimits,
  clock: HostClock,
): boolean {
  // A reader of a compacted topic never counts as late. However far behind it is, it gets the newest value of each key.
  if (compact) return false;
  // The size limit matters only without an archive. With an archive, events stay readable after they are deleted from
  // the disk.
  if (!archive && bytes !== undefined && log.bytesSince(file) > LATE_SHARE * bytes) return true;
  return days !== undefined && timeMs > 0 && clock.wallMs() - timeMs > LATE_SHARE * days * DAY_MS;
}
