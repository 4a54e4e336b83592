/**
 * Lets clients repeat a request without storing its events twice. The client names each request (`Idempotency-Key`), and each event carries that name in a
 * header. So the node's own log tells how far each request has got, also after a crash between any two bytes.
 *
 * Owner: the routes of topics, which end it with `close`. Bound: the last `MAX_REQUESTS` of each of the last `MAX_TOPICS` topics that were used so.
 */
import { createHash } from "node:crypto";
import type { Topic } from "@meshwork/events";
import type { EventName } from "@meshwork/log";
import { decodeEvent, isLabelled, setNewest } from "@meshwork/protocol";
import { ClientError } from "../errors.js";

export const NAME_HEADER = "idempotency-key";
const MAX_REQUESTS = 10_000;
const MAX_TOPICS = 64;
/** After a start, the node looks at so many of its own events. */
const OWN_EVENTS = 200_000;

/** A client's name for a request. Two clients may choose the same one. */
export interface RequestName {
  readonly client: string;
  readonly name: string;
}

/** How far a request has got. Its lines are stored in their order, and one event without lines counts as one. */
export class Progress {
  lines = 0;
  last: EventName | undefined;
  /** How many keepers have confirmed all of them, as far as this is known. */
  copies = Number.POSITIVE_INFINITY;
  /** Of the key and all lines so far. Undefined if nobody can repeat the request. */
  #digest: string | undefined;

  constructor(isNamed: boolean) {
    if (isNamed) this.#digest = "";
  }

  /** Throws MESH_E_OTHER_REQUEST if another request had this name. */
  check(key: string | undefined, lines: readonly Uint8Array[]): void {
    const digest = lines.slice(0, this.lines).reduce((before, line) => digestOf(before, key, line), "");
    if (lines.length < this.lines || digest !== this.#digest) throw new ClientError("MESH_E_OTHER_REQUEST");
  }

  add(key: string | undefined, line: Uint8Array, name: EventName, copies: number): void {
    if (this.#digest !== undefined) this.#digest = digestOf(this.#digest, key, line);
    this.lines++;
    this.last = name;
    this.copies = Math.min(this.copies, copies);
  }
}

interface Request {
  readonly progress: Progress;
  running: Promise<unknown>;
}

interface KnownTopic {
  requests: Promise<Map<string, Request>> | undefined;
  /** Whether `requests` may lack some of the requests in the log. */
  isStale: boolean;
  readonly stopWatching: () => void;
}

export class Repeats {
  readonly #known = new Map<string, KnownTopic>();

  get size(): number {
    return this.#known.size;
  }

  /** Requests of the same name wait for each other, and each goes on where the one before has ended. */
  async inTurn<T>(topic: Topic, name: RequestName, work: (progress: Progress) => Promise<T>): Promise<T> {
    const known = await this.#of(topic);
    const id = headerOf(name);
    const request = known.get(id) ?? { progress: new Progress(true), running: Promise.resolve() };
    setNewest(known, id, request, MAX_REQUESTS);
    const done = request.running.then(() => work(request.progress));
    request.running = done.catch(() => {});
    return done;
  }

  #of(topic: Topic): Promise<Map<string, Request>> {
    const known = this.#known.get(topic.key) ?? this.#watch(topic);
    setNewest(this.#known, topic.key, known, MAX_TOPICS);
    if (known.requests !== undefined && !known.isStale) return known.requests;
    known.isStale = false;
    known.requests = Promise.resolve(known.requests).then((before) => this.#read(topic, before));
    known.requests.catch(() => this.#forget(topic.key));
    return known.requests;
  }

  /** After a restored backup, this node's later events come back from the keepers, with the names of their requests. */
  #watch(topic: Topic): KnownTopic {
    if (this.#known.size >= MAX_TOPICS) this.#forget(this.#known.keys().next().value!);
    const state = { requests: undefined, isStale: false };
    const stopWatching = topic.onOwnEventsRestored(() => {
      state.isStale = true;
    });
    return Object.assign(state, { stopWatching });
  }

  #forget(key: string): void {
    this.#known.get(key)?.stopWatching();
    this.#known.delete(key);
  }

  close(): void {
    for (const key of [...this.#known.keys()]) this.#forget(key);
  }

  async #read(topic: Topic, before: ReadonlyMap<string, Request> = new Map()): Promise<Map<string, Request>> {
    const known = new Map<string, Request>();
    for await (const { name, event } of topic.ownEvents(OWN_EVENTS)) {
      if (!isLabelled(event)) continue;
      const { key, body = new Uint8Array(0), headers } = decodeEvent(event);
      const [, client, line = "1", own] = /^([^/#]+)(?:#(\d+))?\/(.*)$/s.exec(headers?.[NAME_HEADER] ?? "") ?? [];
      if (client === undefined || own === undefined) continue;
      const id = headerOf({ client, name: unquoted(own) });
      const request = known.get(id) ?? { progress: new Progress(true), running: Promise.resolve() };
      // The beginning of the first request may be too long ago.
      if (Number(line) !== request.progress.lines + 1) continue;
      // Nobody knows any more whether it was copied.
      request.progress.add(key, body, name, 0);
      setNewest(known, id, request, MAX_REQUESTS);
    }
    // Those that run go on.
    for (const [id, request] of before)
      if (request.progress.lines >= (known.get(id)?.progress.lines ?? 0)) setNewest(known, id, request, MAX_REQUESTS);
    return known;
  }
}

/** The standard writes the name in quotes, and most programs write it bare. Both mean the same request. */
export const unquoted = (name: string): string => /^"(.+)"$/s.exec(name)?.[1]?.replace(/\\(["\\])/g, "$1") ?? name;

/** What the event carries. `line` counts from 1; undefined without lines. */
export const headerOf = ({ client, name }: RequestName, line?: number): string =>
  line === undefined ? `${client}/${name}` : `${client}#${line}/${name}`;

const digestOf = (before: string, key = "", line: Uint8Array): string =>
  createHash("sha256").update(`${before} ${key}\n`).update(line).digest("base64");
