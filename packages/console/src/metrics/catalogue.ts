/**
 * Lists all metric families that `GET /metrics` may serve, with their type, help text and labels.
 * docs/monitoring/metrics.md is generated from this list. Names follow Prometheus's conventions: base units, `_total`
 * only for counters, and `_cores` for CPU cores as in Kubernetes.
 *
 * To limit cardinality, families with a `node` label are exported for at most `maxNodes` nodes (console-metrics.ts).
 * The labels for meshes, types, kinds and reasons need no limit here, because the console already limits their distinct
 * values when it receives them.
 */
export interface MetricFamily {
  readonly type: "gauge" | "counter" | "histogram" | "summary";
  readonly help: string;
  readonly labels: readonly string[];
}

const familyOf =
  (type: MetricFamily["type"]) =>
  (help: string, ...labels: readonly string[]): MetricFamily => ({ type, help, labels });
const [gauge, counter] = [familyOf("gauge"), familyOf("counter")];
const [histogram, summary] = [familyOf("histogram"), familyOf("summary")];

const NODE = ["node", "mesh", "type"];
const GROUP = [...NODE, "topic", "group"];

const MESH_FAMILIES = {
  meshwork_nodes: gauge(
    "Nodes in each state, including up to 256 nodes that departed within the last 24 hours",
    "mesh",
    "type",
    "state",
  ),
  meshwork_mesh_live_nodes: gauge("Live nodes in the console's directory", "mesh"),
  meshwork_mesh_reporting_nodes: gauge(
    "Live nodes that have sent their metrics to the console within the last three minutes",
    "mesh",
  ),
  meshwork_mesh_changes_total: counter(
    "Changes of the console's directory: joined, left, dead, expired, suspected, refuted, updated",
    "mesh",
    "change",
  ),
  meshwork_mesh_cpu_used_cores: gauge("CPU that the live nodes use", "mesh"),
  meshwork_mesh_cpu_budget_cores: gauge("CPU budget of the live nodes", "mesh"),
  meshwork_mesh_memory_used_bytes: gauge("Resident memory of the live nodes", "mesh"),
  meshwork_mesh_memory_budget_bytes: gauge("Memory budget of the live nodes", "mesh"),
  meshwork_mesh_frames_total: counter(
    "Protocol messages (frames) sent and received by the nodes that report metrics to the console",
    "mesh",
    "kind",
    "direction",
  ),
  meshwork_mesh_bytes_total: counter(
    "Application bytes sent and received by the nodes that report metrics to the console",
    "mesh",
    "kind",
    "direction",
  ),
  meshwork_mesh_connections_opened_total: counter(
    "Opened connections of the nodes that send metrics to the console",
    "mesh",
    "direction",
  ),
  meshwork_mesh_connections_closed_total: counter(
    "Closed connections of the nodes that send metrics to the console",
    "mesh",
    "reason",
  ),
  meshwork_mesh_probe_failures_total: counter(
    "Unanswered liveness probes of the nodes that send metrics to the console",
    "mesh",
  ),
  meshwork_mesh_peer_rtt_seconds: histogram(
    "Round-trip times to peers, measured by the nodes that send metrics to the console",
    "mesh",
  ),
  meshwork_mesh_request_duration_seconds: histogram(
    "Time from request to reply, measured by the caller",
    "mesh",
    "outcome",
  ),
};

