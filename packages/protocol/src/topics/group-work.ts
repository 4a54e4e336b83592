/**
 * The messages with which a keeper hands the events of a topic to the workers of a group
 * (docs/internals/protocol/topics.proto). A worker opens a byte stream to the keeper, and reports which events it is
 * still processing or has finished. Then both sides send length-prefixed messages.
 */
import { backOffMs, DecodeError } from "@meshwork/base";
import { isOperationName } from "../names.js";
import {
  bytes,
  type Field,
  flag,
  list,
  Message,
  mapped,
  nested,
  optional,
  orElse,
  text,
  uint,
} from "../wire/fields.js";
import { MAX_BODY_BYTES } from "../wire/message.js";
import { isGroupName } from "./companions.js";
import { isKey, isKeyFilter, MAX_KEY_BYTES } from "./keys.js";
import { EVENT_LIMITS } from "./labelled-event.js";

export const WORK_LIMITS = {
  /** The maximum number of events that one worker processes at the same time. */
  parallel: 1_000,
  /**
   * The maximum number of recently finished events that a worker reports when it joins. The worker reports them because
   * their results may not have reached this keeper.
   */
  finished: 2_000,
  /** The highest `graceMs` that a worker can ask for when it joins. */
  graceMs: 86_400_000,
  /**
   * The maximum size of a message between a worker and the group's leader. For comparison, one event has up to 1 MiB.
   */
  messageBytes: 4 * 1024 * 1024,
  /** The highest `prefetchBytes` that a worker can ask for when it joins. */
  prefetchBytes: 4 * 1024 * 1024,
  /**
   * A prefetched job must start within this time after the worker's last message to the leader. The time is well below
   * the 2.75 s that the mesh needs to declare a node dead, so waiting for it rarely delays the leader.
   */
  startWithinMs: 1_000,
  /** The longest pause before a retry. At 21 days, it fits into one timer of Node.js. */
  pauseMs: 21 * 86_400_000,
  /** The maximum number of different key filters in one group. */
  filters: 256,
  /** A leader asks about at most this many absent workers at a time. */
  absent: 64,
  /** A worker offers the beginnings of at most this many jobs. */
  partialJobs: 4,
} as const;

/** The pause before a retry begins at `firstMs`, and doubles with each attempt up to `maxMs`. */
export interface Backoff {
  readonly firstMs: number;
  readonly maxMs: number;
}

const DEFAULT_BACKOFF: Backoff = { firstMs: 100, maxMs: 60_000 };

/** Fills in the missing values. A default never contradicts the value that is given. */
export function backoffOf(firstMs: number | undefined, maxMs: number | undefined): Backoff {
  const first = firstMs ?? Math.min(DEFAULT_BACKOFF.firstMs, maxMs ?? Number.POSITIVE_INFINITY);
  return { firstMs: first, maxMs: maxMs ?? Math.max(DEFAULT_BACKOFF.maxMs, first) };
}

/** Returns the pause that follows a failed attempt. The first attempt has the number 1, and deferrals do not count. */
export const pauseAfter = (attempt: number, { firstMs, maxMs }: Backoff = DEFAULT_BACKOFF): number =>
  backOffMs(firstMs, maxMs, attempt - 1);

const MAX_ID_BYTES = 128;
const MAX_ERROR_BYTES = 4_096;
const LENGTH_BYTES = 4;

/** The message with which a worker joins a group. */
export interface JoinGroup {
  readonly topic: string;
  readonly group: string;
  /**
   * The worker's id. It stays the same while the worker runs, so that the keeper recognizes a worker that reconnects.
   */
  readonly member: string;
  readonly parallel: number;
  readonly retries: number;
  /** If true, a new group begins with the next event instead of the topic's first event. */
  readonly fromNow?: boolean | undefined;
  /** A new group begins with the events from this Unix time on. This field takes precedence over `fromNow`. */
  readonly fromMs?: number | undefined;
  /**
   * If the worker loses contact with the group's leader, its jobs stay assigned to it for this long, even if the mesh
   * declares the worker's node dead.
   */
  readonly graceMs?: number | undefined;
  /** If true, the group acts as a lock: one worker at a time holds the lock, and no events are delivered. */
  readonly isAlone?: boolean | undefined;
  /**
   * If true, events with the same key may be processed at the same time. If workers disagree, the group's leader uses
   * the setting of the worker that joined first.
   */
  readonly isUnordered?: boolean | undefined;
  /** The whole filter of the MQTT shared subscription that the group serves. Only the group's figures depend on it. */
  readonly subscription?: string | undefined;
  /**
   * Set if the worker queues jobs while it runs `parallel` other jobs. The worker accepts this many bytes of prefetched
   * jobs, which are jobs that the leader sends although the worker has no free slot.
   */
  readonly prefetchBytes?: number | undefined;
  /** Set if the worker takes only the events whose keys match this filter. */
  readonly key?: string | undefined;
  /** Set if the worker passes its jobs on to a client. The value is the client's name. */
  readonly client?: string | undefined;
  /** The jobs that the worker has recently failed, with the rest of their pauses. The leader may have missed them. */
  readonly pausing?: readonly PausingJob[] | undefined;
  /** One error for each item of `pausing` with `isLast`. Leaders of 0.6.0 would refuse items that are this long. */
  readonly lastErrors?: readonly string[] | undefined;
  /** The results of the jobs that have recently given up. The leader may have missed them too. */
  readonly givenUp?: readonly GroupResult[] | undefined;
  /** The ids of the events that the worker is still processing, and of those that it has recently finished. */
  readonly running: readonly string[];
  readonly finished: readonly string[];
  /** The hashes of the keys of `running`, in the same order. The leader may not have these events yet. */
  readonly keyHashes?: readonly number[] | undefined;
  /** True if the worker understands `bodyFrom`. */
  readonly resumes?: boolean | undefined;
  /** The jobs whose bodies an earlier stream has delivered only in part. */
  readonly partial?: readonly PartialJob[] | undefined;
}

