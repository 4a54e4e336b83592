/**
 * Serves `GET /metrics` from the console's own counters and from `ConsoleModel`. A scrape queries no node, so it causes
 * no traffic in the mesh. status/node-status.ts explains where the nodes' figures come from. `startConsole` creates this
 * object, and stops it with `close`.
 */

import type { DirectoryChange, NodeDirectory } from "@meshwork/node";
import type { IntakePoint } from "@meshwork/telemetry/intake";
import type { Figures } from "../history/figure-history.js";
import { shownStateOf } from "../live/node-row.js";
import type { ConsoleModel } from "../model/model.js";
import { isLive } from "../schemas/node-states.js";
import { sumOf } from "../status/figures.js";
import type { NodeStatus } from "../status/node-status.js";
import { writeConsole } from "./console-families.js";
import { Exposition } from "./exposition.js";
import { HttpRequests } from "./http-requests.js";
import { type KnownNode, writeLeaf, writeNode } from "./node-families.js";
import { ReportIntake } from "./report-intake.js";

export interface ConsoleMetricsOptions {
  readonly model: ConsoleModel;
  /** The paths of all endpoints in the OpenAPI document. HTTP requests are counted per path. */
  readonly routes: readonly string[];
  readonly version: string;
  /**
   * Counts the requests that have sent telemetry to the console, by result. The counts are read at each Prometheus
   * scrape.
   */
  readonly intakeCounts: Readonly<Record<string, number>>;
  /** Returns the sizes of the collections for people and their changes. */
  readonly accessSizes?: () => Readonly<Record<string, number>>;
  /** How many nodes get their own Prometheus series. Default 250. Each node has about 60 series. */
  readonly maxNodes: number | undefined;
}

const DEFAULT_MAX_NODES = 250;
/**
 * How long the Prometheus series of a departed node are still exported. The console keeps the node's last metrics for
 * the same time.
 */
const GONE_SHOWN_MS = 600_000;
/**
 * The maximum number of series that count nodes by type. Further types are labelled "other". Nodes choose their own
 * types, so hostile nodes could otherwise create any number of series.
 */
const MAX_NODE_COUNTS = 500;

export class ConsoleMetrics {
  readonly http: HttpRequests;
  readonly #options: ConsoleMetricsOptions;
  readonly #reports: ReportIntake;
  readonly #changes: DirectoryChanges;

  constructor(options: ConsoleMetricsOptions) {
    this.#options = options;
    this.#reports = new ReportIntake(options.model.statuses);
    this.http = new HttpRequests(options.routes);
    this.#changes = new DirectoryChanges(options.model.node.directory);
    this.#changes.seen(options.model.node.mesh);
  }

  close(): void {
    this.#changes.close();
  }

  /**
   * Ingests the metric points of an OTLP request, and returns how many were rejected because they belong to no node.
   */
  take(points: readonly IntakePoint[]): number {
    const { live, clock, figures, statuses } = this.#options.model;
    const { reports, refusedPoints } = this.#reports.take(points, clock.nowMs());
    for (const report of reports) {
      live.observers.receiveReport(report.id, report.suspected);
      const status = statuses.get(report.id);
      if (status !== undefined) figures.report(report.id, figuresOf(status), clock.wallMs());
    }
    return refusedPoints;
  }

  sizes(): Readonly<Record<string, number>> {
    const { model, accessSizes } = this.#options;
    return { nodeReports: model.statuses.reporting.size, meshTotals: this.#reports.totals.size, ...accessSizes?.() };
  }

  text(): string {
    const { model, version, intakeCounts } = this.#options;
    model.live.sync();
    const nodes = this.#nodes();
    const out = new Exposition();
    this.#writeStates(out);
    this.#writeMeshes(out, nodes);
    this.#writeNodes(out, nodes);
    this.http.write(out);
    const sizes = { ...model.sizes(), ...this.sizes() };
    writeConsole(out, model, { version, intake: intakeCounts, reports: this.#reports.counts, sizes });
    return out.toString();
  }

  /**
   * Returns the live nodes first, in the order in which the console learned of them. After them come the nodes that
   * departed recently, and non-members that send reports.
   */
  #nodes(): KnownNode[] {
    const { model } = this.#options;
    const nowMs = model.clock.nowMs();
    const nodes: KnownNode[] = [];
    const gone: KnownNode[] = [];
    const listed = new Set<string>();
    for (const { id, mesh, type, state, stateSinceMs, status } of model.live.rows()) {
      if (id === null) continue;
      listed.add(id);
      if (isLive(state)) nodes.push({ id, mesh, type, live: true, status });
      else if (status.report !== undefined || nowMs - stateSinceMs <= GONE_SHOWN_MS)
        gone.push({ id, mesh, type, live: false, status });
    }
    for (const [id, status] of model.statuses.reporting) {
      const { mesh, type } = status.report!.value;
      if (!listed.has(id)) gone.push({ id, mesh, type, live: false, status });
    }
    return [...nodes, ...gone];
  }

  #writeStates(out: Exposition): void {
    const counts = new Map<string, { labels: Record<string, string>; count: number }>();
    const { live, node } = this.#options.model;
    for (const row of live.rows()) {
      const { mesh, type } = row;
      const state = shownStateOf(row, node);
      const labels = { mesh, type: counts.size < MAX_NODE_COUNTS ? type : "other", state };
      const key = `${mesh} ${labels.type} ${state}`;
      const count = counts.get(key) ?? { labels, count: 0 };
      count.count += 1;
      counts.set(key, count);
    }
    for (const { labels, count } of counts.values()) out.add("meshwork_nodes", labels, count);
  }

  #writeMeshes(out: Exposition, nodes: readonly KnownNode[]): void {
    const sinceMs = this.#options.model.clock.nowMs() - REPORTING_MS;
    const live = nodes.filter((node) => node.live);
    for (const { mesh } of live) this.#changes.seen(mesh);
    for (const mesh of this.#changes.meshes()) {
      const members = live.filter((node) => node.mesh === mesh);
      const reporting = members.filter(({ status: { report } }) => report !== undefined && report.atMs >= sinceMs);
      const total = (field: "cpuUsedCores" | "cpuBudgetCores" | "ramUsedBytes" | "ramBudgetBytes") => {
        const known = members.flatMap(({ status }) => status.last(field) ?? []);
        return known.length === 0 ? undefined : sumOf(known);
      };
      out.add("meshwork_mesh_live_nodes", { mesh }, members.length);
      out.add("meshwork_mesh_reporting_nodes", { mesh }, reporting.length);
      out.add("meshwork_mesh_cpu_used_cores", { mesh }, total("cpuUsedCores"));
      out.add("meshwork_mesh_cpu_budget_cores", { mesh }, total("cpuBudgetCores"));
      out.add("meshwork_mesh_memory_used_bytes", { mesh }, total("ramUsedBytes"));
      out.add("meshwork_mesh_memory_budget_bytes", { mesh }, total("ramBudgetBytes"));
    }
    this.#changes.write(out);
    this.#reports.totals.write(out);
  }