const NODE_FAMILIES = {
  meshwork_node_live: gauge("1 if the console's directory lists the node as live, otherwise 0", ...NODE),
  meshwork_node_info: gauge("Always 1. The labels give the node's id and version", ...NODE, "id", "version"),
  meshwork_node_start_time_seconds: gauge("Unix time at which the node started, by its own clock", ...NODE),
  meshwork_node_record_age_seconds: gauge(
    "Age of the newest record with which the node has announced itself to the mesh",
    ...NODE,
  ),
  meshwork_node_report_age_seconds: gauge(
    "Time since the node last sent its metrics; absent if none reach this console",
    ...NODE,
  ),
  meshwork_node_stats_age_seconds: gauge(
    "Age of the newest statistics, sent only while a client watches the console",
    ...NODE,
  ),
  meshwork_node_cpu_used_cores: gauge("CPU that the process uses; absent if several nodes run in one process", ...NODE),
  meshwork_node_cpu_budget_cores: gauge("CPU use that counts as full load for the node (MESH_CPU_BUDGET)", ...NODE),
  meshwork_node_memory_used_bytes: gauge(
    "Resident memory of the process; absent if several nodes run in one process",
    ...NODE,
  ),
  meshwork_node_memory_budget_bytes: gauge(
    "Memory use that counts as full load for the node (MESH_RAM_BUDGET)",
    ...NODE,
  ),
  meshwork_node_active_peers: gauge("Gossip neighbours of the node, over all topics", ...NODE),
  meshwork_node_record_frames_total: counter(
    "Frames of all kinds that the node has sent and received, according to its newest record",
    ...NODE,
    "direction",
  ),
  meshwork_node_frames_total: counter(
    "Protocol messages (frames) that the node has sent and received",
    ...NODE,
    "kind",
    "direction",
  ),
  meshwork_node_bytes_total: counter(
    "Application bytes that the node has sent and received",
    ...NODE,
    "kind",
    "direction",
  ),
  meshwork_node_connections_opened_total: counter(
    "Connections that were opened between the node and its peers",
    ...NODE,
    "direction",
  ),
  meshwork_node_connections_closed_total: counter("Connections of the node that were closed", ...NODE, "reason"),
  meshwork_node_connections: gauge("Connected peers, by the kind of path: direct or relay", ...NODE, "path"),
  meshwork_node_relay_clients: gauge("Clients of the node's relay", ...NODE),
  meshwork_node_relay_bytes_total: counter("Bytes that the relay passed on", ...NODE),
  meshwork_node_relay_dropped_datagrams_total: counter("Datagrams that the relay dropped", ...NODE),
  meshwork_node_relay_refused_clients_total: counter("Clients that the relay refused", ...NODE),
  meshwork_node_directory_entries: gauge("Entries of the node's directory", ...NODE, "listed_mesh", "state"),
  meshwork_node_peer_rtt_seconds: summary("Round-trip times to peers", ...NODE),
  meshwork_node_telemetry_exported_spans_total: counter("Spans delivered to collectors", ...NODE),
  meshwork_node_telemetry_dropped_spans_total: counter("Spans lost on the way to collectors", ...NODE),
  meshwork_node_queue_overflows_total: counter(
    "Messages that the node refused or dropped because a queue was full. There are queues for requests and replies of other nodes, the node's own calls, topic listeners, and MQTT messages with QoS 0",
    ...NODE,
    "queue",
  ),
  meshwork_node_mqtt_clients: gauge("Connected MQTT clients", ...NODE),
  meshwork_node_mqtt_behind_clients: gauge(
    "MQTT clients that get their messages from the disk, because they are slow or were offline",
    ...NODE,
  ),
  meshwork_node_mqtt_waiting_bytes: gauge("Messages in memory that MQTT clients have not confirmed", ...NODE),
  meshwork_node_disk_free_bytes: gauge("Free space on the disk of the data directory", ...NODE),
  meshwork_node_disk_size_bytes: gauge("Size of the disk of the data directory", ...NODE),
  meshwork_topic_events: gauge(
    "Events of the topic that the keeper has received, including events that it has deleted since",
    ...NODE,
    "topic",
  ),
  meshwork_topic_bytes: gauge("Size of the topic on the node's disk", ...NODE, "topic"),
  meshwork_topic_waiting_events: gauge(
    "Events that the node has appended and that have not reached a keeper yet",
    ...NODE,
    "topic",
  ),
  meshwork_topic_waiting_age_seconds: gauge(
    "How long the node's oldest undelivered event has waited for a keeper",
    ...NODE,
    "topic",
  ),
  meshwork_topic_late_readers: gauge("Readers that will soon lose events to retention", ...NODE, "topic"),
  meshwork_topic_reader_behind_events: gauge(
    "Events that a reader has not processed yet, even if the reader is disconnected",
    ...NODE,
    "topic",
    "reader",
  ),
  meshwork_topic_reader_delay_seconds: gauge(
    "How long the oldest unprocessed event has waited for the reader",
    ...NODE,
    "topic",
    "reader",
  ),
  meshwork_topic_group_done_events: gauge(
    "Events that the group has finished. Each keeper reports the same number, so do not add them up",
    ...GROUP,
  ),
  meshwork_topic_group_running_events: gauge("Events that the group's programs are running now", ...GROUP),
  meshwork_topic_group_waiting_events: gauge("Events that wait for a program of the group", ...GROUP),
  meshwork_topic_group_failed_events: gauge("Events that the group has moved to its dead-letter topic", ...GROUP),
  meshwork_topic_group_programs: gauge("Programs that take part in the group", ...GROUP),
  meshwork_topic_group_standstill_seconds: gauge(
    "How long the group has finished no event although events are waiting",
    ...GROUP,
  ),
  meshwork_topic_damaged_files: gauge(
    "Damaged files whose events the node has not yet got back from another node",
    ...NODE,
    "topic",
  ),
  meshwork_topic_missing_events: gauge(
    "Events that the node has lost and not received again, until an operator accepts the loss",
    ...NODE,
    "topic",
  ),
  meshwork_topic_scrub_age_seconds: gauge(
    "Time since the scrub's last finished round of the logs began",
    ...NODE,
    "topic",
  ),
  meshwork_topic_scrub_findings: gauge(
    "Damaged files and objects that the scrub has found since the node started",
    ...NODE,
    "topic",
  ),
  meshwork_topic_archive_scrub_age_seconds: gauge(
    "Time since the scrub's last finished round of the archive began",
    ...NODE,
    "topic",
  ),
  meshwork_topic_archive_objects: gauge(
    "Objects in the topic's archive, as the keeper last listed them",
    ...NODE,
    "topic",
  ),
  meshwork_topic_archive_bytes: gauge("Size of the objects in the topic's archive", ...NODE, "topic"),
  meshwork_topic_archive_waiting_events: gauge("Events that the keeper has and the archive lacks", ...NODE, "topic"),
  meshwork_topic_archive_damaged_objects: gauge(
    "Objects that the keeper has found damaged or missing",
    ...NODE,
    "topic",
  ),
  meshwork_topic_archive_other_owner: gauge(
    "1 if the archive belongs to another mesh of the same name",
    ...NODE,
    "topic",
  ),
  meshwork_topic_archive_failing_seconds: gauge(
    "How long the keeper's requests to the archive have been failing",
    ...NODE,
    "topic",
  ),
  meshwork_node_event_loop_delay_seconds: gauge("99th percentile of the event-loop delay", ...NODE),
};

