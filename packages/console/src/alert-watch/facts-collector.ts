/**
 * Collects the figures on which the alert rules are evaluated. Most figures come from data that the console has anyway:
 * the directory's records, and the nodes' metrics and stats. Nodes push their metrics once a minute, and send stats
 * while a client watches the console. The console queries nodes only about topics and the keepers' disks.
 *
 * `AlertWatch` owns the collector. For each node, the collector holds the recent values of three counters until that
 * node departs.
 */

import { CounterWindow } from "../alerts/counter-window.js";
import type { Facts, Figure, MeshFacts, NodeFacts } from "../alerts/facts.js";
import { groupByCause, type Neighbors, type OneSidedLink, OneSidedLinks } from "../alerts/one-sided-links.js";
import { deathsOf, isWell } from "../live/deaths.js";
import type { NodeRow } from "../live/node-row.js";
import type { AgedReport } from "../metrics/report-intake.js";
import { sumOf } from "../status/report.js";
import type { ConsoleModel } from "../model/model.js";
import { KeeperDisks } from "./keeper-disks.js";
import { KeptTopics } from "./kept-topics.js";
import { TopicReports } from "./topic-reports.js";

/**
 * How long a node's stats and its metrics reports count as current. Stats arrive at least every 10 s, and reports once
 * a minute.
 */
