/**
 * What a node remembers of clients that may come back, as values of the topic `<topic>.sessions`.
 *
 * Owner: the broker, which ends it with `close`. Bounds: the hub's limit of sessions for each user, `MAX_SAVING` changes that are not on the disk, and those of
 * `StoredValues`.
 */
import { type Position, positionToText } from "@meshwork/log";
import { type MeshError, setNewest } from "@meshwork/protocol";
import { StoredValues, type StoredValuesOptions } from "../topics/stored-values.js";
import { userOf } from "./client-id.js";
import type { Session } from "./session.js";
import { type Parts, partNamesOf, readPages } from "./session-parts.js";
import {
  CHECKPOINT,
  type Checkpoint,
  reachedIn,
  readRecord,
  readSession,
  recordName,
  type SessionRecord,
  type StoredSubscription,
  writeRecord,
} from "./session-record.js";

const MAX_SAVING = 100_000;

/** The keys of records are `<node>/<user>/<hash of the client id>`. The key of a part has one more level. */
const RECORD_LEVELS = 3;

/** A record or a part, until it is stored. */
interface Saving {
  /** Undefined if the key is deleted. */
  readonly body: Uint8Array | undefined;
  readonly expiresAtMs: number | undefined;
  /** The disk was full, for example. What it has is older, so it must not count. */
  hasFailed: boolean;
}

export class SessionStore {
  /** False on a new disk, and if other nodes have given the records back after a lost disk. */
  isOfThisDisk = false;
  readonly #options: StoredValuesOptions;
  readonly #values: StoredValues;
  readonly #saving = new Map<string, Saving>();
  readonly #maxOfUser: number;
  readonly #recordKeys = new Set<string>();
  readonly #partKeys = new Set<string>();

  constructor(options: StoredValuesOptions, maxOfUser: number) {
    const onKey = (key: string, isPresent: boolean) => {
      const levels = key.split("/").length;
      const keys = levels === RECORD_LEVELS ? this.#recordKeys : levels > RECORD_LEVELS ? this.#partKeys : undefined;
      if (isPresent) keys?.add(key);
      else keys?.delete(key);
    };
    this.#options = options;
    this.#maxOfUser = maxOfUser;
    this.#values = new StoredValues({ ...options, filter: `${options.self}/#`, isPrivate: true, onKey });
  }

