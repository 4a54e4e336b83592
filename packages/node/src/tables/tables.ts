/**
 * Tables of topics, for programs (docs/how-to/tables.md). All that a program opens of one topic share a view, which follows the topic while one of them is
 * open.
 *
 * Owner: NodeRuntime, which ends it with `close`.
 */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { EventName } from "@meshwork/log";
import { encodeEvent, isReservedKey, MeshError } from "@meshwork/protocol";
import type { ReadTopicOptions, TableOptions, TableSetOptions, TopicTable } from "../api/kept-topic-types.js";
import { checkedAppend, checkedLabels, checkKey } from "../kept-topics/arguments.js";
import type { KeptTopics } from "../kept-topics/kept-topics.js";
import type { ReadEvent } from "../kept-topics/topic-events.js";
import { warnOfUnknown } from "../values/unknown-names.js";
import { describe, toBody } from "../values/user-values.js";
import type { Change } from "./table-file.js";
import { type TableLimits, TableView } from "./table-view.js";

const DEFAULTS: TableLimits = { maxKeys: 100_000, maxBytes: 256 * 1024 * 1024 };
/** After a failure, the table goes on following its topic. */
const AGAIN_MS = 1_000;

export interface TablesOptions {
  readonly self: string;
  readonly dataDir: string;
  readonly topics: KeptTopics;
}

/** How far a view has read its topic. `isComplete`: it has had all values that the mesh had. */
interface Reached {
  readonly after: string;
  readonly isComplete: boolean;
}

interface Open {
  readonly view: TableView;
  readonly ready: Promise<unknown>;
  readonly stop: AbortController;
  following: Promise<void>;
  users: number;
}

export class Tables {
  readonly #options: TablesOptions;
  readonly #open = new Map<string, Open>();

  constructor(options: TablesOptions) {
    this.#options = options;
  }

  /** Open tables, and their keys. */
  sizes(): Record<string, number> {
    const views = [...this.#open.values()].map(({ view }) => view);
    return { topicTables: views.length, topicTableKeys: views.reduce((sum, { size }) => sum + size, 0) };
  }

  async open<T>(topic: string, options: TableOptions = {}): Promise<TopicTable<T>> {
    warnOfUnknown("table", Object.keys(options), ["mesh", "timeoutMs", "from", "maxKeys", "maxBytes"]);
    const key = this.#options.topics.writableKeyOf(topic, options.mesh);
    const open = this.#open.get(key) ?? this.#begin(key, topic, options);
    open.users++;
    try {
      await open.ready;
    } catch (error) {
      await this.#leave(key, open);
      throw error;
    }
    return new Table<T>(open.view, {
      change: (name, body, more) => this.#change(key, open.view, { name, body }, more),
      close: () => this.#leave(key, open),
    });
  }

  #begin(key: string, topic: string, options: TableOptions): Open {
    const { maxKeys = DEFAULTS.maxKeys, maxBytes = DEFAULTS.maxBytes } = options;
    for (const [name, limit] of Object.entries({ maxKeys, maxBytes }))
      if (!(limit >= 1)) throw new MeshError("MESH_E_BAD_OPTION", `${name} is ${describe(limit)}; it must be from 1`);
    const path = join(this.#options.dataDir, "tables", `${key}.table`);
    const view = new TableView(key, path, { maxKeys, maxBytes });
    const stop = new AbortController();
    const filled = this.#fill(view, topic, options, stop.signal);
    const open: Open = { view, ready: filled, stop, following: Promise.resolve(), users: 0 };
    const follow = (reached: Reached) => this.#follow(view, topic, reached, options.mesh, stop.signal);
    open.following = filled.then(follow, () => {});
    this.#open.set(key, open);
    return open;
  }

  /** Resolves with the position from which the view goes on, when it has all that this node can know without waiting for others. */
  async #fill(view: TableView, topic: string, options: TableOptions, signal: AbortSignal): Promise<Reached> {
    const { changes, position: after = "", wasComplete } = await view.file.read();
    for (const change of changes) view.apply(change, sizeOf(change));
    const { mesh, timeoutMs, from } = options;
    // What this node has changed itself, and a crash has kept from the file.
    const isComplete = wasComplete && after !== "";
    const own = await this.#take(view, topic, { after, isComplete }, { mesh, from: "disk", live: false, signal });
    if (isComplete || from === "disk") return own;
    try {
      const all = await this.#take(view, topic, own, { mesh, live: false, timeoutMs, signal });
      const reached = { ...all, isComplete: true };
      view.file.note(undefined, { position: reached.after, isComplete: true });
      return reached;
    } catch (error) {
      // The file was damaged. An old price is better than none.
      if (wasComplete && changes.length > 0 && !signal.aborted) return own;
      throw error;
    }
  }