const STATS_FRESH_MS = 30_000;
const REPORT_FRESH_MS = 150_000;
/** A record counts as current for this multiple of its refresh interval. */
const RECORD_FRESH = 2.5;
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
  readonly #reports: ReadonlyMap<string, AgedReport>;
  readonly #windows = new Map<string, ReturnType<typeof newWindows>>();
  readonly #oneSided = new OneSidedLinks();
  /**
   * The members that joined so recently that the latest reports of other nodes may not count them yet. The newest
   * member comes first.
   */
  #newcomers: readonly NodeRow[] = [];
  readonly #topics: TopicReports;
  readonly #keeperDisks: KeeperDisks;
  readonly #keptTopics = new KeptTopics();
  readonly #rejected = new CounterWindow(DROPPED_WINDOW_MS);

  constructor(model: ConsoleModel, reports: ReadonlyMap<string, AgedReport>) {
    this.#model = model;
    this.#reports = reports;
    this.#keeperDisks = new KeeperDisks(model.node);
    this.#topics = new TopicReports((id) => model.topicChecks.answerOf(id));
  }

  collect(loopDelayMs: number): Facts {
    const { live, clock, store, node, webhook } = this.#model;
    const nowMs = clock.nowMs();
    const rows = [...live.rows()].filter((row) => isWell(row) && row.id !== null);
    const ids = new Set(rows.map((row) => row.id));
    for (const id of this.#windows.keys()) if (!ids.has(id)) this.#windows.delete(id);
    const oneSided = groupByCause(this.#oneSided.follow(neighborsOf(rows, nowMs)));
    const sinceMs = nowMs - REPORT_FRESH_MS - SPREAD_MS;
    this.#newcomers = rows.filter((row) => joinedAtMs(row) > sinceMs).sort((a, b) => joinedAtMs(b) - joinedAtMs(a));
    const keepers = rows.flatMap(({ entry }) => (entry?.record.keeps?.length ? entry.id : []));
    this.#keeperDisks.askDue(keepers, nowMs);
    this.#rejected.add(nowMs, store.stats().rejectedSpans);
    return {
      nodes: rows.map((row) => this.#node(row, row.id!, oneSided.get(row.id!) ?? [], nowMs)),
      deaths: deathsOf(live, node, nowMs),
      meshes: this.#meshes(rows, nowMs),
      calls: this.#model.services.recentCalls(nowMs, this.#model.lastChaos()?.endedMs),
      topics: this.#topics.collect(rows, this.#reports, nowMs),
      keptTopics: this.#keptTopics.collect(rows, node.directory.departed(), nowMs),
      console: {
        name: node.name,
        loopDelayMs,
        rejectedSpans: this.#rejected.grown()?.by ?? 0,
        ...(webhook && { webhook: webhook.failure ?? { undelivered: 0, why: "" } }),
      },
    };
  }

  #node(row: NodeRow, id: string, oneSided: readonly OneSidedLink[], nowMs: number): NodeFacts {
    const { entry, mesh } = row;
    const age = (thenMs: number) => Math.max(0, nowMs - thenMs);
    const stats = fresh(row.stats, age(row.statsAtMs), STATS_FRESH_MS);
    const aged = this.#reports.get(id);
    const report = aged && fresh(aged.report, age(aged.atMs), REPORT_FRESH_MS);
    const answer = this.#keeperDisks.answerOf(id);
    const askedDisk = answer && fresh(answer.disk, age(answer.atMs), REPORT_FRESH_MS);
    const recordAgeMs = entry === undefined ? 0 : age(entry.receivedAtMs);
    const record = entry && fresh(entry.record, recordAgeMs, entry.record.refreshIntervalMs * RECORD_FRESH);
    const settled = entry !== undefined && entry.receivedAtMs - entry.firstSeenAtMs > FIRST_RECORD_MS;
    const neighbors = record?.of.neighbors.length;
    const windows = this.#windows.get(id) ?? newWindows();
    this.#windows.set(id, windows);
    const opened = newest(
      figureOf(stats, ({ connectionsOpened }) => connectionsOpened),
      figureOf(report, (said) => (said.opened.size === 0 ? undefined : sumOf(said.opened.values()))),
    );
    const dropped = newest(
      figureOf(stats, ({ telemetryDropped }) => telemetryDropped),
      figureOf(report, ({ droppedSpans }) => droppedSpans),
    );
    const overflows = newest(
      figureOf(stats, (said) => said.overflows && sumOf(Object.values(said.overflows))),
      figureOf(report, (said) => (said.overflows.size === 0 ? undefined : sumOf(said.overflows.values()))),
    );
    const ownMeshListed = newest(
      // The stats contain only the size of the node's whole directory, which includes the meshes that the node
      // observes. So use that size as the member count of the node's own mesh only if the node observes no other mesh.
      figureOf(stats, (said) => (Object.keys(said.activeViews).length === 1 ? said.directorySize : undefined)),
      figureOf(report, ({ directory }) => directory.find((line) => line.mesh === mesh)?.entries),
    );
    const watchedDelay = figureOf(stats, ({ eventLoopDelayP99Ms }) => eventLoopDelayP99Ms);
    // A node sends its event loop's delay in two ways: in its metrics report and in its stats. Ignore the report's
    // value if stats arrived after the report, even if those stats have since become stale.
    const isOver = aged !== undefined && row.statsAtMs > aged.atMs;
    const reportedDelay = figureOf(isOver ? undefined : report, ({ loopDelaySeconds }) => {
      return loopDelaySeconds && 1_000 * loopDelaySeconds;
    });
    return {
      id,
      name: row.name ?? row.key,
      mesh,
      ownMeshListed,
      ownMeshNewer: ownMeshListed === undefined ? 0 : this.#joinedSince(mesh, nowMs - ownMeshListed.ageMs - SPREAD_MS),
      record: entry && { ageMs: recordAgeMs, refreshIntervalMs: entry.record.refreshIntervalMs },
      cpuUsedCores: newest(
        figureOf(stats, (said) => said.cpuUsedCores),
        figureOf(report, (said) => said.cpuUsedCores),
        figureOf(record, (said) => said.cpuUsedCores),
      ),
      cpuBudgetCores: stats?.of.cpuBudgetCores ?? entry?.record.cpuBudgetCores,
      ramUsedBytes: newest(
        figureOf(stats, (said) => said.ramUsedBytes),
        figureOf(report, (said) => said.memoryUsedBytes),
        figureOf(record, (said) => said.ramUsedBytes),
      ),
      ramBudgetBytes: stats?.of.ramBudgetBytes ?? entry?.record.ramBudgetBytes,
      peers: newest(
        figureOf(stats, ({ activeViews }) => activeViews[mesh]?.length),
        figureOf(report, ({ activePeers }) => activePeers),
        settled || neighbors !== 0 ? figureOf(record, () => neighbors) : undefined,
      ),
      furtherConnections: newest(
        figureOf(stats, ({ connections, sizes }) => surplus({ ...sizes, connections })),
        figureOf(report, surplus),
      ),
      connectionsOpenedPerMinute: rateOf(windows.opened, opened, nowMs),
      telemetryDropped: growthOf(windows.dropped, dropped, nowMs),
      overflows: growthOf(windows.overflows, overflows, nowMs),
      diskFreeBytes: newest(
        figureOf(stats, ({ disk }) => disk?.freeBytes),
        figureOf(report, (said) => said.diskFreeBytes),
        figureOf(askedDisk, ({ freeBytes }) => freeBytes),
      ),
      diskSizeBytes: stats?.of.disk?.sizeBytes ?? report?.of.diskSizeBytes ?? askedDisk?.of.sizeBytes,
      host: entry?.record.addresses[0]?.replace(/:\d+$/, ""),
      loopDelayMs: newest(watchedDelay, reportedDelay),
      lateBecause:
        newest(watchedDelay, reportedDelay) === watchedDelay ? stats?.of.eventLoopLateBecause : report?.of.loopReason,
      oneSidedLinks: newest(
        figureOf(stats, () => oneSided.length),
        figureOf(record, () => oneSided.length),
      ),
      oneSidedTo: {
        holds: oneSided.filter(({ holder }) => holder === id).map(({ other }) => this.#nameOf(other)),
        heldBy: oneSided.filter(({ other }) => other === id).map(({ holder }) => this.#nameOf(holder)),
      },
    };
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
    const doubted = doubtedOf(rows, (id) => this.#model.live.doubtersOf(id));
    const cutOff = this.#cutOff(nowMs);
    return [...live].map(([mesh, count]) => ({
      mesh,
      live: count,
      doubted: doubted.filter((row) => row.mesh === mesh).map((row) => row.name ?? row.key),
      cutOff: cutOff.filter((row) => row.mesh === mesh).map((row) => row.name ?? row.key),
    }));
  }

  #cutOff(nowMs: number): NodeRow[] {
    const rows: NodeRow[] = [];
    for (const { report, atMs } of this.#reports.values()) {
      const row = this.#model.live.rowOf(report.id);
      if (row === undefined || (row.state !== "dead" && row.state !== "expired")) continue;
      const goesOn = atMs > row.stateSinceMs + LAST_REPORT_MS && nowMs - atMs <= REPORT_FRESH_MS;
      if (goesOn && (report.activePeers ?? 0) > 0) rows.push(row);
    }
    return rows;
  }
}

const joinedAtMs = ({ entry }: NodeRow): number => entry?.firstSeenAtMs ?? Number.NEGATIVE_INFINITY;

interface Fresh<T> {
  readonly of: T;
  readonly ageMs: number;
}

function fresh<T>(of: T | undefined, ageMs: number, maxAgeMs: number): Fresh<T> | undefined {
  return of === undefined || ageMs > maxAgeMs ? undefined : { of, ageMs };
}

function figureOf<T>(source: Fresh<T> | undefined, pick: (said: T) => number | undefined): Figure | undefined {
  const value = source && pick(source.of);
  return source === undefined || value === undefined ? undefined : { value, ageMs: source.ageMs };
}

function newest(...figures: readonly (Figure | undefined)[]): Figure | undefined {
  let best: Figure | undefined;
  for (const figure of figures)
    if (figure !== undefined && (best === undefined || figure.ageMs < best.ageMs)) best = figure;
  return best;
}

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
  const saidBy = ({ mesh, stats, statsAtMs, entry }: NodeRow): Neighbors | undefined => {
    const membersOf = (ids: readonly string[]) => new Set(ids.filter((id) => meshOf.get(id) === mesh));
    const active = fresh(stats, nowMs - statsAtMs, STATS_FRESH_MS)?.of.activeViews[mesh];
    if (active !== undefined) return { ids: membersOf(active), atMs: statsAtMs };
    return entry && { ids: membersOf(entry.record.neighbors), atMs: entry.receivedAtMs };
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
