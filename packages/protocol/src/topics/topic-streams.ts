/**
 * How nodes copy the events of kept topics (docs/protocol/topics.proto). Writers, keepers and readers open byte streams to keepers. The first message
 * says what they want. The keeper answers with what it has, and events follow as batches, as logs store them. Positions and batches are opaque here.
 */
import { MAX_CHARTER_BYTES } from "../admission/charter.js";
import { DecodeError } from "../errors.js";
import { parseKeptName } from "../names.js";
import { bytes, flag, Message, optional, orElse, printableText, text, uint } from "../wire/fields.js";
import { MAX_PASS_BYTES } from "../wire/hello.js";
import { MAX_BODY_BYTES } from "../wire/message.js";
import { MAX_SOURCE_BYTES } from "./derived-event.js";
import { isKeyFilter, MAX_KEY_BYTES } from "./keys.js";

export const TOPIC_OPERATIONS = {
  /** A writer gives its own events. */
  give: "mesh.topic.give",
  /** A reader or another keeper reads the events of all writers. */
  read: "mesh.topic.read",
  /** Two keepers compare what they have. */
  compare: "mesh.topic.compare",
  /** A keeper asks another one about the starts of a writer. */
  starts: "mesh.topic.starts",
  /** Append this event (`starts` of a `TopicGive`) as one of yours: its program has no disk of its own. */
  append: "mesh.topic.append",
  /** In a closed mesh: which pass did this writer have? */
  pass: "mesh.topic.pass",
  /** What does this node have of the topic? The answer is a `TopicStatus` as JSON. */
  status: "mesh.topic.status",
  /** What does this node have of all topics? The answer is a list of `TopicFigures` as JSON. */
  figures: "mesh.topic.figures",
  /** What happened with this topic? The answer is a `TopicActivity` as JSON. */
  activity: "mesh.topic.activity",
  /** A program takes part in a group, whose events this keeper hands out (`group-work.ts`). */
  work: "mesh.topic.work",
  /** Under a rule, an operator asks a keeper to change a group or a named reader. */
  change: "mesh.topic.change",
  /** Which types have written the topics that a new rule would cover? The rule keeps their events readable. */
  writers: "mesh.topic.writers",
  /** Asks a keeper of the roster for its sites, for a change, or whether a topic is complete. */
  sites: "mesh.topic.sites",
} as const;

/** A keeper agrees to offered frames if the other node is far away, and to wanted frames at any distance. */
export const FRAMES = { offered: 1, wanted: 2 } as const;

const LENGTH_BYTES = 4;
const MAX_CLIENT_BYTES = 128;
/** That of 10,000 writers with 100 starts each. */
const MAX_SEEN_BYTES = 16 * 1024 * 1024;

/** For `mesh topics NAME`. */
export interface TopicStatus {
  /** Whether the node keeps the events of all writers. */
  readonly keeps: boolean;
  readonly bytes: number;
  /** Own events that no keeper has confirmed. */
  readonly waiting: number;
  /** Everything that the node has, as text. */
  readonly position: string;
  /** Earlier versions do not tell. */
  readonly troubles?: readonly KeeperTrouble[];
  /** The sizes of all compressed streams since the topic has opened. Absent if there were none. */
  readonly compression?: { readonly plainBytes: number; readonly framedBytes: number };
  /** Of keepers. */
  readonly groups?: readonly GroupFigures[];
  /** Undefined if the node does not archive the topic. */
  readonly archive?: ArchiveFigures;
}

/** A keeper cuts the address and the error in its `ArchiveFigures` to this many characters. */
export const MAX_ARCHIVE_TEXT = 1_000;

/** What a keeper knows of a topic's archive, as of its last listing. */
export interface ArchiveFigures {
  /** The address of the bucket or directory. It contains no secret. */
  readonly url: string;
  readonly objects: number;
  /** The size of the objects in the bucket. */
  readonly bytes: number;
  /** The number of events that the keeper has and the archive lacks. */
  readonly waiting: number;
  /** The number of objects that the keeper has found damaged or missing. */
  readonly damagedObjects: number;
  /** Why the last request failed. Undefined if it succeeded. */
  readonly error?: string;
  /** How long requests have been failing. */
  readonly failingMs?: number;
}