  /**
   * Writes the Prometheus series of the first `maxNodes` nodes. A node that joins later does not displace a node that
   * is already exported.
   */
  #writeNodes(out: Exposition, nodes: readonly KnownNode[]): void {
    const nowMs = this.#options.model.clock.nowMs();
    const names = new Set<string>();
    for (const node of nodes.slice(0, this.#options.maxNodes ?? DEFAULT_MAX_NODES)) {
      const name = uniqueName(node, names);
      names.add(name);
      writeNode(out, name, node, nowMs);
    }
    const { known } = this.#options.model.problems.leaves;
    for (const leaf of known.slice(0, this.#options.maxNodes ?? DEFAULT_MAX_NODES)) writeLeaf(out, leaf);
    out.add("meshwork_console_nodes_exported", {}, names.size);
    out.add("meshwork_console_nodes_left_out", {}, nodes.length - names.size);
  }
}

/** Returns the figures for the next point of a node's charts. */
function figuresOf(status: NodeStatus): Figures {
  const ended = [...(status.report?.value.requests.values() ?? [])];
  return {
    cpuUsedCores: status.last("cpuUsedCores"),
    ramUsedBytes: status.last("ramUsedBytes"),
    framesSent: sumOf(status.last("framesSent")?.values()),
    framesReceived: sumOf(status.last("framesReceived")?.values()),
    requests: { count: sumOf(ended.map(({ count }) => count)), sumMs: 1_000 * sumOf(ended.map(({ sum }) => sum)) },
  };
}

/**
 * Returns the node's name, with more digits of its id if the name is already taken. Two series with the same labels
 * would break the whole scrape.
 */
function uniqueName({ id, mesh, type }: KnownNode, taken: ReadonlySet<string>): string {
  for (const digits of [6, 12, 24]) {
    const name = `${mesh}.${type}.${id.slice(0, digits)}`;
    if (!taken.has(name)) return name;
  }
  return `${mesh}.${type}.${id}`;
}

/**
 * A node counts as reporting if the console received its metrics at most this long ago. By default, a node sends its
 * metrics three times in this period.
 */
const REPORTING_MS = 180_000;

const MAX_MESHES = 64;
/**
 * The kinds of directory changes. Their counters start at 0, so that Prometheus sees the first death as an increase and
 * not as a new series.
 */
const KINDS = ["joined", "updated", "left", "dead", "expired", "suspected", "refuted"] as const;

/**
 * Counts the changes of the console's directory by mesh and by kind, such as joined, left or dead. `ConsoleMetrics`
 * creates and closes this object. It holds one counter per kind for up to `MAX_MESHES` meshes. Counters are never
 * removed, because their series would disappear from Prometheus.
 */
class DirectoryChanges {
  readonly #byMesh = new Map<string, Map<string, number>>();
  readonly #unsubscribe: () => void;
  #missed = 0;

  constructor(directory: NodeDirectory) {
    for (const { mesh } of directory.entries()) this.seen(mesh);
    this.#unsubscribe = directory.onChange((change) => this.#count(change));
  }

  close(): void {
    this.#unsubscribe();
  }

  /**
   * Creates the counters of a mesh's directory changes. They are exported from now on, even if the mesh has no members
   * left.
   */
  seen(mesh: string): void {
    if (!this.#byMesh.has(mesh) && this.#byMesh.size < MAX_MESHES)
      this.#byMesh.set(mesh, new Map(KINDS.map((kind) => [kind, 0])));
  }

  meshes(): IterableIterator<string> {
    return this.#byMesh.keys();
  }

  #count(change: DirectoryChange): void {
    if (change.kind === "lagged") {
      this.#missed += change.missed;
      return;
    }
    this.seen(change.entry.mesh);
    const kinds = this.#byMesh.get(change.entry.mesh);
    const before = kinds?.get(change.kind);
    if (before !== undefined) kinds?.set(change.kind, before + 1);
  }

  write(out: Exposition): void {
    for (const [mesh, kinds] of this.#byMesh)
      for (const [change, count] of kinds) out.add("meshwork_mesh_changes_total", { mesh, change }, count);
    out.add("meshwork_console_directory_missed_changes_total", {}, this.#missed);
  }
}
