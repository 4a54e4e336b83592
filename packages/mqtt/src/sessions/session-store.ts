/**
 * What a node remembers of clients that may come back, as values of the topic `<topic>.sessions`.
 *
 * Owner: the broker, which ends it with `close`. Bounds: `MAX_OF_USER` sessions for each user, `MAX_SAVING` changes that are not on the disk, and those of
 * `StoredValues`.
 */
import { type Position, positionToText } from "@meshwork/log";
import { type MeshError, setNewest } from "@meshwork/protocol";
import { StoredValues, type StoredValuesOptions } from "../topics/stored-values.js";
import { userOf } from "./client-id.js";
import type { Session } from "./session.js";
import {
  CHECKPOINT,
  type Checkpoint,
  reachedIn,
  readRecord,
  readSession,
  recordName,
  type SessionRecord,
  writeRecord,
} from "./session-record.js";

const MAX_OF_USER = 1_000;
const MAX_SAVING = 10_000;
const BEGUN = "begun";
/** Clocks differ. */
const CLOCKS_MS = 10_000;

/** What a client has become, until it is stored. */
interface Saving {
  /** Undefined: forgotten. */
  readonly record: SessionRecord | undefined;
  readonly expiresAtMs: number | undefined;
  /** The disk was full, for example. What it has is older, so it must not count. */
  hasFailed: boolean;
}

export class SessionStore {
  readonly #options: StoredValuesOptions;
  readonly #values: StoredValues;
  readonly #saving = new Map<string, Saving>();
  #begunMs = 0;
  /** By the monotonic clock. */
  readonly #startedAtMs = performance.now();

  constructor(options: StoredValuesOptions) {
    this.#options = options;
    this.#values = new StoredValues({ ...options, filter: `${options.self}/#`, isPrivate: true });
  }

  /** `hasEvents`: this disk had messages before any could come from other nodes. */
  async start(hasEvents: boolean): Promise<void> {
    await this.#values.start();
    const known = readRecord<{ readonly version: 1; readonly begunMs: number }>(
      this.#values.get(this.#keyOf(BEGUN))?.body,
    );
    // After a lost disk, other nodes give the note back, and all messages of before.
    let isOfThisDisk = this.#values.wasOnDisk;
    // The listener is called at once if that has happened, and is not needed afterwards.
    const stopListening = this.#options.topic.onOwnEventsRestored(() => {
      isOfThisDisk = false;
    });
    stopListening();
    if (hasEvents || (known !== undefined && isOfThisDisk)) this.#begunMs = known?.begunMs ?? 0;
    else this.#begin(Date.now() - CLOCKS_MS);
  }

  #begin(begunMs: number): void {
    this.#begunMs = begunMs;
    this.#values.set(this.#keyOf(BEGUN), { body: Buffer.from(JSON.stringify({ version: 1, begunMs })) }, this.#warn);
  }

  /** Whether a message was sent before the hub began with its disk. */
  isHistory(sentAtMs: number): boolean {
    if (sentAtMs >= this.#begunMs) return false;
    // The clock may have been ahead then. It has certainly begun before this process did.
    const latestMs = Date.now() - (performance.now() - this.#startedAtMs) - CLOCKS_MS;
    if (latestMs < this.#begunMs) this.#begin(latestMs);
    return sentAtMs < this.#begunMs;
  }

  /** Never earlier than what was noted before: without a battery, a clock can begin in 1970, and sessions must not end when it is set. */
  get nowMs(): number {
    return Math.max(Date.now(), this.#values.latestMs);
  }

  get size(): number {
    return this.#values.size;
  }

  /** Without the notes of the hub itself. */
  #ofClients() {
    const notes = [CHECKPOINT, BEGUN].map((name) => this.#keyOf(name));
    return [...this.#values.entries()].filter(([key]) => !notes.includes(key));
  }

  /** Those of clients that were connected when the node has crashed, or whose will waits. */
  unfinished(): readonly SessionRecord[] {
    const checkpoint = this.#values.get(this.#keyOf(CHECKPOINT));
    return this.#ofClients().flatMap(([, { body, changedAtMs }]) => {
      const record = readSession(body);
      if (record === undefined || (record.endedAtMs !== undefined && record.will === undefined)) return [];
      return [{ ...record, position: positionToText(reachedIn(record, changedAtMs, checkpoint)) }];
    });
  }

  /** Records of all clients but these. The last one to leave comes first. */
  away(connected: readonly string[]): readonly Uint8Array[] {
    const others = new Set(connected.map((clientId) => this.#keyOfClient(clientId)));
    const away = this.#ofClients().filter(([key]) => !others.has(key));
    return away.sort(([, one], [, other]) => other.changedAtMs - one.changedAtMs).map(([, { body }]) => body);
  }

  get(clientId: string): SessionRecord | undefined {
    const key = this.#keyOfClient(clientId);
    const saving = this.#saving.get(key);
    return saving === undefined ? readSession(this.#values.get(key)?.body) : saving.record;
  }

  /** Whether another lasting session of this client's user may begin. */
  hasRoomFor(clientId: string): boolean {
    if (this.get(clientId) !== undefined || this.#values.size < MAX_OF_USER) return true;
    const beginning = this.#keyOfClient(clientId).slice(0, -recordName("").length);
    let count = 0;
    for (const key of this.#values.keys())
      if (key.startsWith(beginning) && this.#values.get(key) !== undefined) count++;
    return count < MAX_OF_USER;
  }

  /** `done`: it is on the disk. */
  save(record: SessionRecord, done?: (error?: unknown) => void): void {
    const { endedAtMs, expirySeconds } = record;
    const expiresAtMs = endedAtMs === undefined ? undefined : endedAtMs + expirySeconds * 1_000;
    this.#store(record.clientId, { record, expiresAtMs, hasFailed: false }, done);
  }

  forget(clientId: string): void {
    if (this.get(clientId) !== undefined)
      this.#store(clientId, { record: undefined, expiresAtMs: undefined, hasFailed: false });
  }

  #store(clientId: string, saving: Saving, done: (error?: unknown) => void = this.#warn): void {
    const key = this.#keyOfClient(clientId);
    setNewest(this.#saving, key, saving, MAX_SAVING);
    this.#write(key, saving, done);
  }

  #write(key: string, saving: Saving, done: (error?: unknown) => void): void {
    const { record, expiresAtMs } = saving;
    saving.hasFailed = false;
    this.#values.set(key, { body: record && writeRecord(record), expiresAtMs }, (error) => {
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
    this.#values.set(this.#keyOf(CHECKPOINT), { body: writeRecord(note) }, this.#warn);
  }

  #keyOfClient(clientId: string): string {
    return this.#keyOf(`${userOf(clientId)}/${recordName(clientId)}`);
  }

  #keyOf(name: string): string {
    return `${this.#options.self}/${name}`;
  }

  readonly #warn = (error?: unknown): void => {
    if (error !== undefined && (error as MeshError).code !== "MESH_E_CLOSED") this.#options.onError(error);
  };

  close(): Promise<void> {
    return this.#values.close();
  }
}