/** How far a group or a named reader of a topic is. */
export interface GroupFigures {
  readonly name: string;
  /** Readers confirm all events up to one. Groups run each by itself. */
  readonly kind: "group" | "reader";
  readonly done: number;
  readonly running: number;
  readonly waiting: number;
  /** Events that were set aside. */
  readonly failed: number;
  /** Programs that take part. */
  readonly members: number;
  /** How long ago something was done last, or a program came or went. */
  readonly idleMs: number;
  /** How long the oldest event has waited that is not done. */
  readonly oldestMs?: number;
  /** The keeper will soon delete it, because of its limits. */
  readonly isLate?: boolean;
  /** Events that the keeper deleted before they were done. */
  readonly lost?: number;
}

/** A keeper with which a node could not exchange events the last time. */
export interface KeeperTrouble {
  readonly keeper: string;
  /** Events that the node would give it. Undefined if it has not answered yet. */
  readonly lacks?: number;
  /** Undefined if it has left out events. */
  readonly error?: string;
  /** The node tries again in so many milliseconds. */
  readonly retryMs: number;
}

/** A node reports at most this many topics, and this many groups and named readers of each topic. */
export const MAX_FIGURES = { topics: 200, groups: 50 } as const;

/** For the console. */
export interface TopicFigures extends Pick<TopicStatus, "keeps" | "bytes" | "waiting" | "archive"> {
  readonly topic: string;
  /** The size at which the node deletes old events, or takes no further ones because no keeper has them. Undefined: no limit. */
  readonly maxBytes?: number;
  /** The node keeps only the newest value of each key. Earlier versions do not tell. */
  readonly compacts?: boolean;
  /** How long the oldest of the `waiting` events has waited. */
  readonly waitingMs?: number;
  /** All events that the node has or had. */
  readonly events: number;
  /** Within the last five minutes. Only keepers know it, and only after a minute. */
  readonly eventsPerMinute?: number;
  readonly writers: number;
  /** Ids of writers whose events have branches, because an old backup was restored or a disk was copied. */
  readonly forks: readonly string[];
  /** Damaged files since the node started, whose events no other node has given again. */
  readonly damagedFiles: number;
  /** The topic may need an alert. Earlier versions do not tell, and do not list troubled topics and groups first. */
  readonly isTroubled?: boolean;
  /** Those that have read within the last week, with most events to read first. */
  readonly readers: readonly TopicReaderFigures[];
  /** Programs beside the node that have appended since it started. */
  readonly clients?: readonly TopicClientFigures[];
  readonly groups?: readonly GroupFigures[];
  /** Undefined if the node serves no MQTT clients on the topic. */
  readonly mqtt?: MqttFigures;
}

/** The MQTT clients of a node. */
export interface MqttFigures {
  readonly connected: number;
  /** Lasting sessions whose client is not connected. */
  readonly away: number;
  /** Some of both, those with most to tell first. If there is room, also some that have published something and left without a session. */
  readonly clients: readonly MqttClientFigures[];
}

/** Long texts are cut. */
export interface MqttClientFigures {
  readonly id: string;
  /** Undefined for a program of the node's machine that has not logged in. */
  readonly user?: string | undefined;
  readonly address?: string;
  /** How long it has been connected. */
  readonly connectedMs?: number;
  /** Otherwise: how long its lasting session has waited for it. */
  readonly awayMs?: number;
  /** Or how long ago it left without one. */
  readonly leftMs?: number;
  readonly subscriptions: number;
  /** Messages since it connected. */
  readonly published: number;
  /** Where the newest of them went, and how long ago. */
  readonly topic?: string | undefined;
  readonly idleMs?: number;
  /** Messages that it was sent and has not confirmed. */
  readonly unconfirmed: number;
  /** Events of the topic that it has still to go through. Not all of them are for it. */
  readonly behind: number;
  /** Messages with QoS 0 that were lost since it connected, because it was too slow. */
  readonly lost: number;
}