  async start(): Promise<void> {
    await this.#values.start();
    this.isOfThisDisk = this.#values.wasOnDisk;
    // The listener is called at once if that has happened, and is not needed afterwards.
    const stopListening = this.#options.topic.onOwnEventsRestored(() => {
      this.isOfThisDisk = false;
    });
    stopListening();
  }

  /** Returns a record of the hub itself. */
  readNote<Note extends { readonly version: 1 }>(name: string): Note | undefined {
    return readRecord<Note>(this.#bodyOf(this.#keyOf(name)));
  }

  writeNote(name: string, note: { readonly version: 1 }): void {
    this.#store(this.#keyOf(name), Buffer.from(JSON.stringify(note)), undefined);
  }

  /** Never earlier than what was noted before: without a battery, a clock can begin in 1970, and sessions must not end when it is set. */
  get nowMs(): number {
    return Math.max(Date.now(), this.#values.latestMs);
  }

  get size(): number {
    return this.#values.size;
  }

  /** Counts the stored sessions. */
  get count(): number {
    return this.#ofClients().length;
  }

  #ofClients() {
    return [...this.#recordKeys].flatMap((key) => {
      const value = this.#values.get(key);
      return value === undefined ? [] : [[key, { ...value, body: value.body! }] as const];
    });
  }

  /** Returns all records, also those that are on their way to the disk. */
  records(): SessionRecord[] {
    const keys = new Set([...this.#recordKeys, ...this.#saving.keys()]);
    return [...keys].flatMap((key) => readSession(this.#bodyOf(key)) ?? []);
  }

  /** Whether any session has this shared subscription. */
  hasSubscription(filter: string): boolean {
    return this.records().some(({ subscriptions }) => subscriptions.some((each) => each.filter === filter));
  }

  /** A record can outlast its session, because its will has not been sent yet. */
  isResumable({ expirySeconds, endedAtMs = this.nowMs }: SessionRecord): boolean {
    return expirySeconds > 0 && endedAtMs + expirySeconds * 1_000 > Date.now();
  }

  /** Those of clients that were connected when the node has crashed, or whose will waits. */
  unfinished(): readonly SessionRecord[] {
    const checkpoint = this.#values.get(this.#keyOf(CHECKPOINT));
    return this.#ofClients().flatMap(([, { body, changedAtMs }]) => {
      const record = readSession(body);
      if (record === undefined || (record.endedAtMs !== undefined && record.will === undefined)) return [];
      const position = positionToText(reachedIn(record, changedAtMs, checkpoint));
      return [{ heardAtMs: changedAtMs, ...record, position }];
    });
  }

  /** Records of all clients but these. The last one to leave comes first. */
  away(connected: readonly string[]): readonly Uint8Array[] {
    const others = new Set(connected.map((clientId) => this.#keyOfClient(clientId)));
    const away = this.#ofClients().filter(([key]) => !others.has(key));
    return away.sort(([, one], [, other]) => other.changedAtMs - one.changedAtMs).map(([, { body }]) => body);
  }

  get(clientId: string): SessionRecord | undefined {
    return readSession(this.#bodyOf(this.#keyOfClient(clientId)));
  }

  partOf(clientId: string, name: string): Uint8Array | undefined {
    return this.#bodyOf(`${this.#keyOfClient(clientId)}/${name}`);
  }

  /** Returns the subscriptions of a session, page by page. Returns undefined if a page is lost. */
  pagesOf(record: SessionRecord): (readonly StoredSubscription[])[] | undefined {
    return readPages(record, (name) => this.partOf(record.clientId, name));
  }

  #bodyOf(key: string): Uint8Array | undefined {
    return (this.#saving.get(key) ?? this.#values.get(key))?.body;
  }

  /** Whether another lasting session of this client's user may begin. */
  hasRoomFor(clientId: string): boolean {
    if (this.#recordKeys.size + this.#saving.size < this.#maxOfUser || this.get(clientId)?.expirySeconds) return true;
    const beginning = this.#keyOfClient(clientId).slice(0, -recordName("").length);
    const isRecord = (key: string) => key.startsWith(beginning) && !key.includes("/", beginning.length);
    const keys = [...new Set([...this.#recordKeys, ...this.#saving.keys()])];
    const own = keys.filter(isRecord);
    // A session that does not last has a record too, if it has a will.
    const isLasting = (key: string) => (readSession(this.#bodyOf(key))?.expirySeconds ?? 0) > 0;
    return own.length < this.#maxOfUser || own.filter(isLasting).length < this.#maxOfUser;
  }

  /** Calls `done` when the record is on the disk. The parts that have changed are written before it. */
  save(record: SessionRecord, done?: (error?: unknown) => void, parts: Parts = new Map()): void {
    const { clientId, endedAtMs, expirySeconds, will } = record;
    const key = this.#keyOfClient(clientId);
    const expiresAtMs = endedAtMs === undefined || will !== undefined ? undefined : endedAtMs + expirySeconds * 1_000;
    for (const [name, body] of parts) this.#store(`${key}/${name}`, body, undefined);
    this.#store(key, writeRecord(record), expiresAtMs, done);
  }

  forget(clientId: string): void {
    if (this.get(clientId) !== undefined) this.#store(this.#keyOfClient(clientId), undefined, undefined);
  }

  /** Deletes the parts that no record names any more. */
  removeOrphans(): void {
    const owners = new Set([...this.#partKeys].map((key) => key.slice(0, key.lastIndexOf("/"))));
    const named = new Set<string>();
    for (const owner of owners) {
      const record = readSession(this.#bodyOf(owner));
      for (const name of record === undefined ? [] : partNamesOf(record)) named.add(`${owner}/${name}`);
    }
    for (const key of [...this.#partKeys]) if (!named.has(key)) this.#store(key, undefined, undefined);
  }

  #store(key: string, body: Saving["body"], expiresAtMs: Saving["expiresAtMs"], done = this.warn): void {
    const saving = { body, expiresAtMs, hasFailed: false };
    setNewest(this.#saving, key, saving, MAX_SAVING);
    this.#write(key, saving, done);
  }

  #write(key: string, saving: Saving, done: (error?: unknown) => void): void {
    const { body, expiresAtMs } = saving;
    saving.hasFailed = false;
    this.#values.set(key, { body, expiresAtMs }, (error) => {
      if (error !== undefined) saving.hasFailed = true;
      else if (this.#saving.get(key) === saving) this.#saving.delete(key);
      done(error);
    });
  }

  /** Tries again to store what the disk has refused. */
  retry(): void {
    for (const [key, saving] of this.#saving) if (saving.hasFailed) this.#write(key, saving, () => {});
  }

  /** Positions of clients that follow the feed are equal, so one note is enough for all of them. The busy ones are saved by themselves. */
  note(position: Position, busy: readonly Session[]): void {
    const note: Checkpoint = {
      version: 1,
      position: positionToText(position),
      busy: busy.map(({ clientId }) => recordName(clientId)),
    };
    this.#values.set(this.#keyOf(CHECKPOINT), { body: writeRecord(note) }, this.warn);
  }

  #keyOfClient(clientId: string): string {
    return this.#keyOf(`${userOf(clientId)}/${recordName(clientId)}`);
  }

  #keyOf(name: string): string {
    return `${this.#options.self}/${name}`;
  }

  readonly warn = (error?: unknown): void => {
    if (error !== undefined && (error as MeshError).code !== "MESH_E_CLOSED") this.#options.onError(error);
  };

  close(): Promise<void> {
    return this.#values.close();
  }
}