  async #take(view: TableView, topic: string, reached: Reached, options: ReadTopicOptions): Promise<Reached> {
    let { after } = reached;
    for await (const event of this.#options.topics.read(
      topic,
      { ...options, after, looks: true },
      { includeExpired: true },
    )) {
      const { key } = event;
      if (key !== undefined && !isReservedKey(key)) this.#apply(view, changeOf(event, key), event.body.length);
      view.check();
      if (event.more) continue;
      after = event.position;
      view.file.note(undefined, { position: after, isComplete: reached.isComplete });
    }
    return { ...reached, after };
  }

  async #follow(view: TableView, topic: string, from: Reached, mesh: string | undefined, signal: AbortSignal) {
    for (let reached = from; !signal.aborted; ) {
      try {
        reached = await this.#take(view, topic, reached, { mesh, signal });
      } catch (error) {
        // This node may not read the topic any more.
        if ((error as MeshError).code === "MESH_E_NOT_ADMITTED") view.fail(error as MeshError);
        if (view.hasFailed) return;
        // `read` has warned of what its user can change.
        await sleep(AGAIN_MS, undefined, { signal }).catch(() => {});
      }
    }
  }

  #apply(view: TableView, change: Change, bytes: number): void {
    if (!view.apply(change, bytes)) return;
    view.file.note(change);
    view.tell(change);
  }

  async #change(
    key: string,
    view: TableView,
    { name, body }: { readonly name: string; readonly body: Uint8Array | undefined },
    options: TableSetOptions = {},
  ): Promise<void> {
    checkKey(name);
    warnOfUnknown("set", Object.keys(options), ["copies", "timeoutMs", "headers"]);
    const wanted = checkedAppend({ copies: options.copies, timeoutMs: options.timeoutMs });
    const labels = checkedLabels({ key: name, headers: options.headers });
    await view.change(name, async (changedAtMs) => {
      const event = encodeEvent({ ...labels, changedAtMs, body });
      const value = body && jsonOrText(body);
      const onStored = ({ incarnation, n }: EventName) => {
        const id = `${this.#options.self}/${incarnation}/${n}`;
        this.#apply(view, { key: name, changedAtMs, id, value }, body?.length ?? 0);
      };
      await this.#options.topics.store(key, event, wanted, { onStored });
    });
  }

  async #leave(key: string, open: Open): Promise<void> {
    if (--open.users > 0) return;
    if (this.#open.get(key) === open) this.#open.delete(key);
    open.stop.abort();
    await open.following;
    await open.view.file.close();
  }

  async close(): Promise<void> {
    await Promise.all([...this.#open].map(([key, open]) => this.#leave(key, Object.assign(open, { users: 1 }))));
  }
}

interface Hooks {
  readonly change: (key: string, body: Uint8Array | undefined, options?: TableSetOptions) => Promise<void>;
  readonly close: () => Promise<void>;
}

/** What one caller of `table` has. */
class Table<T> implements TopicTable<T> {
  readonly #view: TableView;
  readonly #hooks: Hooks;
  readonly #endings: (() => void)[] = [];
  #closing: Promise<void> | undefined;

  constructor(view: TableView, hooks: Hooks) {
    this.#view = view;
    this.#hooks = hooks;
  }

  get size(): number {
    return this.#view.values.size;
  }

  get(key: string): T | undefined {
    return this.#view.values.get(key)?.value as T | undefined;
  }

  has(key: string): boolean {
    return this.#view.values.has(key);
  }

  idOf(key: string): string | undefined {
    return this.#view.values.get(key)?.id;
  }

  keys(): IterableIterator<string> {
    return this.#view.values.keys();
  }

  *values(): IterableIterator<T> {
    for (const { value } of this.#view.values.values()) yield value as T;
  }

  *entries(): IterableIterator<[string, T]> {
    for (const [key, { value }] of this.#view.values) yield [key, value as T];
  }

  [Symbol.iterator](): IterableIterator<[string, T]> {
    return this.entries();
  }

  async set(key: string, value: T, options?: TableSetOptions): Promise<void> {
    this.#checkOpen();
    await this.#hooks.change(key, bodyOf(value), options);
  }

  async delete(key: string, options?: TableSetOptions): Promise<void> {
    this.#checkOpen();
    await this.#hooks.change(key, undefined, options);
  }

  onChange(listener: (key: string, value: T | undefined) => void): () => void {
    this.#checkOpen();
    const end = this.#view.listen(listener as (key: string, value: unknown) => void);
    this.#endings.push(end);
    return end;
  }

  #checkOpen(): void {
    if (this.#closing !== undefined) throw new MeshError("MESH_E_CLOSED", "the table is closed");
  }

  close(): Promise<void> {
    for (const end of this.#endings) end();
    this.#closing ??= this.#hooks.close();
    return this.#closing;
  }
}

/** Always JSON, so that a text comes back as a text. */
function bodyOf(value: unknown): Uint8Array {
  const isJson = value !== undefined && !ArrayBuffer.isView(value) && !(value instanceof ArrayBuffer);
  const body = typeof value === "string" || value === null ? Buffer.from(JSON.stringify(value)) : toBody(value);
  if (isJson && typeof body !== "string") return body;
  const why = typeof body === "string" ? body : `${describe(value)}; a table holds JSON, and delete(key) removes one`;
  throw new MeshError("MESH_E_BAD_ARGUMENT", `the value is ${why}`);
}

/** The JSON of a body, or its text if a program has appended something else. */
function jsonOrText(body: Uint8Array): unknown {
  const text = new TextDecoder().decode(body);
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

const changeOf = ({ body, labels, changedAtMs, id }: ReadEvent, key: string): Change => ({
  key,
  changedAtMs,
  id,
  value: labels?.body === undefined ? undefined : jsonOrText(body),
});

const sizeOf = ({ value }: Change): number => (value === undefined ? 0 : JSON.stringify(value).length);