export interface TopicClientFigures {
  readonly name: string;
  readonly events: number;
  /** How long ago the newest of them came. */
  readonly idleMs: number;
}

export interface TopicReaderFigures {
  readonly id: string;
  /** Undefined: the keeper does not know it. So do earlier versions leave out what follows. */
  readonly name?: string | undefined;
  /** The program beside this node that reads. The `id` is then its own, and not that of a node. */
  readonly client?: string | undefined;
  /** Events that its program has not taken yet. */
  readonly behind: number;
  /** Soon, retention deletes events that it has not read. */
  readonly isLate: boolean;
  /** How long the oldest of these events has been here. */
  readonly behindMs?: number;
  /** Since when it has been gone. Undefined: it is connected. */
  readonly awayMs?: number | undefined;
  /** It is connected, or was for a while. Others, such as a script that runs at night, may well be behind. */
  readonly isConstant?: boolean;
}

/** How people read of it: a node's name, or `delivery at shop.desk.a1b2c3`. */
export const readerName = ({ id, name = id, client }: Pick<TopicReaderFigures, "id" | "name" | "client">): string =>
  client === undefined ? name : `${client} at ${name}`;

/** What happened with a topic within the last week, for the console. */
export interface TopicActivity {
  /** How many events there were at which time. */
  readonly events: readonly CountAt[];
  /** How many of them each reader had taken. */
  readonly readers: readonly {
    readonly id: string;
    readonly name?: string | undefined;
    readonly taken: readonly CountAt[];
  }[];
  /** Writers, the newest first, and when the last event of each arrived. Undefined: before this keeper began to watch. */
  readonly writers: readonly { readonly id: string; readonly events: number; readonly atMs?: number | undefined }[];
}

/** The time by the keeper's clock. */
export type CountAt = readonly [atMs: number, count: number];

export interface TopicGive {
  readonly topic: string;
  /** The writer's position, for the starts that it names. */
  readonly starts: Uint8Array;
  /** The stream carries the results that the writer derives from this topic. Earlier versions ignore the field. */
  readonly source?: string | undefined;
  /** One of `FRAMES`. Without it, the stream is not compressed. */
  readonly frames?: number | undefined;
  /** The keeper does not tell a leaf when a live reader comes. */
  readonly isLeaf?: boolean | undefined;
}

export interface TopicRead {
  readonly topic: string;
  readonly after: Uint8Array;
  /** Whether events that arrive later are wanted, too. */
  readonly live: boolean;
  /** The caller keeps the topic itself. */
  readonly isKeeper: boolean;
  /** Begin with so many of the last events. */
  readonly last?: number | undefined;
  /** Leave out earlier events. Unix time in ms. */
  readonly sinceMs?: number | undefined;
  /** With one of these two: how long ago the program asked. It gets all that has arrived since. */
  readonly askedMsAgo?: number | undefined;
  /** Somebody only looks: the keeper does not count him among the topic's readers. */
  readonly looks?: boolean | undefined;
  /** Only events whose keys match (`keys.ts`). Earlier versions send all. */
  readonly key?: string | undefined;
  /** The program beside the node that reads, such as `delivery`. Earlier versions take the node itself for the reader. */
  readonly client?: string | undefined;
  /** The keeper need not check the hashes of the batches, because the reader asks again without this flag if one is wrong. */
  readonly unchecked?: boolean | undefined;
  /** One of `FRAMES`. Without it, the stream is not compressed. */
  readonly frames?: number | undefined;
  /** Before the keeper answers a leaf's read that is not live, it pulls from all other keepers. */
  readonly isLeaf?: boolean | undefined;
}

