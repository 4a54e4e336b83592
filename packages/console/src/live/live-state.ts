/**
 * Collects the current state of the mesh for the dashboard. The sources are the directory, the supervisor's processes,
 * boot traces, and other nodes' reports about members. While a client watches the console, the nodes' stats are
 * collected too. All figures come from these sources, and a missing figure is never replaced by an estimate. Each
 * console has one `LiveState`, whose `close()` ends all subscriptions and timers.
 */

import type { DirectoryChange, MeshNode, NodeStats, RemoteDirectoryEntry } from "@meshwork/node";
import type { ManagedNode } from "@meshwork/supervisor";
import type { IntakeSpan } from "@meshwork/telemetry";
import type { EventLog } from "../history/event-log.js";
import type { History } from "../history/history.js";
import type { ConsoleClock } from "../ports/clock.js";
import type { SupervisorClient } from "../ports/supervisor-client.js";
import type { BootTrace, LinkView, NodeDetail, NodeView } from "../schemas/api-types.js";
import { isLive } from "../schemas/node-states.js";
import type { NodeStatuses } from "../status/node-statuses.js";
import { ownStatsOf } from "../status/own-stats.js";
import type { VersionClock } from "../store/version-clock.js";
import { isRevokedIn, passViewOf } from "./admission.js";
import { Attention } from "./attention.js";
import { LinkTable } from "./link-table.js";
import { MemberEvents, type PastChange, ProcessEvents } from "./member-events.js";
import { detailOf, type NodeRow, shownStateOf, type ViewContext } from "./node-row.js";
import { NodeTable } from "./node-table.js";
import { ObserverViews } from "./observer-views.js";
import { StatsWatch } from "./stats-watch.js";

const SUPERVISOR_POLL_MS = 2_000;
const OWN_STATS_MS = 1_000;
/**
 * When the directory changes, the console rereads it at most once in this time. Reading 1,000 entries takes
 * milliseconds, and a mesh causes hundreds of changes at once when it starts. API requests reread the directory without
 * this delay.
 */
const CHANGE_SYNC_GAP_MS = 100;
/**
 * The longest time between two reads of the directory while a dashboard is open. Polling is needed because the
 * directory does not announce every change. For example, it is silent when a record is refreshed, or when it stops
 * listing a departed member.
 */
const QUIET_SYNC_GAP_MS = 1_000;

export interface LiveStateOptions {
  readonly node: MeshNode;
  readonly supervisor: SupervisorClient | undefined;
  readonly clock: ConsoleClock;
  readonly versions: VersionClock;
  readonly statuses: NodeStatuses;
  readonly events: EventLog;
  readonly history: History;
  /** Returns the newest boot trace of a node, if the console has stored one. */
  readonly bootOf: (name: string) => BootTrace | undefined;
}

export class LiveState {
  readonly attention: Attention;
  readonly #options: LiveStateOptions;
  readonly table: NodeTable;
  readonly #links: LinkTable;
  readonly #watch: StatsWatch;
  readonly #unsubscribe: (() => void)[] = [];
  readonly #memberEvents: MemberEvents;
  readonly observers: ObserverViews;
  readonly #processEvents: ProcessEvents;
  readonly #statsWaiters = new Set<() => void>();
  #timer: NodeJS.Timeout | undefined;
  #syncTimer: NodeJS.Timeout | undefined;
  #syncedAtMs = Number.NEGATIVE_INFINITY;
  #polls = 0;
  #processes: { list: readonly ManagedNode[]; atMs: number } | undefined;
  #listing: Promise<void> | undefined;
  #closed = false;

