/**
 * The newest event of each key of a kept topic, with its bytes and headers. The latest change wins, on every node. So retained messages and sessions need no
 * files of their own, and other nodes that keep the topic give them back after a lost disk.
 *
 * Owner: the broker, which ends it with `close`. Bounds: `MAX_KEYS` and `MAX_BYTES`; changes beyond are refused here, and left out if they come from elsewhere.
 */
import type { ReadTopicOptions } from "@meshwork/node";
import { isExpired, type keptTopicsOf } from "@meshwork/node/parts";
import { encodeEvent, isLaterChange, MAX_TIME_MS, MeshError } from "@meshwork/protocol";

const MAX_KEYS = 200_000;
const MAX_BYTES = 256 * 2 ** 20;
/** What an entry takes besides its key, body and headers. */
const ENTRY_BYTES = 200;
const AGAIN_MS = 1_000;
const RETURN_MS = 5_000;
const NOT_COPIED = { copies: 0, timeoutMs: 10_000 };

export type Topics = ReturnType<typeof keptTopicsOf>;

export interface Value {
  /** Undefined: the key was deleted. An older change from elsewhere must not bring it back. */
  readonly body: Uint8Array | undefined;
  readonly headers: Readonly<Record<string, string>>;
  readonly expiresAtMs: number | undefined;
  readonly changedAtMs: number;
  /** Of the event: `<writer>/<start>/<number>`. */
  readonly id: string;
}

export interface NewestValuesOptions {
  readonly topics: Topics;
  readonly topic: string;
  /** This node. */
  readonly self: string;
  /** Only keys that match. */
  readonly filter?: string;
  /** Only what this node has changed with `set`. Others can append events with any key. */
  readonly isPrivate?: boolean;
  /** Names who has set a value, so that nobody takes all the room: each gets at most half of what the others leave. */
  readonly ownerOf?: (value: Pick<Value, "headers" | "id">) => string;
  readonly maxKeys?: number;
  readonly onError: (error: unknown) => void;
}

type Change = Partial<Omit<Value, "id">>;

export class NewestValues {
  readonly #options: NewestValuesOptions;
  readonly #key: string;
  readonly #values = new Map<string, Value>();
  readonly #end = new AbortController();
  /** What the values of each owner take. */
  readonly #owners = new Map<string, { readonly keys: number; readonly bytes: number }>();
  #bytes = 0;
  #latestMs = 0;
  /** Of the last own change. */
  #ownMs = 0;
  /** This disk had values at the start. */
  wasOnDisk = false;
  #following: Promise<void> = Promise.resolve();

  constructor(options: NewestValuesOptions) {
    this.#options = options;
    this.#key = options.topics.keyOf(options.topic);
  }

