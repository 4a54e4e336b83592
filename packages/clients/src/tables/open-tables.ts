/**
 * Caches the tables that HTTP clients have opened. A table is charged to the client that opened it. If a client reaches
 * its limit, its own least recently used table is closed, never another client's table.
 *
 * `HttpService` owns this cache and closes it. The pools `httpTables` and `stored` limit the number of tables and
 * their memory. A table is also closed after `IDLE_MS` without use.
 */

import { every, type MeshError, type Share, type User } from "@meshwork/base";
import type { Events } from "@meshwork/events";
import type { TopicTable } from "@meshwork/node";
import { ClientError } from "../errors.js";

const IDLE_MS = 600_000;
/** A table fails to open with one of these codes if the node has no copy of it, and no keeper answers. */
const WITHOUT_KEEPER = ["MESH_E_NO_CANDIDATE", "MESH_E_UNREACHABLE", "MESH_E_TIMEOUT"];

interface OpenTable {
  readonly key: string;
  readonly table: Promise<TopicTable>;
  readonly share: Share;
  isOpening: boolean;
  usedAtMs: number;
  /** Counts the requests that use the table now. */
  users: number;
}

export class OpenTables {
  readonly #events: Events;
  /** The open tables, from the least to the most recently used. */
  readonly #open = new Map<string, OpenTable>();
  readonly #stopTimer: () => void;

  constructor(events: Events) {
    this.#events = events;
    this.#stopTimer = every(events.clock, IDLE_MS / 10, () => this.#closeIdle());
  }

  get size(): number {
    return this.#open.size;
  }

  /**
   * Opens the table if necessary, and calls `work` with it. Throws MESH_E_OVERLOADED if the table does not fit into the
   * client's share. If the client's request ends while the table is opening, this call rejects, but the table goes on
   * opening.
   */
  async use(
    request: Share,
    topic: string,
    mesh: string | undefined,
    work: (table: TopicTable) => Promise<void>,
  ): Promise<void> {
    const { user } = request;
    const { key } = this.#events.topic(topic, mesh);
    const open = this.#open.get(key) ?? this.#begin(user, key, topic, mesh);
    this.#open.delete(key);
    this.#open.set(key, open);
    open.usedAtMs = this.#events.clock.nowMs();
    open.users++;
    const wasOpen = !open.isOpening;
    let table: TopicTable;
    try {
      table = await (open.isOpening ? request.unlessClosed(open.table) : open.table);
      // Reading `size` throws if the table has failed, for example because it has exceeded its limits.
      void table.size;
    } catch (error) {
      open.users--;
      if (open.isOpening) throw error;
      // Close the failed table, so that the next attempt opens it again. That attempt may succeed if a keeper has
      // become reachable or the table has shrunk.
      await this.#close(open);
      const { code, message } = error as MeshError;
      // The table has failed before this request, and the cause may have ended since. A rule may have freed the name of
      // a deleted topic, for example. So only a new attempt can answer the request.
      if (wasOpen) return this.use(request, topic, mesh, work);
      if (WITHOUT_KEEPER.includes(code)) throw new ClientError("MESH_E_NO_COPY", message);
      const isOwn = open.share.user.name === user.name;
      if (code !== "MESH_E_OVERLOADED" || (isOwn && !this.#closeOldestOf(user))) throw error;
      return this.use(request, topic, mesh, work);
    }
    await work(table).finally(() => {
      open.users--;
      open.usedAtMs = this.#events.clock.nowMs();
    });
  }

  #begin(user: User, key: string, topic: string, mesh: string | undefined): OpenTable {
    const share = this.#events.shares.open(user);
    if (!share.hasRoom("httpTables")) this.#closeOldestOf(user);
    share.hold("httpTables");
    const table = this.#events.table(topic, { mesh }, share).finally(() => {
      open.isOpening = false;
    });
    const open: OpenTable = { key, table, share, isOpening: true, usedAtMs: 0, users: 0 };
    // A table that fails to open is normally closed by a request that was waiting for the table. Close the table here
    // too, because all requests may have ended before it fails.
    table.catch(() => this.#close(open));
    return open;
  }

  /** Closes the client's least recently used idle table. Returns false if the client has no idle table. */
  #closeOldestOf({ name }: User): boolean {
    const oldest = [...this.#open.values()].find(
      ({ share, users, isOpening }) => share.user.name === name && users === 0 && !isOpening,
    );
    if (oldest !== undefined) void this.#close(oldest);
    return oldest !== undefined;
  }

  async #close(open: OpenTable): Promise<void> {
    if (this.#open.get(open.key) === open) this.#open.delete(open.key);
    open.share.close();
    await open.table.then((table) => table.close()).catch(() => {});
  }

  #closeIdle(): void {
    const beforeMs = this.#events.clock.nowMs() - IDLE_MS;
    for (const open of [...this.#open.values()])
      if (open.users === 0 && open.usedAtMs < beforeMs) void this.#close(open);
  }

  close(): void {
    this.#stopTimer();
    for (const open of [...this.#open.values()]) void this.#close(open);
  }
}
