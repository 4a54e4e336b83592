/**
 * Writes the metric families that have a `node` label. A scrape queries no node. The console has three sources for a
 * node's figures, and uses the newest value of each figure:
 * - The node renews its record at its refresh interval.
 * - It sends a report once a minute, if this console is its telemetry collector.
 * - It sends stats only while a client watches the console.
 *
 * The age of each source is exported as a metric too.
 */
import type { DirectoryEntry, NodeStats } from "@meshwork/node";
import type { Exposition, Labels } from "./exposition.js";
import type { NodeReport } from "../status/report.js";

export interface KnownNode {
  readonly id: string;
  readonly mesh: string;
  readonly type: string;
  readonly live: boolean;
  readonly record: Aged<DirectoryEntry["record"]> | undefined;
  readonly report: Aged<NodeReport> | undefined;
  readonly stats: Aged<NodeStats> | undefined;
}

export interface Aged<T> {
  readonly value: T;
  readonly ageMs: number;
}

/**
 * A node's CPU and memory use. Each figure comes from the newest of three sources: the node's gossip record, its
 * telemetry report and its live stats.
 */
export interface NodeLoad {
  readonly cpuUsedCores: number | undefined;
  readonly cpuBudgetCores: number | undefined;
  readonly memoryUsedBytes: number | undefined;
  readonly memoryBudgetBytes: number | undefined;
}

const SECOND = 1_000;

export function loadOf({ record, report, stats }: KnownNode): NodeLoad {
  const [inRecord, inReport, inStats] = [record?.value, report?.value, stats?.value];
  const newestOf = (...values: readonly (number | undefined)[]) =>
    newest([record?.ageMs, values[0]], [report?.ageMs, values[1]], [stats?.ageMs, values[2]]);
  return {
    cpuUsedCores: newestOf(inRecord?.cpuUsedCores, inReport?.cpuUsedCores, inStats?.cpuUsedCores),
    cpuBudgetCores: newestOf(inRecord?.cpuBudgetCores, inReport?.cpuBudgetCores, inStats?.cpuBudgetCores),
    memoryUsedBytes: newestOf(inRecord?.ramUsedBytes, inReport?.memoryUsedBytes, inStats?.ramUsedBytes),
    memoryBudgetBytes: newestOf(inRecord?.ramBudgetBytes, inReport?.memoryBudgetBytes, inStats?.ramBudgetBytes),
  };
}

function newest(...sources: readonly (readonly [ageMs: number | undefined, value: number | undefined])[]) {
  let best: { ageMs: number; value: number } | undefined;
  for (const [ageMs, value] of sources)
    if (ageMs !== undefined && value !== undefined && (best === undefined || ageMs < best.ageMs))
      best = { ageMs, value };
  return best?.value;
}

/** Writes one node's series. `name` becomes the `node` label, and must be unique within the scrape. */
export function writeNode(out: Exposition, name: string, node: KnownNode): void {
  const { id, mesh, type, record, report, stats } = node;
  const labels = { node: name, mesh, type };
  out.add("meshwork_node_live", labels, node.live ? 1 : 0);
  out.add("meshwork_node_info", { ...labels, id, version: record?.value.version ?? "" }, 1);
  out.add("meshwork_node_start_time_seconds", labels, seconds(record?.value.startedAtMs));
  out.add("meshwork_node_record_age_seconds", labels, seconds(record?.ageMs));
  out.add("meshwork_node_report_age_seconds", labels, seconds(report?.ageMs));
  out.add("meshwork_node_stats_age_seconds", labels, seconds(stats?.ageMs));
  const load = loadOf(node);
  out.add("meshwork_node_cpu_used_cores", labels, load.cpuUsedCores);
  out.add("meshwork_node_cpu_budget_cores", labels, load.cpuBudgetCores);
  out.add("meshwork_node_memory_used_bytes", labels, load.memoryUsedBytes);
  out.add("meshwork_node_memory_budget_bytes", labels, load.memoryBudgetBytes);
  out.add("meshwork_node_active_peers", labels, activePeersOf(node));
  for (const [direction, frames] of [
    ["sent", record?.value.framesSent],
    ["received", record?.value.framesReceived],
  ] as const)
    out.add("meshwork_node_record_frames_total", { ...labels, direction }, frames);
  writeTraffic(out, labels, node);
  if (report !== undefined) {
    writeReport(out, labels, report.value);
    writeTopics(out, labels, report.value.topics);
  }
  out.add("meshwork_node_telemetry_dropped_spans_total", labels, droppedOf(node));
  const sizeOf = (name: "mqttClients" | "mqttBehind" | "mqttWaitingBytes") =>
    newest([report?.ageMs, report?.value[name]], [stats?.ageMs, stats?.value.sizes[name]]);
  out.add("meshwork_node_mqtt_clients", labels, sizeOf("mqttClients"));
  out.add("meshwork_node_mqtt_behind_clients", labels, sizeOf("mqttBehind"));
  out.add("meshwork_node_mqtt_waiting_bytes", labels, sizeOf("mqttWaitingBytes"));
  const { overflows = {}, disk } = limitsOf(node);
  for (const [queue, count] of Object.entries(overflows))
    out.add("meshwork_node_queue_overflows_total", { ...labels, queue }, count);
  out.add("meshwork_node_disk_free_bytes", labels, disk?.freeBytes);
  out.add("meshwork_node_disk_size_bytes", labels, disk?.sizeBytes);
  out.add("meshwork_node_event_loop_delay_seconds", labels, loopDelayOf(node));
}