/** Describes the beginning of a job's body. */
export interface PartialJob {
  readonly id: string;
  readonly length: number;
  readonly digest: Uint8Array;
}

export interface PausingJob {
  readonly id: string;
  /** The number of the attempt that has failed. */
  readonly attempt: number;
  readonly leftMs: number;
  /**
   * True if the job had no retry left. It may be a dead letter by now, whose `retry` must not wait. So the pause counts
   * only if the job is still assigned to the worker, or if `letterHash` matches.
   */
  readonly isLast?: boolean;
  /** This many attempts have used up a retry. Workers before 0.7.0 send neither this field nor the following ones. */
  readonly failures?: number;
  readonly crashes?: number;
  /** Set if the job comes from a `retry`. It is the hash of the dead letter's id. */
  readonly letterHash?: number;
}

/** An event that is assigned to a worker for processing. */
export interface GroupJob {
  readonly id: string;
  /** Set if the job retries a dead letter. The value is the letter's id in the dead-letter topic. */
  readonly letterId?: string;
  readonly timeMs: number;
  readonly attempt: number;
  /** This many earlier attempts have used up no retry, so they do not lengthen the backoff. Unset means 0. */
  readonly deferrals?: number;
  /** This many further attempts have used up no retry, because their workers have died. Unset means 0. */
  readonly crashes?: number;
  readonly body: Uint8Array;
  readonly key?: string;
  readonly headers: readonly (readonly [string, string])[];
  /** The Unix time from which the event counts as expired. A leader of an earlier version does not send it. */
  readonly expiresAtMs?: number;
  /** Set if the job was delayed until this Unix time. */
  readonly notBeforeMs?: number;
  /** True if the event deletes its key from a table. */
  readonly isDeletion?: boolean;
  /**
   * True if the program that appended the event has set headers whose names meshwork also uses, such as `mqtt`.
   * meshwork then does not interpret these headers (see `product-headers.ts`).
   */
  readonly isOfProgram?: boolean;
  /**
   * Set if the job is prefetched. The worker must give the job back unless it can start the job within this time after
   * the stamp that the job's message echoes.
   */
  readonly startWithinMs?: number;
}

/** A worker adds this request to its results. */
export interface PrefetchRequest {
  /** A reading of the worker's monotonic clock. The leader only echoes it. */
  readonly stampMs: number;
  /** The worker wants this many jobs beyond `parallel`. */
  readonly jobs: number;
}

/** The leader adds this echo to its jobs, so that the worker can tell the round trip and the age of the jobs. */
export interface StampEcho {
  /** The stamp of the last `PrefetchRequest` that the leader has read. */
  readonly stampMs: number;
  /** The time between reading that request and sending this echo. */
  readonly heldMs: number;
}

/** A leader's message to a worker. */
export interface GroupJobs {
  readonly jobs: readonly GroupJob[];
  readonly echo?: StampEcho;
  /** If this is set, the message has one job, and the next message is that job's body from this offset on. */
  readonly bodyFrom?: number;
}

/** A worker's report on the outcome of one job. */
export interface GroupResult {
  readonly id: string;
  /** The error message, if the handler has failed. */
  readonly error?: string;
  /** True if the worker returns the job without having tried it. */
  readonly isBack?: boolean;
  /** With an error: the pause before the next attempt. If it is not set, the leader applies the default backoff. */
  readonly pauseMs?: number;
  /** With an error: true if the handler has asked for a later attempt. Such an attempt uses up no retry. */
  readonly isDeferred?: boolean;
  /** With an error: true if the job is to be dead-lettered without further attempts. */
  readonly isFinal?: boolean;
  /** With `isFinal`: the job's `letterId`, so that the result cannot end a later `retry` of the same event. */
  readonly letterId?: string;
}