  get size(): number {
    return this.#values.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** Resolves with all that this disk has, and then follows the topic. */
  async start(): Promise<void> {
    let after = await this.#read({ live: false, from: "disk" });
    this.wasOnDisk = after !== undefined;
    // After a lost disk, other nodes have the values. Clients must not come before them.
    if (after === undefined) after = await this.#read({ live: false, timeoutMs: RETURN_MS }).catch(() => undefined);
    this.#following = this.#follow(after);
  }

  async #read(
    options: Pick<ReadTopicOptions, "live" | "from" | "timeoutMs"> & { readonly after?: string },
  ): Promise<string | undefined> {
    const { topics, topic, filter, isPrivate = false, self } = this.#options;
    const reading = { ...options, key: filter, looks: true, signal: this.#end.signal };
    let { after } = options;
    for await (const events of topics.read(topic, reading, { includeExpired: true }).batches()) {
      for (const { key, labels, headers, changedAtMs, id, from } of events) {
        const isMeant = !isPrivate || (from.id === self && labels?.changedAtMs !== undefined);
        if (key !== undefined && isMeant)
          this.take(key, { body: labels?.body, headers, expiresAtMs: labels?.expiresAtMs, changedAtMs, id });
      }
      after = events.at(-1)!.position;
    }
    return after;
  }

  async #follow(from: string | undefined): Promise<void> {
    let after = from;
    while (!this.#end.signal.aborted) {
      try {
        after = await this.#read({ live: true, ...(after !== undefined && { after }) });
      } catch (error) {
        if (this.#end.signal.aborted) return;
        this.#options.onError(error);
      }
      if (!this.#end.signal.aborted) await new Promise((resolve) => setTimeout(resolve, AGAIN_MS).unref());
    }
  }

  get(key: string): Value | undefined {
    const value = this.#values.get(key);
    return value === undefined || isGone(value) ? undefined : value;
  }

  *entries(): Generator<readonly [key: string, value: Value & { readonly body: Uint8Array }]> {
    for (const [key, value] of this.#values)
      if (!isGone(value)) yield [key, value as Value & { readonly body: Uint8Array }];
  }

  /** Also a deletion, and one that has expired. */
  lastOf(key: string): Value | undefined {
    return this.#values.get(key);
  }

  keys(): IterableIterator<string> {
    return this.#values.keys();
  }

  /** Of the latest change. */
  get latestMs(): number {
    return this.#latestMs;
  }

  /** A change of this key with this time wins against all that this node knows. Times of other keys do not count: some clock may be years ahead. */
  nextMs(key: string): number {
    this.#ownMs = Math.max(Date.now(), this.#ownMs + 1);
    return Math.min(MAX_TIME_MS, Math.max(this.#ownMs, (this.lastOf(key)?.changedAtMs ?? 0) + 1));
  }

  /** Calls `done` when the change is on the disk and here, or with the reason why not. */
  set(key: string, change: Change, done: (error?: unknown) => void): void {
    const { body, headers = {}, expiresAtMs, changedAtMs = this.nextMs(key) } = change;
    const value = { body, headers, expiresAtMs, changedAtMs, id: `${this.#options.self}/` };
    if (body !== undefined && !this.#hasRoomFor(key, value, this.#options.ownerOf?.(value))) {
      done(new MeshError("MESH_E_OVERLOADED", `${this.#options.topic} has ${this.#values.size} values`));
      return;
    }
    const event = encodeEvent({ key, body, headers, expiresAtMs, changedAtMs });
    this.#options.topics.addTo(this.#key, event, NOT_COPIED, (error, incarnation, n) => {
      if (error === undefined) this.take(key, { ...value, id: `${this.#options.self}/${incarnation}/${n}` });
      done(error);
    });
  }

  /** Of what deleted keys take, only as much stays as there is room for: changes that are older than a deletion rarely come late. */
  #hasRoomFor(key: string, value: Value, owner?: string): boolean {
    const { maxKeys = MAX_KEYS } = this.#options;
    const known = this.#values.get(key);
    const more = bytesOf(key, value) - (known === undefined ? 0 : bytesOf(key, known));
    const fits = () => {
      const own = (owner !== undefined && this.#owners.get(owner)) || { keys: 0, bytes: 0 };
      const hasKey = known !== undefined || this.#values.size + own.keys < maxKeys;
      return hasKey && (more <= 0 || this.#bytes + own.bytes + more <= MAX_BYTES);
    };
    if (fits()) return true;
    for (const [name, other] of this.#values) if (isGone(other) && name !== key) this.#put(name, undefined);
    return fits();
  }

  #put(key: string, value: Value | undefined): void {
    const known = this.#values.get(key);
    if (known !== undefined) this.#count(known, -1, -bytesOf(key, known));
    if (value !== undefined) this.#count(value, 1, bytesOf(key, value));
    if (value === undefined) this.#values.delete(key);
    else this.#values.set(key, value);
  }

  #count(value: Value, keys: number, bytes: number): void {
    this.#bytes += bytes;
    const owner = this.#options.ownerOf?.(value);
    if (owner === undefined) return;
    const own = this.#owners.get(owner) ?? { keys: 0, bytes: 0 };
    if (own.keys + keys === 0) this.#owners.delete(owner);
    else this.#owners.set(owner, { keys: own.keys + keys, bytes: own.bytes + bytes });
  }

  /** Returns the newest value, which can be another one. Undefined if there is no room for it. */
  take(key: string, value: Value): Value | undefined {
    // Nothing could win against it.
    if (value.changedAtMs > MAX_TIME_MS) return this.lastOf(key);
    this.#latestMs = Math.max(this.#latestMs, value.changedAtMs);
    const known = this.#values.get(key);
    if (known !== undefined && !isLaterChange(value, known)) return known;
    if (!this.#hasRoomFor(key, value)) return undefined;
    this.#put(key, value);
    return value;
  }

  async close(): Promise<void> {
    this.#end.abort(new MeshError("MESH_E_CLOSED", "the node is closing"));
    await this.#following;
  }
}

const isGone = (value: Value): boolean => value.body === undefined || isExpired(value);

const bytesOf = (key: string, { body, headers }: Value): number =>
  ENTRY_BYTES +
  2 * key.length +
  (body?.length ?? 0) +
  Object.values(headers).reduce((sum, text) => sum + text.length, 0);
