/**
 * Stores the sessions of a hub's clients as values of the topic `<topic>.sessions`.
 *
 * `Broker` owns the store and calls `close`. The pools `mqttSessions` and `mqttSessionBytes` limit the number and the
 * size of the sessions.
 */

import { clientUser, type MeshError, type Share, type Shares, type User } from "@meshwork/base";
import { isExpired, isPlausible } from "@meshwork/events";
import { type Position, positionToText } from "@meshwork/log";
import type { HubProblems } from "../hub-problems.js";
import { LimitError, noRoom } from "../limits.js";
import { Reason, type Will } from "../packets/packet.js";
import { StoredValues, type StoredValuesOptions, type Value } from "../topics/stored-values.js";
import { userOf } from "./client-id.js";
import type { Session } from "./session.js";
import { SessionEnds } from "./session-ends.js";
import { SessionIndex } from "./session-index.js";
import { type Parts, partNamesOf, readPages, readWill, WILL_NAMES, writeWill } from "./session-parts.js";
import type { LastWill } from "./session-record.js";
import {
  CHECKPOINT,
  type Checkpoint,
  reachedIn,
  readRecord,
  readSession,
  recordName,
  type SessionRecord,
  type StoredSubscription,
  toStored,
  writeRecord,
} from "./session-record.js";

/** The record of a new session has about this size. */
const RECORD_BYTES = 1_024;

/**
 * The number of segments in a session's key, `<node>/<user>/<hash of the client id>`. The keys of a session's
 * separately stored parts (`session-parts.ts`) have one more segment.
 */
const RECORD_LEVELS = 3;

/**
 * Returns the MQTT user that a key of the session store belongs to. Returns undefined for the keys under which the hub
 * stores its own data.
 */
function ownerOf(key: string): User | undefined {
  const levels = key.split("/");
  return levels.length >= RECORD_LEVELS ? clientUser(levels[1]!) : undefined;
}

const isOfWill = (key: string): boolean => WILL_NAMES.includes(key.slice(key.lastIndexOf("/") + 1));

/** A session's record, or one of its parts, that is not on the disk yet. */
interface Saving {
  /** The bytes to store, or undefined to delete the key. */
  readonly body: Uint8Array | undefined;
  readonly expiresAtMs: number | undefined;
  /**
   * Whether the write has failed, for example on a full disk. Reads from the store then still return this entry's
   * `body`, and not the older value on the disk.
   */
  hasFailed: boolean;
}

interface SessionStoreOptions extends Omit<StoredValuesOptions, "hasExpired"> {
  readonly problems: HubProblems;
  /** Returns the present time, to be compared with a deadline that was set at `setAtMs`. */
  readonly timeFor: (setAtMs: number) => number;
  /** Returns the time that the node has counted itself, which does not go back with the machine's clock. */
  readonly trustedMs: () => number | undefined;
}

export class SessionStore {
  /**
   * Whether the sessions' records were found on this node's own disk at startup. It is false on a new disk, and if the
   * records were copied back from other nodes.
   */
  isOfThisDisk = false;
  readonly #options: SessionStoreOptions;
  readonly #values: StoredValues;
  readonly #saving = new Map<string, Saving>();
  readonly #shares: Shares;
  readonly #index: SessionIndex;
  readonly #ends: SessionEnds;
  readonly #recordKeys = new Set<string>();
  readonly #partKeys = new Set<string>();