const topicName = (number: number) => text(number, 128, "topic", isOperationName, "the topic is not a valid name");
const eventId = (number: number) => text(number, MAX_ID_BYTES, "id of an event");
const HEADER = new Message({
  name: text(1, EVENT_LIMITS.headerNameBytes, "name of a header"),
  value: orElse(text(2, EVENT_LIMITS.headerBytes, "header"), ""),
});
const headerField: Field<readonly [string, string]> = mapped(
  nested(6, MAX_BODY_BYTES, "header", HEADER),
  ({ name, value }) => [name, value],
  ([name, value]) => ({ name, value }),
);
const PAUSING = new Message({
  id: eventId(1),
  attempt: orElse(uint(2), 0),
  leftMs: orElse(uint(3), 0),
  isLast: optional(flag(4)),
  failures: optional(uint(5)),
  crashes: optional(uint(6)),
  letterHash: optional(uint(7)),
});
const RESULT = new Message({
  id: eventId(1),
  error: optional(text(2, MAX_ERROR_BYTES, "error")),
  isBack: optional(flag(3)),
  pauseMs: optional(uint(4)),
  isDeferred: optional(flag(5)),
  isFinal: optional(flag(6)),
  letterId: optional(eventId(7)),
});
const PARTIAL = new Message({ id: eventId(1), length: uint(2), digest: bytes(3) });
const JOIN = new Message({
  topic: topicName(1),
  group: text(2, 32, "group", isGroupName, "the group is not a valid name"),
  member: text(3, 64, "member"),
  parallel: uint(4),
  retries: orElse(uint(5), 0),
  fromNow: optional(flag(6)),
  isAlone: optional(flag(7)),
  running: list(WORK_LIMITS.parallel, "running events", eventId(8)),
  finished: list(WORK_LIMITS.finished, "finished events", eventId(9)),
  fromMs: optional(uint(10)),
  graceMs: optional(uint(11)),
  isUnordered: optional(flag(12)),
  prefetchBytes: optional(uint(13)),
  key: optional(text(14, MAX_KEY_BYTES, "key", isKeyFilter, "the key filter is not valid")),
  client: optional(text(15, MAX_ID_BYTES, "client")),
  pausing: optional(list(WORK_LIMITS.finished, "pausing events", nested(16, 2 * MAX_ID_BYTES, "event", PAUSING))),
  keyHashes: optional(list(WORK_LIMITS.parallel, "hashes of keys", uint(17))),
  givenUp: optional(list(WORK_LIMITS.parallel, "events given up", nested(18, 2 * MAX_ERROR_BYTES, "result", RESULT))),
  subscription: optional(text(20, MAX_KEY_BYTES, "subscription")),
  resumes: optional(flag(21)),
  partial: optional(list(WORK_LIMITS.partialJobs, "partial events", nested(22, 2 * MAX_ID_BYTES, "event", PARTIAL))),
  lastErrors: optional(list(WORK_LIMITS.finished, "errors", text(23, MAX_ERROR_BYTES, "error"))),
});
const JOB = new Message({
  id: eventId(1),
  timeMs: uint(2),
  attempt: uint(3),
  body: bytes(4),
  key: optional(text(5, MAX_KEY_BYTES, "key", isKey, "the key is not valid")),
  headers: list(EVENT_LIMITS.headers, "headers", headerField),
  isDeletion: optional(flag(7)),
  isOfProgram: optional(flag(8)),
  startWithinMs: optional(uint(9)),
  notBeforeMs: optional(uint(10)),
  deferrals: optional(uint(11)),
  letterId: optional(eventId(12)),
  crashes: optional(uint(13)),
  expiresAtMs: optional(uint(15)),
});
const MAX_ITEMS = 10_000;
const ECHO = new Message({ stampMs: orElse(uint(1), 0), heldMs: orElse(uint(2), 0) });
const PREFETCH = new Message({ stampMs: orElse(uint(1), 0), jobs: orElse(uint(2), 0) });
const JOBS = new Message({
  jobs: list(MAX_ITEMS, "events", nested(1, WORK_LIMITS.messageBytes, "event", JOB)),
  echo: optional(nested(2, WORK_LIMITS.messageBytes, "echo", ECHO)),
  bodyFrom: optional(uint(3)),
});
const RESULTS = new Message({
  results: list(MAX_ITEMS, "results", nested(1, WORK_LIMITS.messageBytes, "result", RESULT)),
  isLeaving: optional(flag(2)),
  prefetch: optional(nested(3, WORK_LIMITS.messageBytes, "request to prefetch", PREFETCH)),
});

