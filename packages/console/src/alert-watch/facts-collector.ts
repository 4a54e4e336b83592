/**
 * Collects the figures on which the alert rules are evaluated. The nodes' figures come from their statuses, and count
 * only while they are current. The collector queries no node.
 *
 * `AlertWatch` owns the collector. For each node, the collector holds the recent values of three counters until that
 * node departs.
 */

import { CounterWindow } from "../alerts/counter-window.js";
import type { Facts, Figure, IssuerFacts, MeshFacts, NodeFacts } from "../alerts/facts.js";
import { groupByCause, type Neighbors, type OneSidedLink, OneSidedLinks } from "../alerts/one-sided-links.js";
import { deathsOf, isWell } from "../live/deaths.js";
import type { NodeRow } from "../live/node-row.js";
import type { ConsoleModel } from "../model/model.js";
import { sumOf } from "../status/figures.js";
import { ageOf, currentOf, REPORT_CURRENT_MS, type Readers } from "../status/node-status.js";
import { LostKeepers } from "./lost-keepers.js";
import { TopicReports } from "./topic-reports.js";
import { writtenTopics } from "./written-topics.js";

const OPENED_WINDOW_MS = 60_000;
const MIN_RATE_MS = 20_000;
const DROPPED_WINDOW_MS = 300_000;
/**
 * If a node is considered dead but keeps sending metrics reports to the console, the network may be split. Reports
 * within this time after the death are ignored, because a node sends one last report while it shuts down.
 */
const LAST_REPORT_MS = 10_000;
/** How much later than the console other nodes may learn of a new member. */
const SPREAD_MS = 5_000;
/**
 * A node publishes its first record before it has found neighbours. An empty list of neighbours is therefore trusted
 * only in a record that arrived at least this long after the node was first seen.
 */
const FIRST_RECORD_MS = 45_000;

const newWindows = () => ({
  opened: new CounterWindow(OPENED_WINDOW_MS),
  dropped: new CounterWindow(DROPPED_WINDOW_MS),
  overflows: new CounterWindow(DROPPED_WINDOW_MS),
});

export class FactsCollector {
  readonly #model: ConsoleModel;
  readonly #windows = new Map<string, ReturnType<typeof newWindows>>();
  readonly #oneSided = new OneSidedLinks();
  /**
   * The members that joined so recently that the latest reports of other nodes may not count them yet. The newest
   * member comes first.
   */
  #newcomers: readonly NodeRow[] = [];
  readonly #topics = new TopicReports();
  readonly #lostKeepers: LostKeepers;
  readonly #rejected = new CounterWindow(DROPPED_WINDOW_MS);

  constructor(model: ConsoleModel) {
    this.#model = model;
    this.#lostKeepers = new LostKeepers(model);
  }

