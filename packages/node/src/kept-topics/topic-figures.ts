/** What a node knows of a topic on its disk, for the console. */
import type { Log } from "@meshwork/log";
import type {
  GroupFigures,
  MqttFigures,
  TopicClientFigures,
  TopicFigures,
  TopicReaderFigures,
} from "@meshwork/protocol";
import type { KeepLimits } from "../api/kept-topic-types.js";
import { topicOf } from "../pubsub/topic-gossip.js";
import type { KeptTopic } from "./kept-topic.js";
import type { ReaderProgress } from "./topic-activity.js";

/** Topics of which the console hears. */
const MAX_FIGURES = 200;
const MAX_READERS = 20;
const MAX_CLIENTS = 20;
const MAX_FORKS = 10;
/** A reader this close to the limits may soon lose events. */
const LATE_SHARE = 0.8;
const DAY_MS = 86_400_000;

export interface FiguresSource {
  readonly damagedFiles: number;
  readonly maxOwnBytes: number;
  readonly clients?: readonly TopicClientFigures[];
  readonly groups?: readonly GroupFigures[];
  readonly mqtt?: MqttFigures | undefined;
}

export async function figuresOf(
  topic: Pick<KeptTopic, "key" | "log" | "limits" | "waiting" | "activity">,
  { damagedFiles, maxOwnBytes, clients = [], groups = [], mqtt }: FiguresSource,
): Promise<TopicFigures> {
  const { key, log, limits } = topic;
  const keeps = limits !== undefined;
  const waiting = keeps ? 0 : topic.waiting.count;
  const oldestMs = waiting > 0 ? await topic.waiting.oldestMs() : undefined;
  const maxBytes = keeps ? limits.bytes : maxOwnBytes;
  const events = log.seen.distinctCount;
  const forks = [...log.seen.writers].filter((writer) => log.seen.endsOf(writer).length > 1);
  const readers = (topic.activity?.readers ?? []).map(({ file, timeMs, ...reader }): TopicReaderFigures => {
    const mayLose = reader.behind > 0 && reader.awayMs === undefined;
    return { ...reader, isLate: mayLose && isLate(log, { file, timeMs }, limits ?? {}) };
  });
  const eventsPerMinute = topic.activity?.eventsPerMinute;
  return {
    topic: topicOf(key),
    keeps,
    bytes: log.bytes,
    events,
    writers: log.seen.writerCount,
    damagedFiles,
    waiting,
    ...(maxBytes !== undefined && { maxBytes }),
    ...(eventsPerMinute !== undefined && { eventsPerMinute }),
    ...(oldestMs !== undefined && { waitingMs: Math.max(0, Date.now() - oldestMs) }),
    forks: forks.slice(0, MAX_FORKS),
    readers: readers.sort((one, other) => other.behind - one.behind).slice(0, MAX_READERS),
    ...(clients.length > 0 && { clients: clients.slice(0, MAX_CLIENTS) }),
    ...(groups.length > 0 && { groups }),
    ...(mqtt !== undefined && { mqtt }),
  };
}

/** For the console. Topics of linked meshes come last, because there may be many. */
export function mostImportant(figures: readonly TopicFigures[]): TopicFigures[] {
  const isOfGuests = ({ topic }: TopicFigures) => Number(topic.startsWith("@"));
  return [...figures]
    .sort((one, other) => isOfGuests(one) - isOfGuests(other) || other.waiting - one.waiting || other.bytes - one.bytes)
    .slice(0, MAX_FIGURES);
}

/** Whether a reader is so far behind that retention will soon delete what it lacks. */
export function isLate(
  log: Log,
  { file, timeMs }: Pick<ReaderProgress, "file" | "timeMs">,
  { bytes, days, compact }: KeepLimits,
): boolean {
  // It still gets the newest value of each key.
  if (compact) return false;
  if (bytes !== undefined && log.bytesSince(file) > LATE_SHARE * bytes) return true;
  return days !== undefined && timeMs > 0 && Date.now() - timeMs > LATE_SHARE * days * DAY_MS;
}
