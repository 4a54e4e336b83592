/**
 * Keeps a table open after a request, so that paging and searching do not load all its keys again.
 *
 * `ConsoleModel` creates and closes this cache. It holds at most `MAX_TABLES` tables, and closes a table `IDLE_MS`
 * after its last use.
 */
import type { MeshNode } from "@meshwork/node";
import type { Table, TopicRef } from "../ports/repairs.js";
import { keepersOf } from "./topic-keepers.js";

const MAX_TABLES = 2;
const IDLE_MS = 30_000;
/**
 * The timeout for opening a table. It is shorter than the time for which a client of the console's API waits for an
 * answer.
 */
const OPEN_MS = 5_000;

export class OpenTables {
  readonly #node: MeshNode;
  /**
   * For each table, the handle that the last request opened. While one handle is open, the table's keys stay in memory
   * and new handles reuse them.
   */
  readonly #kept = new Map<string, { readonly table: Table; readonly timer: NodeJS.Timeout }>();
  #isClosed = false;

  constructor(node: MeshNode) {
    this.#node = node;
  }

  get size(): number {
    return this.#kept.size;
  }

  /** Opens the topic's table and runs `work` on it. Throws MESH_E_NO_CANDIDATE if no live node keeps the topic. */
  async use<T>({ mesh, topic }: TopicRef, work: (table: Table) => T | Promise<T>): Promise<T> {
    const key = `${mesh}/${topic}`;
    keepersOf(this.#node, mesh, topic);
    const table = await this.#node.table(topic, { mesh, timeoutMs: OPEN_MS });
    try {
      return await work(table);
    } finally {
      this.#release(key);
      this.#kept.set(key, { table, timer: setTimeout(() => this.#release(key), IDLE_MS).unref() });
      if (this.#isClosed) this.close();
      if (this.#kept.size > MAX_TABLES) this.#release(this.#kept.keys().next().value!);
    }
  }

  #release(key: string): void {
    const kept = this.#kept.get(key);
    if (kept === undefined) return;
    this.#kept.delete(key);
    clearTimeout(kept.timer);
    // Closing saves the table to a file. A failure can be ignored, because the table then loads its keys from a keeper
    // when it is next opened.
    kept.table.close().catch(() => {});
  }

  close(): void {
    this.#isClosed = true;
    for (const key of [...this.#kept.keys()]) this.#release(key);
  }
}