  collect(loopDelayMs: number): Facts {
    const { live, clock, store, node, webhook, outages } = this.#model;
    const nowMs = clock.nowMs();
    const rows = [...live.rows()].filter((row) => isWell(row) && row.id !== null);
    const ids = new Set(rows.map((row) => row.id));
    for (const id of this.#windows.keys()) if (!ids.has(id)) this.#windows.delete(id);
    const oneSided = groupByCause(this.#oneSided.follow(neighborsOf(rows, nowMs)));
    const sinceMs = nowMs - REPORT_CURRENT_MS - SPREAD_MS;
    this.#newcomers = rows.filter((row) => joinedAtMs(row) > sinceMs).sort((a, b) => joinedAtMs(b) - joinedAtMs(a));
    this.#rejected.add(nowMs, store.stats().rejectedSpans);
    const deaths = deathsOf(live, node, nowMs, (death) => outages.explains(death));
    const vanished = [...live.rows()].filter(({ state }) => state === "dead" || state === "expired");
    const isWritten = writtenTopics(this.#model, rows, nowMs);
    return {
      nodes: rows.map((row) => this.#node(row, row.id!, oneSided.get(row.id!) ?? [], nowMs)),
      deaths,
      vanished: new Set(vanished.flatMap(({ id }) => (id !== null && outages.mayBeOffline(id) ? id : []))),
      meshes: this.#meshes(rows, nowMs),
      calls: this.#model.services.recentCalls(nowMs, this.#model.lastChaos()?.endedMs),
      topics: this.#topics.collect(rows, nowMs),
      ...this.#lostKeepers.collect(rows, isWritten, nowMs),
      issuers: [node.mesh, ...node.observes].map((mesh) => this.#issuers(mesh, ids, nowMs)),
      console: {
        name: node.name,
        loopDelayMs,
        rejectedSpans: this.#rejected.grown()?.by ?? 0,
        ...(webhook && { webhook: webhook.failure ?? { undelivered: 0, why: "" } }),
      },
    };
  }

  /** An open mesh needs no issuer, and neither does a mesh whose issuers are all retired. */
  #issuers(mesh: string, liveIds: ReadonlySet<string | null>, nowMs: number): IssuerFacts {
    const { node, live, rosters } = this.#model;
    const issuers = node.admission.modeOf(mesh) === "open" ? [] : (node.admission.charterOf(mesh)?.issuers ?? []);
    if (issuers.some(({ id }) => liveIds.has(id))) return { mesh, off: [], forMs: 0 };
    const ids = issuers.map(({ id }) => id).filter((id) => !rosters.isRetired(id));
    const agesMs = ids.map((id) => nowMs - (live.rowOf(id)?.stateSinceMs ?? nowMs));
    const off = ids.map((id) => ({ id, name: live.nameOf(id) ?? rosters.siteOf(id)?.name }));
    return { mesh, off, forMs: ids.length === 0 ? 0 : Math.max(0, Math.min(...agesMs)) };
  }

  #node(row: NodeRow, id: string, oneSided: readonly OneSidedLink[], nowMs: number): NodeFacts {
    const { entry, mesh, status } = row;
    const { record, stats, report } = status;
    const computed = <T>(readers: Readers<T>) => status.computed(readers, nowMs);
    const windows = this.#windows.get(id) ?? newWindows();
    this.#windows.set(id, windows);
    const opened = computed({
      stats: ({ connectionsOpened }) => connectionsOpened,
      report: ({ connectionsOpened }) => connectionsOpened && sumOf(connectionsOpened.values()),
    });
    const queues = status.current("overflows", nowMs);
    const overflows = queues && { value: sumOf(queues.value.values()), ageMs: queues.ageMs };
    // The directory of a site that has just been offline is no sign of a split.
    const ownMeshListed = this.#isInOutage(row)
      ? undefined
      : computed({
          // The stats contain only the size of the node's whole directory, which includes the meshes that the node
          // observes. So use that size as the member count of the node's own mesh only if the node observes no other mesh.
          stats: ({ activeViews, directorySize }) =>
            Object.keys(activeViews).length === 1 ? directorySize : undefined,
          report: ({ directoryEntries }) => directoryEntries?.get(mesh),
        });
    // Ignore the report's delay of the event loop if stats arrived after the report, even if those stats have expired.
    const isReportOver = stats !== undefined && report !== undefined && stats.atMs > report.atMs;
    const delay = computed<{ ms: number; because: string | undefined }>({
      stats: ({ eventLoopDelayP99Ms: ms, eventLoopLateBecause: because }) => (ms === undefined ? ms : { ms, because }),
      report: ({ loopDelaySeconds: seconds, loopReason: because }) =>
        seconds === undefined || isReportOver ? undefined : { ms: 1_000 * seconds, because },
    });
    const isSettled = entry !== undefined && entry.receivedAtMs - entry.firstSeenAtMs > FIRST_RECORD_MS;
    return {
      id,
      name: row.name ?? row.key,
      mesh,
      ownMeshListed,
      ownMeshNewer: ownMeshListed === undefined ? 0 : this.#joinedSince(mesh, nowMs - ownMeshListed.ageMs - SPREAD_MS),
      record: record && { ageMs: ageOf(record, nowMs)!, refreshIntervalMs: record.value.refreshIntervalMs },
      cpuUsedCores: status.current("cpuUsedCores", nowMs),
      cpuBudgetCores: status.last("cpuBudgetCores"),
      ramUsedBytes: status.current("ramUsedBytes", nowMs),
      ramBudgetBytes: status.last("ramBudgetBytes"),
      peers: computed({
        stats: ({ activeViews }) => activeViews[mesh]?.length,
        report: ({ activePeers }) => activePeers,
        record: ({ neighbors }) => (isSettled || neighbors.length > 0 ? neighbors.length : undefined),
      }),
      furtherConnections: computed({
        stats: ({ connections, sizes }) => surplus({ ...sizes, connections }),
        report: surplus,
      }),
      connectionsOpenedPerMinute: rateOf(windows.opened, opened, nowMs),
      telemetryDropped: growthOf(windows.dropped, status.current("droppedSpans", nowMs), nowMs),
      overflows: growthOf(windows.overflows, overflows, nowMs),
      diskFreeBytes: status.current("diskFreeBytes", nowMs),
      diskSizeBytes: status.current("diskSizeBytes", nowMs)?.value,
      host: record?.value.addresses[0]?.replace(/:\d+$/, ""),
      loopDelayMs: delay && { value: delay.value.ms, ageMs: delay.ageMs },
      lateBecause: delay?.value.because,
      oneSidedLinks: computed({ stats: () => oneSided.length, record: () => oneSided.length }),
      oneSidedTo: {
        holds: oneSided.filter(({ holder }) => holder === id).map(({ other }) => this.#nameOf(other)),
        heldBy: oneSided.filter(({ other }) => other === id).map(({ holder }) => this.#nameOf(holder)),
      },
    };
  }

  #isInOutage({ name, key }: NodeRow): boolean {
    return this.#model.outages.affects(name ?? key);
  }

  #joinedSince(mesh: string, sinceMs: number): number {
    let count = 0;
    for (const row of this.#newcomers) {
      if (joinedAtMs(row) <= sinceMs) break;
      if (row.mesh === mesh) count++;
    }
    return count;
  }

  #nameOf(id: string): string {
    return this.#model.live.nameOf(id) ?? id;
  }

  #meshes(rows: readonly NodeRow[], nowMs: number): MeshFacts[] {
    const live = new Map<string, number>();
    for (const { mesh } of rows) live.set(mesh, (live.get(mesh) ?? 0) + 1);
    const doubted = doubtedOf(rows, (id) => this.#model.live.doubtersOf(id)).filter((row) => !this.#isInOutage(row));
    const cutOff = this.#cutOff(nowMs).filter((row) => !this.#isInOutage(row));
    return [...live].map(([mesh, count]) => ({
      mesh,
      live: count,
      doubted: doubted.filter((row) => row.mesh === mesh).map((row) => row.name ?? row.key),
      cutOff: cutOff.filter((row) => row.mesh === mesh).map((row) => row.name ?? row.key),
    }));
  }

  #cutOff(nowMs: number): NodeRow[] {
    const rows: NodeRow[] = [];
    for (const [id, { report }] of this.#model.statuses.reporting) {
      const row = this.#model.live.rowOf(id);
      if (row === undefined || (row.state !== "dead" && row.state !== "expired")) continue;
      const goesOn = report !== undefined && report.atMs > row.stateSinceMs + LAST_REPORT_MS;
      if (goesOn && (currentOf(report, nowMs)?.activePeers ?? 0) > 0) rows.push(row);
    }
    return rows;
  }
}

const joinedAtMs = ({ entry }: NodeRow): number => entry?.firstSeenAtMs ?? Number.NEGATIVE_INFINITY;

/**
 * Counts a node's connections beyond one per peer. A connection that a newer one has replaced is not counted, because
 * it stays open only until its streams end. Nodes of older versions do not report replaced connections, so for those
 * nodes such connections are counted too.
 */
function surplus(said: {
  readonly connections?: number;
  readonly replacedConnections?: number;
  readonly peers?: number;
}): number | undefined {
  const { connections, replacedConnections = 0, peers } = said;
  return connections === undefined || peers === undefined
    ? undefined
    : Math.max(0, connections - replacedConnections - peers);
}

/**
 * Returns the neighbours that each node reports in its stats or its record. Observers, such as this console, are left
 * out, because the mesh neither needs nor repairs gossip connections to them.
 */
function neighborsOf(rows: readonly NodeRow[], nowMs: number): Map<string, Neighbors | undefined> {
  const meshOf = new Map(rows.map(({ id, mesh }) => [id, mesh]));
  const saidBy = ({ mesh, status: { stats, record } }: NodeRow): Neighbors | undefined => {
    const membersOf = (ids: readonly string[]) => new Set(ids.filter((id) => meshOf.get(id) === mesh));
    const active = currentOf(stats, nowMs)?.activeViews[mesh];
    if (active !== undefined) return { ids: membersOf(active), atMs: stats!.atMs };
    return record && { ids: membersOf(record.value.neighbors), atMs: record.atMs };
  };
  return new Map(rows.map((row) => [row.id!, saidBy(row)]));
}

/** Adds the newest value of a counter to `window`, and returns how much the counter has grown within the window. */
function growthOf(window: CounterWindow, newest: Figure | undefined, nowMs: number) {
  if (newest === undefined) return undefined;
  window.add(nowMs - newest.ageMs, newest.value);
  const grown = window.grown();
  return grown && { value: grown.by, ageMs: Math.max(0, nowMs - grown.atMs), overMs: grown.overMs };
}

function rateOf(window: CounterWindow, newest: Figure | undefined, nowMs: number): Figure | undefined {
  const grown = growthOf(window, newest, nowMs);
  if (grown === undefined || grown.overMs < MIN_RATE_MS) return undefined;
  return { value: (grown.value / grown.overMs) * 60_000, ageMs: grown.ageMs };
}

/**
 * Returns the live members that at least two other nodes report as suspected or dead. A report is ignored if two nodes
 * also report its sender as suspected or dead.
 */
function doubtedOf(rows: readonly NodeRow[], doubtersOf: (id: string) => readonly string[]): NodeRow[] {
  const doubters = new Map(rows.map((row) => [row.id!, doubtersOf(row.id!)]));
  const isDoubted = (id: string) => (doubters.get(id)?.length ?? 0) >= 2;
  return rows.filter((row) => doubters.get(row.id!)!.filter((id) => !isDoubted(id)).length >= 2);
}