  constructor(options: SessionStoreOptions, shares: Shares) {
    const onKey = (key: string, isPresent: boolean) => {
      const levels = key.split("/").length;
      const keys = levels === RECORD_LEVELS ? this.#recordKeys : levels > RECORD_LEVELS ? this.#partKeys : undefined;
      if (isPresent) keys?.add(key);
      else keys?.delete(key);
      if (levels === RECORD_LEVELS && !this.#saving.has(key)) this.#indexStored(key);
    };
    this.#options = options;
    this.#shares = shares;
    this.#ends = new SessionEnds(options.clock);
    this.#index = new SessionIndex(shares);
    const owners = { of: ownerOf, bytes: shares.pool("mqttSessionBytes") };
    this.#values = new StoredValues({
      ...options,
      hasExpired: (key, value) => this.#hasExpired(key, value),
      filter: `${options.self}/#`,
      isPrivate: true,
      owners,
      onKey,
    });
  }

  /**
   * Adds a session's record to the index of sessions. This method is for records that were read from the sessions'
   * topic rather than passed to `save`. Such records arrive at startup, and when another node sends them back after
   * this node has lost its disk.
   */
  #indexStored(key: string): void {
    const record = readSession(this.#bodyOf(key));
    if (!this.#recordKeys.has(key)) this.#ends.delete(key);
    if (record === undefined) this.#index.delete(key);
    else this.#index.set(key, record);
  }

  async start(): Promise<void> {
    await this.#values.start();
    this.isOfThisDisk = this.#values.wasOnDisk;
    // Find out whether this node's events were copied back from other nodes. If they were, the listener is called
    // synchronously, so it can be removed right away.
    const stopListening = this.#options.topic.onOwnEventsRestored(() => {
      this.isOfThisDisk = false;
    });
    stopListening();
  }

  /** Returns a stored value that belongs to the hub and not to a session, such as the time of the hub's first start. */
  readNote<Note extends { readonly version: 1 }>(name: string): Note | undefined {
    return readRecord<Note>(this.#bodyOf(this.#keyOf(name)));
  }

  writeNote(name: string, note: { readonly version: 1 }): void {
    this.#store(this.#keyOf(name), Buffer.from(JSON.stringify(note)), undefined);
  }

  /**
   * The current time, but never earlier than the node's trusted time. A clock without a battery can start in 1970, and
   * the newest record then gives the time. Otherwise that record does not count, because it may be dated in the future.
   */
  get nowMs(): number {
    const nowMs = Math.max(this.#options.clock.wallMs(), this.#options.trustedMs() ?? 0);
    return isPlausible(nowMs) ? nowMs : Math.max(nowMs, this.#values.latestMs);
  }

  /** Call this regularly. After a step of the clock, it corrects the stored ends of sessions for the next process. */
  followClock(): void {
    const { nowMs } = this;
    if (!isPlausible(this.#options.clock.wallMs()) || !this.#ends.hasStepped(nowMs)) return;
    for (const record of this.records()) {
      const endedAtMs = this.#ends.corrected(this.#keyOfClient(record.clientId), record.endedAtMs ?? nowMs, nowMs);
      if (endedAtMs !== undefined) this.save({ ...record, endedAtMs });
    }
  }

  #hasExpired(key: string, value: Value): boolean {
    const leftMs = this.#ends.leftMs(key);
    if (leftMs !== undefined) return leftMs <= 0;
    const { clock, timeFor } = this.#options;
    return (
      isExpired(value, clock) && value.expiresAtMs! <= timeFor(readSession(value.body)?.endedAtMs ?? value.changedAtMs)
    );
  }

  get size(): number {
    return this.#values.size;
  }

  /** Counts the stored sessions. */
  get count(): number {
    let count = 0;
    for (const key of this.#recordKeys) if (this.#values.get(key) !== undefined) count++;
    return count;
  }

  #ofClients() {
    return [...this.#recordKeys].flatMap((key) => {
      const value = this.#values.get(key);
      return value === undefined ? [] : [[key, { ...value, body: value.body! }] as const];
    });
  }

  /** Returns the records of all sessions, including records that are still being written. */
  records(): SessionRecord[] {
    const keys = new Set([...this.#recordKeys, ...this.#saving.keys()]);
    return [...keys].flatMap((key) => readSession(this.#bodyOf(key)) ?? []);
  }

  /** Whether any session has this shared subscription. */
  hasSubscription(filter: string): boolean {
    return [...this.#index.keysSharing(filter)].some((key) => this.#bodyOf(key) !== undefined);
  }

  /** Returns the earliest time at which a stored session has made this shared subscription. */
  subscribedAtMs(filter: string): number | undefined {
    let earliest: number | undefined;
    for (const key of this.#index.keysSharing(filter)) {
      const atMs = readSession(this.#bodyOf(key))?.subscriptions.find((each) => each.filter === filter)?.sinceMs;
      if (atMs !== undefined) earliest = Math.min(earliest ?? atMs, atMs);
    }
    return earliest;
  }

  /** Whether the session has not expired. An expired session stays stored until its will has been sent. */
  isResumable({ clientId, expirySeconds, endedAtMs = this.nowMs }: SessionRecord): boolean {
    const agoMs = this.#ends.agoMs(this.#keyOfClient(clientId)) ?? this.#options.timeFor(endedAtMs) - endedAtMs;
    return expirySeconds > 0 && expirySeconds * 1_000 > agoMs;
  }

  /**
   * Returns the session records of clients that were connected when the node crashed, and of disconnected clients whose
   * will message has not been published yet.
   */
  unfinished(): readonly SessionRecord[] {
    const checkpoint = this.#values.get(this.#keyOf(CHECKPOINT));
    return this.#ofClients().flatMap(([, { body, changedAtMs }]) => {
      const record = readSession(body);
      if (record === undefined || (record.endedAtMs !== undefined && record.will === undefined)) return [];
      const position = positionToText(reachedIn(record, changedAtMs, checkpoint));
      return [{ heardAtMs: changedAtMs, ...record, position }];
    });
  }

  /**
   * Returns the session records of the clients that are not connected. The client that disconnected most recently comes
   * first.
   */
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

  /**
   * Returns a session's subscriptions, which are stored in chunks called pages. The result has one array for each page.
   * Returns undefined if a page is lost.
   */
  pagesOf(record: SessionRecord): (readonly StoredSubscription[])[] | undefined {
    return readPages(record, (name) => this.partOf(record.clientId, name));
  }

  #bodyOf(key: string): Uint8Array | undefined {
    return (this.#saving.get(key) ?? this.#values.get(key))?.body;
  }

  /** Throws a PacketError if the user of `share` has no room for the record of a session that is about to begin. */
  checkRoom(share: Share, clientId: string, isLasting: boolean, will: Will | undefined): void {
    if (!isLasting && will === undefined) return;
    const key = this.#keyOfClient(clientId);
    const willBytes = will === undefined ? 0 : Buffer.byteLength(JSON.stringify(toStored(will)));
    const known = this.#bodyOf(key)?.length;
    const bytes = known === undefined ? RECORD_BYTES + willBytes : willBytes - known;
    const lacksSlot = () => isLasting && !this.#index.isLasting(key) && !share.hasRoom("mqttSessions");
    const lacksBytes = () => bytes > 0 && !share.hasRoom("mqttSessionBytes", bytes);
    if (!lacksSlot() && !lacksBytes()) return;
    // Expired sessions count against the user's limits until they are removed, so remove them before refusing the new
    // session.
    this.#values.sweep();
    if (lacksBytes()) throw noRoom(share, "mqttSessionBytes", bytes);
    if (lacksSlot())
      throw new LimitError(Reason.quotaExceeded, "its user has too many persistent sessions", "sessions");
  }

  /**
   * Stores a session's record, and calls `done` when the record is on disk. `parts` holds changed data that is stored
   * outside the record, such as further subscriptions. The parts are written first.
   */
  save(record: SessionRecord, done?: (error?: unknown) => void, parts: Parts = new Map()): void {
    const { clientId, endedAtMs, expirySeconds, will } = record;
    const key = this.#keyOfClient(clientId);
    const expiresAtMs = endedAtMs === undefined || will !== undefined ? undefined : endedAtMs + expirySeconds * 1_000;
    if (endedAtMs === undefined) this.#ends.delete(key);
    else if (endedAtMs !== this.get(clientId)?.endedAtMs)
      this.#ends.set(key, Math.max(0, this.nowMs - endedAtMs), expirySeconds * 1_000);
    for (const [name, body] of parts) this.#store(`${key}/${name}`, body, undefined);
    this.#index.set(key, record);
    this.#store(key, writeRecord(record), expiresAtMs, done);
  }

  forget(clientId: string): void {
    const record = this.get(clientId);
    if (record === undefined) return;
    const key = this.#keyOfClient(clientId);
    this.#ends.delete(key);
    this.#index.delete(key);
    this.#store(key, undefined, undefined);
    for (const name of partNamesOf(record)) this.#store(`${key}/${name}`, undefined, undefined);
  }

  /** Stores a will outside its session's record. Returns a function that deletes the will again. */
  keepWill(last: LastWill): () => void {
    const owner = this.#keyOfClient(last.clientId);
    const key = WILL_NAMES.map((name) => `${owner}/${name}`).find((each) => this.#bodyOf(each) === undefined);
    if (key === undefined) return () => {};
    this.#store(key, writeWill(last), undefined);
    return () => this.#store(key, undefined, undefined);
  }

  /** Returns the wills that `keepWill` has stored, the oldest first. */
  keptWills(): { readonly last: LastWill; readonly remove: () => void }[] {
    const kept = [...this.#partKeys].filter(isOfWill).flatMap((key) => {
      const last = readWill(this.#bodyOf(key));
      return last === undefined ? [] : { last, remove: () => this.#store(key, undefined, undefined) };
    });
    return kept.sort((one, other) => one.last.heardAtMs - other.last.heardAtMs);
  }

  /** Deletes the separately stored parts (`session-parts.ts`) that no session refers to any more. */
  removeOrphans(): void {
    const owners = new Set([...this.#partKeys].map((key) => key.slice(0, key.lastIndexOf("/"))));
    const named = new Set<string>();
    for (const owner of owners) {
      const record = readSession(this.#bodyOf(owner));
      for (const name of record === undefined ? [] : partNamesOf(record)) named.add(`${owner}/${name}`);
    }
    for (const key of [...this.#partKeys])
      if (!named.has(key) && !isOfWill(key)) this.#store(key, undefined, undefined);
  }

  #store(key: string, body: Saving["body"], expiresAtMs: Saving["expiresAtMs"], done = this.warn): void {
    const saving = { body, expiresAtMs, hasFailed: false };
    this.#setSaving(key, saving);
    this.#write(key, saving, done);
  }

  /**
   * Tracks the pending write of a key, or forgets it if `saving` is undefined. The pending bytes are charged to the
   * session's MQTT user, so that the user cannot exceed its share by saving many sessions at once.
   */
  #setSaving(key: string, saving: Saving | undefined): void {
    const owner = ownerOf(key);
    // Count the body twice, because it is copied into the event that is appended to the topic.
    const bytes = 2 * ((saving?.body?.length ?? 0) - (this.#saving.get(key)?.body?.length ?? 0));
    if (owner !== undefined) this.#shares.pool("mqttSessionBytes").add(owner, bytes);
    if (saving === undefined) this.#saving.delete(key);
    else this.#saving.set(key, saving);
  }

  #write(key: string, saving: Saving, done: (error?: unknown) => void): void {
    const { body, expiresAtMs } = saving;
    saving.hasFailed = false;
    this.#values.set(key, { body, expiresAtMs }, (error) => {
      if (error !== undefined) saving.hasFailed = true;
      else if (this.#saving.get(key) === saving) this.#setSaving(key, undefined);
      if (error === undefined) this.warn();
      done(error);
    });
  }

  /** Retries the writes that have failed, for example on a full disk. */
  retry(): void {
    for (const [key, saving] of this.#saving) if (saving.hasFailed) this.#write(key, saving, this.warn);
  }

  flush(): Promise<void> {
    this.retry();
    return this.#values.written();
  }

  /** Counts each session once, even if several of its parts are not on the disk. */
  unstored() {
    const keys = [...this.#saving.keys()].filter((key) => ownerOf(key) !== undefined);
    const sessions = new Set(keys.map((key) => key.split("/", RECORD_LEVELS).join("/")));
    return [[sessions.size, "session", "sessions"]] as const;
  }

  /**
   * Stores a checkpoint: one position for all sessions that have received all their messages. `busy` lists the sessions
   * that still have messages to receive. The checkpoint does not apply to the busy sessions, so the caller stores each
   * of them individually.
   */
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

  /** Takes the outcome of a write. A failure raises a problem, and a success ends it. */
  readonly warn = (error?: unknown): void => {
    const { problems } = this.#options;
    if (error === undefined) problems.clear("mqtt-cannot-store", "sessions");
    else if ((error as MeshError).code !== "MESH_E_CLOSED") problems.raise("mqtt-cannot-store", "sessions", error);
  };

  close(): Promise<void> {
    return this.#values.close();
  }
}