const CONSOLE_FAMILIES = {
  meshwork_console_info: gauge("Always 1. The labels give the console's node and version", "node", "version"),
  meshwork_console_nodes_exported: gauge("Nodes for which the console exports per-node metrics"),
  meshwork_console_nodes_left_out: gauge(
    "Nodes for which the console exports no per-node metrics, because the mesh has too many nodes",
  ),
  meshwork_console_reports_total: counter(
    "Metric reports from nodes that the console has taken, or has refused because of an invalid identity",
    "result",
  ),
  meshwork_console_directory_missed_changes_total: counter(
    "Membership changes that the console has skipped because it could not keep up",
  ),
  meshwork_console_event_loop_active_seconds_total: counter("Busy time of the console's event loop"),
  meshwork_console_stream_clients: gauge("Open live streams (server-sent events)"),
  meshwork_console_http_requests_total: counter(
    "HTTP requests to the console. The route `page` counts the page's files, and `unknown` counts paths without an endpoint. Status 0 means that the caller disconnected early",
    "method",
    "route",
    "status",
  ),
  meshwork_console_http_request_duration_seconds: summary(
    "Time from a request's headers to the end of the answer, without live streams",
    "route",
  ),
  meshwork_console_connections_refused_total: counter("Connections closed at once because too many were open"),
  meshwork_console_intake_requests_total: counter(
    "Telemetry requests to the console. Results that end in `OverMesh` came over the mesh instead of HTTP",
    "result",
  ),
  meshwork_console_alerts: gauge(
    "Alerts that are not resolved. The labels `node` and `mesh` are empty if the alert is not about a node or a mesh",
    "code",
    "title",
    "severity",
    "node",
    "mesh",
  ),
  meshwork_console_sites: gauge(
    "Sites in the roster of a mesh: silent, unknown, away, stopped, invited, present or retired",
    "mesh",
    "state",
  ),
  meshwork_console_roster_known: gauge("1 while a keeper of the mesh's roster answers, and 0 while none does", "mesh"),
  meshwork_console_webhook_messages_total: counter("Alerts for the webhook: delivered, or lost", "result"),
  meshwork_console_trace_store_traces: gauge("Traces in the trace store"),
  meshwork_console_trace_store_spans: gauge("Spans in the trace store"),
  meshwork_console_trace_store_limit_spans: gauge("Limit of spans in the trace store"),
  meshwork_console_trace_store_bytes: gauge("Estimated size of the trace store"),
  meshwork_console_trace_store_limit_bytes: gauge("Size limit of the trace store"),
  meshwork_console_trace_store_received_spans_total: counter("Spans that the trace store has accepted"),
  meshwork_console_trace_store_evicted_spans_total: counter("Spans removed with the oldest traces to make room"),
  meshwork_console_trace_store_rejected_spans_total: counter(
    "Spans refused because their trace or request was too large",
  ),
  meshwork_console_history_bytes: gauge("Estimated size of the console's history of the mesh"),
  meshwork_console_history_limit_bytes: gauge("Size limit of the console's history of the mesh"),
  meshwork_console_history_evicted_entries_total: counter(
    "Entries that were removed from the history early to make room",
  ),
  meshwork_console_supervised_processes: gauge("Node processes that `mesh up` has started, in each state", "state"),
  meshwork_console_supervised_age_seconds: gauge(
    "Time since the console last got the list of processes from `mesh up`",
  ),
  meshwork_console_collection_items: gauge(
    "Items in each internal collection of the console. A number that only grows indicates a leak",
    "collection",
  ),
  process_cpu_seconds_total: counter("User and system CPU time of the console's process"),
  process_resident_memory_bytes: gauge("Resident memory of the console's process"),
  nodejs_heap_size_used_bytes: gauge("JavaScript heap, including garbage"),
  nodejs_external_memory_bytes: gauge("Memory of JavaScript objects outside the heap"),
  process_start_time_seconds: gauge("Start time of the console's process"),
};

export const METRIC_FAMILIES = { ...MESH_FAMILIES, ...NODE_FAMILIES, ...CONSOLE_FAMILIES };
export type MetricName = keyof typeof METRIC_FAMILIES;