  constructor(options: LiveStateOptions) {
    this.#options = options;
    this.table = new NodeTable(options.versions, options.statuses);
    this.#links = new LinkTable(options.versions, options.history, this.table.nameOf);
    this.#memberEvents = new MemberEvents(options.events, options.node.name, (id) => this.table.get(id));
    this.observers = new ObserverViews(options.node, options.clock, this.table, this.#memberEvents);
    this.#processEvents = new ProcessEvents(options.events);
    this.#watch = new StatsWatch(options.node, (id, stats) => this.#onStats(id, stats));
    this.attention = new Attention((on) => this.#onAttention(on));
    this.#unsubscribe.push(options.node.directory.onChange((change) => this.#onChange(change)));
    if (options.supervisor !== undefined)
      this.#unsubscribe.push(options.supervisor.onChange(() => void this.#listProcesses()));
    this.sync();
    void this.#listProcesses();
  }

  close(): void {
    this.#closed = true;
    for (const unsubscribe of this.#unsubscribe.splice(0)) unsubscribe();
    this.attention.close();
    this.#watch.close();
    clearInterval(this.#timer);
    clearTimeout(this.#syncTimer);
    for (const wake of [...this.#statsWaiters]) wake();
  }

  /**
   * Updates the console's table of nodes from the directory. Called when the directory changes, and before the table is
   * read.
   */
  sync(): void {
    if (this.#closed) return;
    clearTimeout(this.#syncTimer);
    this.#syncTimer = undefined;
    const { node, clock } = this.#options;
    const nowMs = clock.nowMs();
    this.#syncedAtMs = nowMs;
    const { directory } = node;
    const { gone } = this.table.syncDirectory(directory.entries(), directory.departed(), nowMs, node.id);
    for (const row of gone) if (row.id !== null) this.#links.forget(row.id);
    this.observers.sweep(nowMs);
    this.table.ensureSelf(node, nowMs);
    for (const row of this.table.rows())
      if (row.boot === undefined && row.name !== null) {
        const boot = this.#options.bootOf(row.name);
        if (boot !== undefined) this.table.setBoot(row.name, null, boot);
      }
    this.table.sweep(nowMs);
    this.#recordHistory();
    if (this.attention.on) this.#watch.sync(this.#othersLive(), this.countSites());
  }

  /** If a reread of the directory is scheduled, does it now, so that the caller sees the latest changes. */
  #syncPending(): void {
    if (this.#syncTimer !== undefined) this.sync();
  }

  /**
   * Rereads the directory if it has announced a change since the last read, or if that read is a second old. The code
   * that streams updates to dashboards calls this method four times a second.
   */
  syncIfDue(): void {
    const isQuiet = this.#options.clock.nowMs() - this.#syncedAtMs < QUIET_SYNC_GAP_MS;
    if (!isQuiet || this.#syncTimer !== undefined) this.sync();
  }

  #recordHistory(): void {
    const { history, node } = this.#options;
    for (const row of this.table.rows()) {
      const { key, id, name, mesh, type } = row;
      history.member({ key, id, name, mesh, type, state: shownStateOf(row, node) });
      if (!this.attention.on && row.entry !== undefined) history.neighbors(row.key, row.entry.record.neighbors);
    }
    history.onlyMembers({ size: this.table.size, has: (key) => this.table.get(key) !== undefined });
  }

  #othersLive(): Set<string> {
    const ids = new Set<string>();
    for (const row of this.table.rows())
      if (isLive(row.state) && row.id !== null && row.id !== this.#options.node.id) ids.add(row.id);
    return ids;
  }

  /** Applies the directory changes that happened before this console started. */
  replay(past: readonly PastChange[]): void {
    const { node, clock } = this.#options;
    const nowMs = clock.nowMs();
    this.table.aliveSince(node.id, nowMs - node.stats().uptimeMs);
    for (const { agoMs, change } of past) {
      this.#memberEvents.changed(change, agoMs);
      if (change.kind === "joined" || change.kind === "refuted") this.table.aliveSince(change.entry.id, nowMs - agoMs);
    }
  }

  #onChange(change: DirectoryChange): void {
    // Update the console's table of nodes before logging a death. The log entry names the members that signed the
    // obituary, and takes their names from that table.
    if (change.kind === "dead") this.#syncPending();
    this.#memberEvents.changed(change);
    this.observers.changed(change);
    this.#syncSoon();
  }

  /** Rereads the directory at once, or schedules the read if the last read was less than `CHANGE_SYNC_GAP_MS` ago. */
  #syncSoon(): void {
    if (this.#syncTimer !== undefined || this.#closed) return;
    const waitMs = this.#syncedAtMs + CHANGE_SYNC_GAP_MS - this.#options.clock.nowMs();
    if (waitMs <= 0) this.sync();
    else this.#syncTimer = setTimeout(() => this.sync(), waitMs).unref();
  }

  /** Records the state in which another node sees each member, according to that node's directory. */
  receiveDirectory(observerId: string, lines: readonly RemoteDirectoryEntry[]): void {
    this.#syncPending();
    this.observers.receiveDirectory(observerId, lines);
  }

  /** Records a telemetry span in which one node reports the membership state of another node. */
  receivePeerSpan(span: IntakeSpan): void {
    this.#syncPending();
    this.observers.receivePeerSpan(span);
  }

  #onStats(id: string, stats: NodeStats): void {
    if (this.#closed) return;
    const nowMs = this.#options.clock.nowMs();
    if (!this.table.setStats(id, stats, nowMs)) return;
    this.#links.report(id, stats, nowMs);
    if (id !== this.#options.node.id) this.#options.history.watched(true);
    for (const wake of [...this.#statsWaiters]) wake();
  }

  #onAttention(on: boolean): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    if (!on || this.#closed) {
      // The last client has stopped watching, so the console stops receiving the nodes' stats. The console's history of
      // the mesh must now take each node's neighbours from that node's record instead. Reread the directory, so that
      // these records are current.
      this.sync();
      this.#options.history.watched(false);
      this.#watch.close();
      return;
    }
    this.sync();
    void this.#listProcesses();
    this.#tick();
    this.#timer = setInterval(() => this.#tick(), OWN_STATS_MS);
    this.#timer.unref();
  }

  #tick(): void {
    this.#onStats(this.#options.node.id, ownStatsOf(this.#options.node));
    this.observers.askDissenters();
    this.#polls += 1;
    if (this.#polls % (SUPERVISOR_POLL_MS / OWN_STATS_MS) === 0) void this.#listProcesses();
  }

  /** Asks the supervisor for its processes. Concurrent calls share one request. */
  #listProcesses(): Promise<void> {
    const { supervisor, clock } = this.#options;
    if (supervisor === undefined || this.#closed) return Promise.resolve();
    this.#listing ??= supervisor
      .list()
      .then(
        (list) => {
          if (this.#closed) return;
          this.#processes = { list, atMs: clock.nowMs() };
          this.#processEvents.listed(list);
          this.table.syncProcesses(list, clock.nowMs());
          this.sync();
        },
        () => {
          this.#processes = undefined;
        },
      )
      .finally(() => {
        this.#listing = undefined;
      });
    return this.#listing;
  }

  /** Asks the supervisor for its current list of processes. Returns undefined if the supervisor does not answer. */
  async processes(): Promise<{ list: readonly ManagedNode[]; atMs: number } | undefined> {
    await this.#listing;
    await this.#listProcesses();
    return this.#processes;
  }

  /** The supervisor's most recent list of processes, or undefined if the supervisor did not answer. */
  get lastProcesses(): { list: readonly ManagedNode[]; atMs: number } | undefined {
    return this.#processes;
  }

  /**
   * Records that a client is watching the console, which makes the console subscribe to the nodes' stats. Then waits up
   * to `timeoutMs` until every live node has sent stats. Returns at once if a client was watching already.
   */
  async awaitStats(timeoutMs: number): Promise<void> {
    const was = this.attention.on;
    const fromMs = this.#options.clock.nowMs();
    this.attention.touch();
    this.sync();
    if (was) return;
    await this.#listing;
    const complete = () => {
      for (const { state, status } of this.table.rows())
        if (isLive(state) && (status.stats?.atMs ?? 0) < fromMs) return false;
      return true;
    };
    if (complete()) return;
    await new Promise<void>((resolve) => {
      const done = () => {
        clearTimeout(timer);
        this.#statsWaiters.delete(wake);
        resolve();
      };
      const wake = () => {
        if (this.#closed || complete()) done();
      };
      const timer = setTimeout(done, timeoutMs);
      this.#statsWaiters.add(wake);
    });
  }

  nodes(sinceVersion = 0): NodeView[] {
    return this.table.views(this.#viewContext(), sinceVersion);
  }

  links(sinceVersion = 0): LinkView[] {
    return this.#links.views(this.#options.clock.nowMs(), sinceVersion);
  }

  detail(row: NodeRow): NodeDetail {
    return detailOf(row, this.#viewContext());
  }

  /** Returns the state of a site whose node is not live. `Rosters` sets this function. */
  siteStateOf: ViewContext["siteStateOf"] = () => undefined;
  /** Counts the sites of all rosters. `Rosters` sets this function. */
  countSites = (): number => 0;

  /** Name of a listed or recently departed member, or null. */
  readonly nameOf = (id: string): string | null => this.table.nameOf(id);

  #viewContext(): ViewContext {
    const { clock, node } = this.#options;
    const { nameOf } = this.table;
    const passOf = (id: string) => passViewOf(node, id, nameOf);
    const isRevoked = (mesh: string, id: string) => isRevokedIn(node, mesh, id);
    const pathTo = (id: string) => node.pathTo(id) ?? null;
    const observationsOf = (id: string) => this.observers.of(id);
    const views = { pathTo, passOf, isRevoked, observationsOf, siteStateOf: this.siteStateOf };
    return { nowMs: clock.nowMs(), nameOf, selfId: node.id, watched: node, ...views };
  }

  /**
   * Finds a node's row in the console's table of nodes. `ref` is the node's name or id, a prefix of either, or the
   * row's key. If a prefix matches several nodes, `ambiguous` lists their names instead.
   */
  find(ref: string): { readonly row?: NodeRow; readonly ambiguous?: readonly string[] } {
    this.#syncPending();
    let fits: NodeRow[] = [];
    for (const row of this.table.rows()) {
      if (row.name === ref || row.id === ref || row.key === ref) return { row };
      if (row.name?.startsWith(ref) || row.id?.startsWith(ref)) fits.push(row);
    }
    // If the prefix matches several nodes, consider only the nodes that are live or starting.
    if (fits.length > 1) fits = fits.filter((row) => isLive(row.state) || row.state === "starting");
    if (fits.length === 1) return { row: fits[0]! };
    return fits.length === 0 ? {} : { ambiguous: fits.map((row) => row.name ?? row.key).slice(0, 20) };
  }

  rowOf(id: string): NodeRow | undefined {
    this.#syncPending();
    return this.table.get(id);
  }

  /** Ids of the nodes that reported the member as suspected or dead. */
  doubtersOf(id: string): string[] {
    const told = this.observers.of(id).filter(({ state }) => state === "suspected" || state === "dead");
    return told.map(({ observerId }) => observerId);
  }

  rows(): IterableIterator<NodeRow> {
    this.#syncPending();
    return this.table.rows();
  }

  removedSince(version: number): { nodes: string[]; links: string[] } {
    return { nodes: this.table.removals.since(version), links: this.#links.removals.since(version) };
  }

  /**
   * The oldest version of the console's state from which a client can catch up by receiving only the changes. A client
   * with an older version cannot, because the console has forgotten which nodes and gossip connections were removed
   * back then.
   */
  get horizon(): number {
    return Math.max(this.table.removals.horizon, this.#links.removals.horizon);
  }

  get linkCount(): number {
    return this.#links.size;
  }

  statsSummary(): { watched: number; fresh: number; intervalMs: number } {
    const nowMs = this.#options.clock.nowMs();
    const { intervalMs } = this.#watch;
    let fresh = 0;
    for (const [id] of this.freshStats(nowMs)) if (id !== this.#options.node.id) fresh += 1;
    return { watched: this.#watch.size, fresh, intervalMs };
  }

  /** Yields the stats of live nodes that are at most three reporting intervals old. */
  *freshStats(nowMs: number): Generator<[id: string, stats: NodeStats]> {
    for (const { key, state, status } of this.table.rows())
      if (isLive(state) && status.stats !== undefined && nowMs - status.stats.atMs <= 3 * this.#watch.intervalMs)
        yield [key, status.stats.value];
  }

  sizes(): Readonly<Record<string, number>> {
    return {
      nodeRows: this.table.size,
      linkRows: this.#links.size,
      observations: this.observers.size,
      removals: this.table.removals.size + this.#links.removals.size,
      statsWatchers: this.#watch.size,
    };
  }
}