export interface TopicCompare {
  readonly topic: string;
  /** Equal for keepers that have the same events. */
  readonly digest: Uint8Array;
}

/** Proves that the authority of a closed mesh has admitted a writer. */
export interface WriterPass {
  readonly pass: Uint8Array;
  /** A charter that names the issuer of the pass. It may have been removed since. */
  readonly charter?: Uint8Array | undefined;
}

/** The limits by which a keeper deletes events. */
export interface TopicLimits {
  /** A full disk can make this keeper delete at any size. It tells other keepers a `maxBytes` of 1 instead. */
  readonly deletesWhenFull?: boolean;
  /** If the keeper compacts, this is how long it keeps the old values of keys. */
  readonly maxAgeMs?: number | undefined;
  readonly maxBytes?: number | undefined;
  readonly compacts: boolean;
}

/** What a keeper has on disk. */
export interface TopicSeen {
  readonly position: Uint8Array;
  /** What `last` and `sinceMs` leave out. The reader counts it as read. */
  readonly skipped?: Uint8Array;
  /** The events of the position that the keeper has deleted. Earlier versions do not tell. */
  readonly deleted?: Uint8Array;
  /** How long a writer may gather events while nobody waits for them. Earlier versions do not tell: 0. */
  readonly mayWaitMs?: number;
  /** How often a live reader should tell how many of these events its program has taken (`encodeTaken`). Earlier versions do not listen. */
  readonly takenEveryMs?: number;
  /**
   * How many events that the reader lacks a limit of bytes or days has deleted. Only a reader that is not live and asks
   * for the last 0 events is told. Keepers that compact, have no such limit, or are of earlier versions do not tell.
   */
  readonly dropped?: number;
  /** Tells a writer that the keeper is still pulling from other keepers. Earlier versions count as complete. */
  readonly isCatchingUp?: boolean;
  /** In its first answer, the keeper agrees that the batches travel in compressed frames. */
  readonly isFramed?: boolean;
  /** These three fields tell another keeper the `TopicLimits`. A keeper without limits leaves all of them out. */
  readonly maxAgeMs?: number;
  readonly maxBytes?: number;
  readonly compacts?: boolean;
}

const isKeptName = (topic: string) => parseKeptName(topic) !== undefined;
const REQUEST = new Message({
  topic: text(1, 128, "topic", isKeptName, "the topic is not a valid name"),
  position: bytes(2),
  live: orElse(flag(3), false),
  isKeeper: orElse(flag(4), false),
  last: optional(uint(5)),
  sinceMs: optional(uint(6)),
  askedMsAgo: optional(uint(7)),
  looks: optional(flag(8)),
  key: optional(text(9, MAX_KEY_BYTES, "key", isKeyFilter, "the filter for keys is not valid")),
  client: optional(printableText(10, MAX_CLIENT_BYTES, "client")),
  source: optional(text(11, MAX_SOURCE_BYTES, "source")),
  unchecked: optional(flag(12)),
  frames: optional(uint(13)),
  isLeaf: optional(flag(14)),
});
const PASS = new Message({
  pass: bytes(1, MAX_PASS_BYTES, "pass"),
  charter: optional(bytes(2, MAX_CHARTER_BYTES, "charter")),
});
const SEEN = new Message({
  position: bytes(1),
  skipped: optional(bytes(2)),
  deleted: optional(bytes(3)),
  mayWaitMs: optional(uint(4)),
  takenEveryMs: optional(uint(5)),
  dropped: optional(uint(6)),
  isCatchingUp: optional(flag(7)),
  maxAgeMs: optional(uint(8)),
  maxBytes: optional(uint(9)),
  compacts: optional(flag(10)),
  isFramed: optional(flag(11)),
});

export function encodeTopicGive({ topic, starts, source, frames, isLeaf }: TopicGive): Uint8Array {
  return REQUEST.encode({ topic, position: starts, source, frames, isLeaf });
}

