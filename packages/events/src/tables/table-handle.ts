/** The object that a program gets from `table`. All handles of a topic share one OpenTable. */
import { MeshError } from "@meshwork/protocol";
import type { TableSetOptions, TopicTable } from "../api/types.js";
import { describe, toBody } from "../values/user-values.js";
import { copyJson } from "./copy-json.js";
import type { OpenTable } from "./open-table.js";
import type { TableView } from "./table-view.js";

export class TableHandle<T> implements TopicTable<T> {
  readonly #view: TableView;
  readonly #table: OpenTable;
  readonly #release: () => Promise<void>;
  readonly #removeListeners: (() => void)[] = [];
  #closing: Promise<void> | undefined;

  constructor(table: OpenTable, release: () => Promise<void>) {
    this.#view = table.view;
    this.#table = table;
    this.#release = release;
  }

  static storedEntries(table: TopicTable): [key: string, value: unknown][] {
    return #view in table ? Array.from(table.#view.values, ([key, { value }]) => [key, value]) : [...table.entries()];
  }

  get size(): number {
    return this.#view.values.size;
  }

  get isCurrent(): boolean {
    return this.#closing === undefined && this.#table.isCurrent;
  }

  get hasMissedEvents(): boolean {
    return this.#table.hasMissedEvents;
  }

  get(key: string): T | undefined {
    return copyJson(this.#view.values.get(key)?.value as T | undefined);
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
    for (const { value } of this.#view.values.values()) yield copyJson(value as T);
  }

  *entries(): IterableIterator<[string, T]> {
    for (const [key, { value }] of this.#view.values) yield [key, copyJson(value as T)];
  }

  [Symbol.iterator](): IterableIterator<[string, T]> {
    return this.entries();
  }

  async set(key: string, value: T, options?: TableSetOptions): Promise<void> {
    this.#checkOpen();
    await this.#table.set(key, bodyOf(value), options);
  }

  async delete(key: string, options?: TableSetOptions): Promise<void> {
    this.#checkOpen();
    await this.#table.set(key, undefined, options);
  }

  onChange(listener: (key: string, value: T | undefined) => void): () => void {
    this.#checkOpen();
    const remove = this.#view.listen((key, value) => listener(key, copyJson(value as T | undefined)));
    this.#removeListeners.push(remove);
    return remove;
  }

  #checkOpen(): void {
    if (this.#closing !== undefined) throw new MeshError("MESH_E_CLOSED", "the table is closed");
  }

  close(): Promise<void> {
    for (const remove of this.#removeListeners) remove();
    this.#closing ??= this.#release();
    return this.#closing;
  }
}

/** Lists a table without copying its values, for a caller that only serializes them and never changes them. */
export const storedEntries: typeof TableHandle.storedEntries = TableHandle.storedEntries;

/** A value is always stored as JSON, so that a string comes back as a string. */
function bodyOf(value: unknown): Uint8Array {
  const isJson = value !== undefined && !ArrayBuffer.isView(value) && !(value instanceof ArrayBuffer);
  const body = typeof value === "string" || value === null ? Buffer.from(JSON.stringify(value)) : toBody(value);
  if (isJson && typeof body !== "string") return body;
  const why = typeof body === "string" ? body : `${describe(value)}; a table holds JSON, and delete(key) removes one`;
  throw new MeshError("MESH_E_BAD_ARGUMENT", `the value is ${why}`);
}
