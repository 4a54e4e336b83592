/**
 * Computes counters for whole meshes by adding up how much each node's counters grew from one report to the next. The
 * plain sum of the nodes' counters would fall whenever a node leaves, and Prometheus would interpret that as a counter
 * reset.
 *
 * A node's first report only sets the baseline, because an earlier console may already have counted its values. After a
 * node restarts, its counters begin at 0, so its next report is added in full.
 *
 * `ConsoleMetrics` owns the totals, which are limited by `MAX_MESHES` and `MAX_SERIES`. Totals are never removed,
 * because their series would disappear from Prometheus.
 */
import { added, type HistogramValue, type NodeReport, sameBounds } from "../status/report.js";
import type { MetricName } from "./catalogue.js";
import type { Exposition, Labels } from "./exposition.js";

const MAX_MESHES = 64;
/**
 * The most series per mesh. A limit is needed because nodes can report any names for frame kinds and request outcomes,
 * and each name creates new series.
 */
const MAX_SERIES = 512;

const TRAFFIC = [
  ["meshwork_mesh_frames_total", "framesSent", "sent"],
  ["meshwork_mesh_frames_total", "framesReceived", "received"],
  ["meshwork_mesh_bytes_total", "bytesSent", "sent"],
  ["meshwork_mesh_bytes_total", "bytesReceived", "received"],
] as const;

type Total = number | HistogramValue;

interface Series {
  readonly name: MetricName;
  readonly labels: Labels;
  total: Total;
}

export class MeshTotals {
  /** The totals of the counters, keyed by mesh, and then by the metric's name and Prometheus labels. */
  readonly #byMesh = new Map<string, Map<string, Series>>();

  get size(): number {
    return this.#byMesh.size;
  }

  add(report: NodeReport, before: NodeReport | undefined): void {
    const { mesh, peerRtt } = report;
    const all = this.#byMesh.get(mesh) ?? new Map<string, Series>();
    if (!this.#byMesh.has(mesh) && this.#byMesh.size >= MAX_MESHES) return;
    this.#byMesh.set(mesh, all);
    const count = (name: MetricName, more: Labels, now: Total, then: Total | undefined) => {
      const labels = { mesh, ...more };
      const key = JSON.stringify([name, labels]);
      const series = all.get(key);
      const growth = growthOf(now, then);
      if (series !== undefined) series.total = plus(series.total, growth);
      else if (all.size < MAX_SERIES) all.set(key, { name, labels, total: growth });
    };
    const restarted = before !== undefined && before.startedAtMs !== report.startedAtMs;
    const since = restarted ? undefined : (before ?? report);
    for (const kind of new Set(TRAFFIC.flatMap(([, field]) => [...(report[field]?.keys() ?? [])])))
      for (const [name, field, direction] of TRAFFIC) {
        const now = report[field]?.get(kind);
        if (now !== undefined) count(name, { kind, direction }, now, since?.[field]?.get(kind));
      }
    for (const [direction, now] of report.connectionsOpened ?? [])
      count("meshwork_mesh_connections_opened_total", { direction }, now, since?.connectionsOpened?.get(direction));
    for (const [reason, now] of report.connectionsClosed ?? [])
      count("meshwork_mesh_connections_closed_total", { reason }, now, since?.connectionsClosed?.get(reason));
    count("meshwork_mesh_probe_failures_total", {}, report.probeFailures ?? 0, since?.probeFailures);
    if (peerRtt !== undefined) count("meshwork_mesh_peer_rtt_seconds", {}, peerRtt, since?.peerRtt);
    for (const [outcome, now] of report.requests)
      count("meshwork_mesh_request_duration_seconds", { outcome }, now, since?.requests.get(outcome));
  }

  write(out: Exposition): void {
    for (const all of this.#byMesh.values())
      for (const { name, labels, total } of all.values())
        if (typeof total === "number") out.add(name, labels, total);
        else out.histogram(name, labels, total);
  }
}

/** Returns how much a counter has grown. If the counter has fallen, it was reset, so its whole value is returned. */
function growthOf(now: Total, then: Total | undefined): Total {
  if (typeof now === "number") return typeof then !== "number" || now < then ? now : now - then;
  if (typeof then !== "object" || !sameBounds(now, then) || now.count < then.count) return now;
  const bucketCounts = then.bucketCounts.map((count) => -count);
  return added(now, { bounds: then.bounds, bucketCounts, sum: -then.sum, count: -then.count });
}

/** Adds `growth` to `total`. Ignores a histogram with different bounds, which a node of another version may send. */
function plus(total: Total, growth: Total): Total {
  if (typeof total === "number" || typeof growth === "number") return Number(total) + Number(growth);
  return sameBounds(total, growth) ? added(total, growth) : total;
}
