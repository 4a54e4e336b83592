/**
 * Opens tables for programs (docs/how-to/tables.md). A table follows its topic for as long as a handle is open.
 *
 * `Events` owns this class and ends it with `close`. There is one entry for each open table.
 */
import { MeshError, type Share } from "@meshwork/base";
import type { TableOptions, TopicTable } from "../api/types.js";
import { checkWritable } from "../topics/topic.js";
import type { Topics } from "../topics/topics.js";
import { reportUnknown } from "../values/arguments.js";
import { describe } from "../values/user-values.js";
import { OpenTable } from "./open-table.js";
import { TableHandle } from "./table-handle.js";
import type { TableLimits } from "./table-view.js";

const DEFAULTS: TableLimits = { maxKeys: 100_000, maxBytes: 256 * 1024 * 1024 };

interface Shared {
  readonly table: OpenTable;
  handles: number;
}

export class Tables {
  readonly #topics: Topics;
  readonly #open = new Map<string, Shared>();
  /**
   * The closed tables that are still writing their cache file. Reopening such a table waits, so that two instances
   * never write the same file.
   */
  readonly #closing = new Map<string, Promise<void>>();

  constructor(topics: Topics) {
    this.#topics = topics;
    topics.removals.addUser(() => this.#failDeleted());
  }

  /**
   * Puts each open table whose topic was deleted into an error state, and closes it. Resolves when these tables have
   * stopped writing their files.
   */
  async #failDeleted(): Promise<void> {
    const { removals } = this.#topics;
    for (const [key, shared] of [...this.#open]) {
      const refusal = removals.refusalOf(key);
      if (refusal === undefined) continue;
      shared.table.fail(refusal);
      void this.#close(key, shared);
    }
    await Promise.all([...this.#closing].map(([key, closing]) => removals.refusalOf(key) && closing));
  }

  sizes(): Record<string, number> {
    const keys = [...this.#open.values()].reduce((sum, { table }) => sum + table.view.size, 0);
    return { topicTables: this.#open.size, topicTableKeys: keys };
  }

  /** Returns a handle for a table. If the table is already open, it keeps the options of the call that opened it. */
  async open<T>(name: string, options: TableOptions = {}, share?: Share): Promise<TopicTable<T>> {
    const { host } = this.#topics;
    reportUnknown(host, "table", options, ["mesh", "timeoutMs", "from", "maxKeys", "maxBytes"]);
    const topic = this.#topics.get(name, options.mesh);
    checkWritable(topic);
    this.#topics.removals.check(topic.key);
    // If the table has failed because this node was not allowed to read it, open it again. The rules may have changed
    // since.
    const failed = this.#open.get(topic.key);
    if (failed?.table.view.error?.code === "MESH_E_NOT_ADMITTED") void this.#close(topic.key, failed);
    const known = this.#open.get(topic.key);
    const shared = known ?? {
      table: new OpenTable(
        this.#topics,
        topic,
        { ...checkedLimits(options), share },
        options,
        this.#closing.get(topic.key),
      ),
      handles: 0,
    };
    this.#open.set(topic.key, shared);
    shared.handles++;
    const release = async () => {
      if (--shared.handles === 0) await this.#close(topic.key, shared);
    };
    try {
      await shared.table.ready;
      // A table that was already open may still be outdated. The call that opened it may not have waited for the
      // keepers, or may have found no keeper.
      if (known !== undefined && !shared.table.isCurrent) await shared.table.waitForKeepers(options);
    } catch (error) {
      await release();
      throw error;
    }
    return new TableHandle<T>(shared.table, release);
  }

  #close(key: string, shared: Shared): Promise<void> {
    if (this.#open.get(key) !== shared) return Promise.resolve();
    this.#open.delete(key);
    const closing: Promise<void> = Promise.all([this.#closing.get(key), shared.table.close()]).then(() => {
      if (this.#closing.get(key) === closing) this.#closing.delete(key);
    });
    this.#closing.set(key, closing);
    return closing;
  }

  async close(): Promise<void> {
    for (const [key, shared] of [...this.#open]) void this.#close(key, shared);
    await Promise.all(this.#closing.values());
  }
}

function checkedLimits({ maxKeys = DEFAULTS.maxKeys, maxBytes = DEFAULTS.maxBytes }: TableOptions): TableLimits {
  for (const [name, limit] of Object.entries({ maxKeys, maxBytes }))
    if (!(limit >= 1)) throw new MeshError("MESH_E_BAD_OPTION", `${name} is ${describe(limit)}; it must be from 1`);
  return { maxKeys, maxBytes };
}