export const encodeJoinGroup = (join: JoinGroup): Uint8Array =>
  JOIN.encode({
    ...join,
    fromNow: join.fromNow || undefined,
    isAlone: join.isAlone || undefined,
    isUnordered: join.isUnordered || undefined,
  });

/** Throws only `DecodeError`, like the other decoders in this file. */
export const decodeJoinGroup = (content: Uint8Array): JoinGroup => JOIN.decode(content, MAX_BODY_BYTES, "member");

export const encodeJobs = (jobs: readonly GroupJob[], echo?: StampEcho): Uint8Array =>
  framed(JOBS.encode({ jobs, echo }));
/** Encodes a job without its body, and then the body from the offset `bodyFrom` on. */
export const encodeLongJob = (job: GroupJob, bodyFrom: number, echo?: StampEcho): readonly Uint8Array[] => [
  framed(JOBS.encode({ jobs: [{ ...job, body: new Uint8Array(0) }], echo, bodyFrom })),
  framed(job.body.subarray(bodyFrom)),
];
export const decodeJobs = (content: Uint8Array): GroupJobs =>
  JOBS.decode(content, WORK_LIMITS.messageBytes, "events of a group");

/** Encodes a worker's results. `isLeaving` tells the keeper that the worker accepts no further events. */
export const encodeResults = (
  results: readonly GroupResult[],
  isLeaving = false,
  prefetch?: PrefetchRequest,
): Uint8Array => framed(RESULTS.encode({ results, isLeaving: isLeaving || undefined, prefetch }));
export const decodeResults = (content: Uint8Array) =>
  RESULTS.decode(content, WORK_LIMITS.messageBytes, "results of a group");

const WORKER = new Message({ name: text(1, 64, "member"), node: text(2, 64, "node") });
const ABSENT = new Message({ workers: list(WORK_LIMITS.absent, "workers", nested(1, 256, "worker", WORKER)) });

/** Encodes a leader's question about its absent workers. The answer has the same form, and lists those that have ended. */
export const encodeAbsentWorkers = (workers: readonly { readonly name: string; readonly node: string }[]): Uint8Array =>
  ABSENT.encode({ workers });
export const decodeAbsentWorkers = (content: Uint8Array) => ABSENT.decode(content, MAX_BODY_BYTES, "workers").workers;

function framed(content: Uint8Array): Uint8Array {
  const frame = new Uint8Array(LENGTH_BYTES + content.length);
  new DataView(frame.buffer).setUint32(0, content.length);
  frame.set(content, LENGTH_BYTES);
  return frame;
}

/** Splits the chunks of a stream into whole messages. Buffers at most one incomplete message. */
export class FrameSplitter {
  /** Holds the beginning of the next message. The parts are joined only once, when the message is complete. */
  #parts: Uint8Array[] = [];
  #size = 0;
  #wantedSize = LENGTH_BYTES;

  /** How many bytes of the next, still incomplete message have arrived. */
  get bufferedBytes(): number {
    return this.#size;
  }

  /** Returns what has arrived of the incomplete message, without its length. */
  unfinishedContent(): Uint8Array {
    return concatenated(this.#parts, this.#size).subarray(LENGTH_BYTES);
  }

  /**
   * Returns the messages that this chunk completes. They may share memory with the chunk. Throws only `DecodeError`.
   */
  push(chunk: Uint8Array): readonly Uint8Array[] {
    this.#parts.push(chunk);
    this.#size += chunk.length;
    if (this.#size < this.#wantedSize) return [];
    let bytes = this.#parts.length === 1 ? chunk : concatenated(this.#parts, this.#size);
    this.#wantedSize = LENGTH_BYTES;
    const frames: Uint8Array[] = [];
    while (bytes.length >= LENGTH_BYTES) {
      const length = new DataView(bytes.buffer, bytes.byteOffset).getUint32(0);
      if (length > WORK_LIMITS.messageBytes) throw new DecodeError(`a message of ${length} bytes`, 0);
      const end = LENGTH_BYTES + length;
      if (bytes.length < end) {
        this.#wantedSize = end;
        break;
      }
      frames.push(bytes.subarray(LENGTH_BYTES, end));
      bytes = bytes.subarray(end);
    }
    this.#parts = bytes.length === 0 ? [] : [new Uint8Array(bytes)];
    this.#size = bytes.length;
    return frames;
  }

  /**
   * Frees the buffered bytes. Call this when the stream has ended, because an error object from the stream may still
   * reference the splitter and prevent its garbage collection.
   */
  discard(): void {
    this.#parts = [];
    this.#size = 0;
  }
}

function concatenated(parts: readonly Uint8Array[], size: number): Uint8Array {
  const bytes = new Uint8Array(size);
  let at = 0;
  for (const part of parts) {
    bytes.set(part, at);
    at += part.length;
  }
  return bytes;
}