export function decodeTopicGive(content: Uint8Array): TopicGive {
  const { topic, position, source, frames, isLeaf } = decodeRequest(content);
  return {
    topic,
    starts: position,
    ...(source !== undefined && { source }),
    ...(frames !== undefined && { frames }),
    ...(isLeaf && { isLeaf }),
  };
}

export function encodeTopicCompare({ topic, digest }: TopicCompare): Uint8Array {
  return encodeTopicGive({ topic, starts: digest });
}

export function decodeTopicCompare(content: Uint8Array): TopicCompare {
  const { topic, position } = decodeRequest(content);
  return { topic, digest: position };
}

export function encodeTopicRead({ after, ...read }: TopicRead): Uint8Array {
  const isSet = (flag: boolean | undefined) => flag || undefined;
  const flags = { live: isSet(read.live), isKeeper: isSet(read.isKeeper), looks: isSet(read.looks) };
  return REQUEST.encode({ ...read, position: after, ...flags, unchecked: isSet(read.unchecked) });
}

export function decodeTopicRead(content: Uint8Array): TopicRead {
  const { position, ...read } = decodeRequest(content);
  return { ...read, after: position };
}

function decodeRequest(content: Uint8Array) {
  return REQUEST.decode(content, MAX_BODY_BYTES, "request for a topic");
}

/** Empty without a pass. */
export function encodeWriterPass(proof: WriterPass | undefined): Uint8Array {
  return proof === undefined ? new Uint8Array(0) : PASS.encode(proof);
}

/** Throws only `DecodeError`. The result refers to `bytes`. */
export function decodeWriterPass(content: Uint8Array): WriterPass | undefined {
  return content.length === 0 ? undefined : PASS.decode(content, MAX_BODY_BYTES, "pass of a writer");
}

/** With its length in front, because further messages or batches follow. */
export function encodeTopicSeen(seen: TopicSeen): Uint8Array {
  const bytes = SEEN.encode(seen, [0, 0, 0, 0]);
  // A DataView would move the few bytes out of the heap, which takes longer than to encode them.
  const length = bytes.length - LENGTH_BYTES;
  for (let at = 0; at < LENGTH_BYTES; at++) bytes[at] = length >>> (24 - 8 * at);
  return bytes;
}

/**
 * Takes the first message from the beginning of a stream. Undefined if it is not complete yet. Throws only `DecodeError`. The result refers to `bytes`.
 */
export function takeTopicSeen(bytes: Uint8Array): { readonly seen: TopicSeen; readonly rest: Uint8Array } | undefined {
  if (bytes.length < LENGTH_BYTES) return undefined;
  const length = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);
  if (length > MAX_SEEN_BYTES) throw new DecodeError(`a position of ${length} bytes, at most ${MAX_SEEN_BYTES}`, 0);
  const end = LENGTH_BYTES + length;
  if (bytes.length < end) return undefined;
  const seen = SEEN.decode(bytes.subarray(LENGTH_BYTES, end), MAX_SEEN_BYTES, "position of a keeper");
  return { seen, rest: bytes.subarray(end) };
}

const TAKEN_BYTES = 8;

/** A live reader: so many events that this stream brought are done. Nothing else travels in this direction. */
export function encodeTaken(events: number): Uint8Array {
  const bytes = new Uint8Array(TAKEN_BYTES);
  new DataView(bytes.buffer).setBigUint64(0, BigInt(events));
  return bytes;
}

/** Reads such messages from the chunks of a stream. */
export class TakenReader {
  readonly #word = new DataView(new ArrayBuffer(TAKEN_BYTES));
  #filled = 0;

  /** The newest number in the chunk. Undefined if it completes none. */
  push(chunk: Uint8Array): number | undefined {
    let events: number | undefined;
    for (const byte of chunk) {
      this.#word.setUint8(this.#filled++, byte);
      if (this.#filled < TAKEN_BYTES) continue;
      events = Number(this.#word.getBigUint64(0));
      this.#filled = 0;
    }
    return events;
  }
}
