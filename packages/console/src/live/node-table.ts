/**
 * Holds one row for each node that the console knows. This covers the directory's members, the supervisor's processes,
 * and the nodes that departed within the last day. Only the directory decides a member's state. Even if a process
 * disappears from the supervisor's list, its node stays `alive` until the directory changes.
 *
 * `LiveState` owns the table. A row is removed 24 hours after its node left, died or expired. If a process exits
 * without having joined, its row is removed after a minute. If more than `MAX_GONE` nodes have departed, the oldest
 * rows are removed, but rows of dead nodes are removed last.
 */
import type { Departure, DirectoryEntry, MeshNode, NodeStats } from "@meshwork/node";
import { parseName } from "@meshwork/protocol";
import type { ManagedNode } from "@meshwork/supervisor";
import { failureOf } from "../ports/supervisor-client.js";
import type { BootTrace, NodeState, NodeView } from "../schemas/api-types.js";
import { isDeparted, isEnded, isLive } from "../schemas/node-states.js";
import type { NodeStatuses } from "../status/node-statuses.js";
import { Removals, type VersionClock } from "../store/version-clock.js";
import { type NodeRow, type ViewContext, viewOf } from "./node-row.js";

const DEPARTED_KEPT_MS = 86_400_000;
const EXITED_KEPT_MS = 60_000;
/** How long the console keeps the last stats of a departed node. */
const FIGURES_KEPT_MS = 60_000;
const MAX_GONE = 256;

/**
 * A node that died before the console restarted. The console knows of the death from an alert that it raised in its
 * previous run.
 */
export interface KnownDeath {
  readonly id: string;
  readonly name: string;
  readonly mesh: string;
  readonly sinceMs: number;
  readonly by: readonly string[];
}

export class NodeTable {
  readonly #versions: VersionClock;
  readonly #statuses: NodeStatuses;
  readonly #rows = new Map<string, NodeRow>();
  readonly removals: Removals;
  /**
   * The newest departure time among the rows that have been removed. The directory may still list the departed nodes of
   * those rows. To keep the rows from coming back, the table creates no row for a departure at or before this time.
   */
  #sweptSinceMs = Number.NEGATIVE_INFINITY;

  constructor(versions: VersionClock, statuses: NodeStatuses) {
    this.#statuses = statuses;
    this.#versions = versions;
    this.removals = new Removals(versions, this.#rows);
  }

  get size(): number {
    return this.#rows.size;
  }

  rows(): IterableIterator<NodeRow> {
    return this.#rows.values();
  }

  get(key: string): NodeRow | undefined {
    return this.#rows.get(key);
  }

  readonly nameOf = (id: string): string | null => this.#rows.get(id)?.name ?? null;

  /**
   * Updates the rows from the directory's live members and departures. `departed` must be sorted newest first. Returns
   * the rows that are no longer live.
   */
  syncDirectory(
    entries: readonly DirectoryEntry[],
    departed: readonly Departure[],
    nowMs: number,
    selfId: string,
  ): { readonly gone: readonly NodeRow[] } {
    const present = new Set<string>();
    for (const entry of entries) {
      present.add(entry.id);
      this.#list(entry, nowMs);
    }
    const departures = new Map<string, Departure>();
    for (const departure of departed.slice(0, MAX_GONE)) {
      const { id } = departure.entry;
      // A node that has changed meshes can be listed several times. Use only its newest departure, and none if the node
      // is live.
      if (!present.has(id) && !departures.has(id)) departures.set(id, departure);
    }
    const gone: NodeRow[] = [];
    for (const row of this.#rows.values()) {
      if (!isLive(row.state) || row.id === null || row.id === selfId || present.has(row.id)) continue;
      gone.push(row);
      row.entry = undefined;
      row.status.record = undefined;
      // A member that disappears from the directory is normally listed as departed. If it is not, the directory was
      // full and evicted the member. Show that member as expired.
      if (!departures.has(row.id)) this.#setState(row, "expired", nowMs);
    }
    for (const departure of departures.values()) this.#depart(departure, selfId);
    return { gone };
  }

  #list(entry: DirectoryEntry, nowMs: number): void {
    const state = entry.suspectedSinceMs === undefined ? "alive" : "suspected";
    const sinceMs = entry.suspectedSinceMs ?? nowMs;
    const row = this.#ensure(entry.id, entry.id, entry.mesh, entry.type, state, sinceMs);
    const before = row.entry?.record;
    const { record } = entry;
    if (before === undefined || before.sequence !== record.sequence || before.generation !== record.generation)
      row.version = this.#versions.next();
    row.entry = entry;
    row.status.takeRecord(entry);
    row.name = entry.name;
    row.mesh = entry.mesh;
    row.type = entry.type;
    this.#setState(row, state, sinceMs);
  }