function writeTopics(out: Exposition, labels: Labels, topics: NodeReport["topics"]): void {
  for (const [topic, figures] of topics) {
    const own = { ...labels, topic };
    out.add("meshwork_topic_events", own, figures.events);
    out.add("meshwork_topic_bytes", own, figures.bytes);
    out.add("meshwork_topic_waiting_events", own, figures.waiting);
    out.add("meshwork_topic_waiting_age_seconds", own, figures.waitingSeconds);
    out.add("meshwork_topic_late_readers", own, figures.lateReaders);
    out.add("meshwork_topic_damaged_files", own, figures.damagedFiles);
    out.add("meshwork_topic_missing_events", own, figures.missing);
    out.add("meshwork_topic_scrub_age_seconds", own, figures.scrubAgeSeconds);
    out.add("meshwork_topic_scrub_findings", own, figures.scrubFindings);
    out.add("meshwork_topic_archive_scrub_age_seconds", own, figures.archiveScrubAgeSeconds);
    out.add("meshwork_topic_archive_objects", own, figures.archiveObjects);
    out.add("meshwork_topic_archive_bytes", own, figures.archiveBytes);
    out.add("meshwork_topic_archive_waiting_events", own, figures.archiveWaiting);
    out.add("meshwork_topic_archive_damaged_objects", own, figures.archiveDamagedObjects);
    out.add("meshwork_topic_archive_failing_seconds", own, figures.archiveFailingSeconds);
    out.add("meshwork_topic_archive_other_owner", own, figures.archiveOtherOwner);
    for (const [reader, { behind, delaySeconds }] of figures.readers ?? []) {
      out.add("meshwork_topic_reader_behind_events", { ...own, reader }, behind);
      out.add("meshwork_topic_reader_delay_seconds", { ...own, reader }, delaySeconds);
    }
    for (const [group, said] of figures.groups ?? []) {
      const ofGroup = { ...own, group };
      out.add("meshwork_topic_group_done_events", ofGroup, said.done);
      out.add("meshwork_topic_group_running_events", ofGroup, said.running);
      out.add("meshwork_topic_group_waiting_events", ofGroup, said.waiting);
      out.add("meshwork_topic_group_failed_events", ofGroup, said.failed);
      out.add("meshwork_topic_group_programs", ofGroup, said.programs);
      out.add("meshwork_topic_group_standstill_seconds", ofGroup, said.standstillSeconds);
    }
  }
}

function activePeersOf({ record, report, stats }: KnownNode): number | undefined {
  const views = stats && Object.values(stats.value.activeViews);
  const told = newest(
    [report?.ageMs, report?.value.activePeers],
    [stats?.ageMs, views?.reduce((sum, view) => sum + view.length, 0)],
  );
  return told ?? record?.value.neighbors.length;
}

function loopDelayOf({ report, stats }: KnownNode): number | undefined {
  return newest(
    [report?.ageMs, report?.value.loopDelaySeconds],
    [stats?.ageMs, seconds(stats?.value.eventLoopDelayP99Ms)],
  );
}

function droppedOf({ report, stats }: KnownNode): number | undefined {
  return newest([report?.ageMs, report?.value.droppedSpans], [stats?.ageMs, stats?.value.telemetryDropped]);
}

/** Returns the node's newest figures for queue overflows and disk space. Nodes of older versions do not report them. */
function limitsOf({ report, stats }: KnownNode): Pick<NodeStats, "overflows" | "disk"> {
  const fromStats = stats !== undefined && (report === undefined || stats.ageMs < report.ageMs) ? stats.value : {};
  if (report === undefined) return fromStats;
  const { overflows, diskFreeBytes: freeBytes, diskSizeBytes: sizeBytes } = report.value;
  const disk = freeBytes === undefined || sizeBytes === undefined ? {} : { disk: { freeBytes, sizeBytes } };
  return { overflows: Object.fromEntries(overflows), ...disk, ...fromStats };
}

function writeTraffic(out: Exposition, labels: Labels, { report, stats }: KnownNode): void {
  const fromStats = stats !== undefined && (report === undefined || stats.ageMs < report.ageMs);
  const kinds = fromStats ? Object.entries(stats.value.frames) : (report?.value.frames ?? []);
  for (const [kind, totals] of kinds) {
    const sent = { ...labels, kind, direction: "sent" };
    const received = { ...labels, kind, direction: "received" };
    out.add("meshwork_node_frames_total", sent, totals.sent);
    out.add("meshwork_node_frames_total", received, totals.received);
    out.add("meshwork_node_bytes_total", sent, totals.sentBytes);
    out.add("meshwork_node_bytes_total", received, totals.receivedBytes);
  }
}

function writeReport(out: Exposition, labels: Labels, report: NodeReport): void {
  for (const [direction, count] of report.opened)
    out.add("meshwork_node_connections_opened_total", { ...labels, direction }, count);
  for (const [reason, count] of report.closed)
    if (count > 0) out.add("meshwork_node_connections_closed_total", { ...labels, reason }, count);
  for (const [path, count] of report.paths) out.add("meshwork_node_connections", { ...labels, path }, count);
  out.add("meshwork_node_relay_clients", labels, report.relayClients);
  out.add("meshwork_node_relay_bytes_total", labels, report.relayBytes);
  out.add("meshwork_node_relay_dropped_datagrams_total", labels, report.relayDropped);
  out.add("meshwork_node_relay_refused_clients_total", labels, report.relayRefused);
  for (const { mesh, state, entries } of report.directory)
    out.add("meshwork_node_directory_entries", { ...labels, listed_mesh: mesh, state }, entries);
  if (report.peerRtt !== undefined) out.summary("meshwork_node_peer_rtt_seconds", labels, report.peerRtt);
  out.add("meshwork_node_telemetry_exported_spans_total", labels, report.exportedSpans);
}

function seconds(ms: number | undefined): number | undefined {
  return ms === undefined ? undefined : ms / SECOND;
}