  #depart({ entry, state, sinceMs, by }: Departure, selfId: string): void {
    if (entry.id === selfId) return;
    const known = this.#rows.get(entry.id);
    if (known === undefined && sinceMs <= this.#sweptSinceMs) return;
    // If the node has been restarted and has not rejoined the mesh yet, this departure concerns its previous process.
    // Ignore it.
    if (known?.state === "starting") return;
    const row = known ?? this.#ensure(entry.id, entry.id, entry.mesh, entry.type, state, sinceMs);
    row.name = entry.name;
    row.accusedBy = by;
    this.#setState(row, state, sinceMs, by);
  }

  /**
   * Adds rows for nodes that died before the console restarted. After the restart, the console's directory no longer
   * lists these nodes.
   */
  restoreDeaths(deaths: readonly KnownDeath[]): void {
    for (const { id, name, mesh, sinceMs, by } of deaths) {
      if (this.#rows.has(id)) continue;
      const row = this.#ensure(id, id, mesh, parseName(name)?.type ?? "", "dead", sinceMs);
      row.name = name;
      row.accusedBy = by;
    }
  }

  /** Makes sure that the console's own node has a row, and marks that row as alive. */
  ensureSelf(self: MeshNode, nowMs: number): void {
    const row = this.#ensure(self.id, self.id, self.mesh, self.type, "alive", nowMs);
    row.name = self.name;
    row.ownBootMs = self.bootMs;
    this.#setState(row, "alive", nowMs);
  }

  /** Backdates the `alive` state of a member that joined before this console started. */
  aliveSince(id: string, sinceMs: number): void {
    const row = this.#rows.get(id);
    if (row?.state === "alive") row.stateSinceMs = sinceMs;
  }

  /** Stores a node's stats in its status. Returns false if the node no longer has a row. */
  setStats(id: string, stats: NodeStats, nowMs: number): boolean {
    const row = this.#rows.get(id);
    if (row === undefined) return false;
    row.status.takeStats(stats, nowMs);
    row.version = this.#versions.next();
    return true;
  }

  /**
   * Attaches a boot trace to its node's row. If the boot stalled before the node had a name, the row is found by `pid`.
   */
  setBoot(name: string | null, pid: number | null, boot: BootTrace): void {
    for (const row of this.#rows.values()) {
      const isOwn = name === null ? row.process?.pid === pid && !row.process.shared : true;
      if (row.name !== name || !isOwn) continue;
      row.boot = boot;
      row.version = this.#versions.next();
    }
  }

  /** Updates the rows from the supervisor's list. */
  syncProcesses(processes: readonly ManagedNode[], nowMs: number): void {
    const listed = new Set<NodeRow>();
    for (const process of processes) {
      const key = process.id ?? `process:${process.slot}`;
      const exited = isEnded(process.state);
      const row = this.#ensure(
        key,
        process.id ?? null,
        process.mesh,
        process.type,
        exited ? "exited" : "starting",
        nowMs,
      );
      listed.add(row);
      if (row.process === undefined || JSON.stringify(row.process) !== JSON.stringify(process)) {
        row.process = process;
        row.processGone = false;
        row.version = this.#versions.next();
      }
      row.failedAtMs = failureOf(process) === null ? undefined : (row.failedAtMs ?? nowMs);
      row.name ??= process.name ?? null;
      if (process.id !== undefined) this.#adopt(`process:${process.slot}`, row);
      if (row.entry !== undefined) continue;
      if (exited && row.state === "starting") this.#setState(row, "exited", nowMs);
      if (!exited && row.state === "exited") this.#setState(row, "starting", nowMs);
    }
    for (const row of this.#rows.values()) {
      if (row.process === undefined || listed.has(row)) continue;
      row.process = undefined;
      row.failedAtMs = undefined;
      row.processGone = true;
      row.version = this.#versions.next();
      if (row.state === "starting") this.#setState(row, "exited", nowMs);
    }
  }

  /**
   * A starting process has a temporary row. Once the process reports its node's id, this method replaces that row with
   * the node's row.
   */
  #adopt(oldKey: string, row: NodeRow): void {
    const old = this.#rows.get(oldKey);
    if (old === undefined || old === row) return;
    row.boot ??= old.boot;
    this.#remove(old);
  }

  #ensure(key: string, id: string | null, mesh: string, type: string, state: NodeState, sinceMs: number): NodeRow {
    const row = this.#rows.get(key);
    if (row !== undefined) return row;
    const created: NodeRow = {
      key,
      id,
      name: null,
      mesh,
      type,
      state,
      stateSinceMs: sinceMs,
      accusedBy: NOBODY,
      entry: undefined,
      status: this.#statuses.hold(key),
      heardAtMs: Number.NEGATIVE_INFINITY,
      process: undefined,
      processGone: false,
      boot: undefined,
      version: this.#versions.next(),
    };
    this.#rows.set(key, created);
    return created;
  }

  #setState(row: NodeRow, state: NodeState, sinceMs: number, by = NOBODY): void {
    // A member that stays alive keeps its `stateSinceMs`. Each new suspicion or departure resets it.
    if (row.state === state && (state === "alive" || row.stateSinceMs === sinceMs)) return;
    row.state = state;
    row.stateSinceMs = sinceMs;
    row.accusedBy = by;
    row.version = this.#versions.next();
  }

  #remove(row: NodeRow): void {
    if (this.#rows.get(row.key) !== row) return;
    this.#rows.delete(row.key);
    this.#statuses.release(row.key);
    this.removals.add(row.key);
  }

  /** Removes the row of a deleted node at once, so that it is not listed as departed. */
  forget(key: string): void {
    const row = this.#rows.get(key);
    if (row === undefined || isLive(row.state)) return;
    this.#sweptSinceMs = Math.max(this.#sweptSinceMs, row.stateSinceMs);
    this.#remove(row);
  }

  /**
   * Marks a row as changed, so that clients receive it again. Called when data about the node changes outside this
   * table.
   */
  touch(id: string): void {
    const row = this.#rows.get(id);
    if (row !== undefined) row.version = this.#versions.next();
  }

  /**
   * Removes a row 24 hours after its node departed, or a minute after its process exited without joining the mesh.
   * However, a row stays beyond these times for as long as the supervisor still lists the row's process.
   */
  sweep(nowMs: number): void {
    const gone = [...this.#rows.values()].filter((row) => !isLive(row.state) && row.state !== "starting");
    const isDead = ({ state }: NodeRow) => Number(state === "dead" || state === "expired");
    gone.sort((a, b) => isDead(a) - isDead(b) || a.stateSinceMs - b.stateSinceMs);
    gone.forEach((row, index) => {
      const departed = isDeparted(row.state);
      const goneMs = nowMs - row.stateSinceMs;
      if (goneMs >= FIGURES_KEPT_MS && row.status.stats !== undefined) {
        row.status.dropStats();
        row.version = this.#versions.next();
      }
      const kept = goneMs < (departed ? DEPARTED_KEPT_MS : EXITED_KEPT_MS) || row.process !== undefined;
      if (kept && gone.length - index <= MAX_GONE) return;
      if (departed) this.#sweptSinceMs = Math.max(this.#sweptSinceMs, row.stateSinceMs);
      this.#remove(row);
    });
    this.#statuses.sweep((id) => isLive(this.#rows.get(id)?.state ?? "expired"), nowMs);
  }

  views(context: ViewContext, sinceVersion = 0): NodeView[] {
    const views: NodeView[] = [];
    for (const row of this.#rows.values()) if (row.version > sinceVersion) views.push(viewOf(row, context));
    return views;
  }
}

const NOBODY: readonly string[] = [];
