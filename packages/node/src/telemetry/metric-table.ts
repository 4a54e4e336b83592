/**
 * Describes each metric of a node in one row: its name in OpenTelemetry, its unit, its name in Prometheus, its help
 * text, and how to read its value. A row's key is the field under which the console stores the figure.
 *
 * The node's export, the console's intake, `GET /metrics` and docs/reference/metrics.md all loop over this table, in
 * its order. A new gauge therefore needs only a row, and the code that measures it.
 */
import { type GroupFigures, ownShareOf, readerName, standstillMs, type TopicReaderFigures } from "@meshwork/protocol";
import { ATTR, type MetricDefinition, SINK_METRIC } from "@meshwork/telemetry";
import type { NodeStats } from "../api/types.js";
import { counter, gauge, histogram, type Metric, topicGauge } from "./metric-row.js";

const seconds = (ms: number | undefined): number | undefined => (ms === undefined ? undefined : ms / 1_000);

/** Creates the row of one direction. Prometheus serves both directions under one name. */
function traffic(what: "frames" | "bytes", direction: "sent" | "received") {
  const [name, unit, title, help] =
    what === "frames"
      ? ["mesh.frame", "{frame}", "Frames", "Protocol messages (frames) that the node has sent and received"]
      : ["mesh.io", "By", "Application bytes", "Application bytes that the node has sent and received"];
  const field = what === "frames" ? direction : (`${direction}Bytes` as const);
  return counter(`${name}.${direction}`, unit, `meshwork_node_${what}_total`, {
    help,
    description: `${title} ${direction}`,
    label: [ATTR.operation, "kind"],
    labels: { direction },
    read: ({ frames }) => Object.entries(frames).map(([kind, totals]) => [kind, totals[field]] as const),
  });
}

/** Creates the row of one collection whose size the console needs. The size travels as a point of `collectionSizes`. */
function sizeOf(collection: string, prometheus: string, help: string, read = (of: NodeStats) => of.sizes[collection]) {
  const { name, unit } = SINK_METRIC.collectionSize;
  const attributes = { [ATTR.collection]: collection };
  return gauge(name, unit, prometheus, { help, attributes, read, exportedBy: "collectionSizes" });
}

/** Creates the row of one severity. Both severities are served under one name. */
const problems = (severity: "error" | "warning") =>
  gauge("mesh.problems", "{problem}", "meshwork_node_problems", {
    help: "Open problems of the node or leaf. The kinds are listed in docs/reference/problems.md",
    label: [ATTR.problemKind, "kind"],
    attributes: { [ATTR.problemSeverity]: severity },
    labels: { severity },
    omitsZero: true,
    zeroesEnded: true,
    read: (stats) => stats.problems && Object.entries(stats.problems.counts[severity]),
  });

const ofSinks = ({ name, unit, description: help }: MetricDefinition, prometheus: string) =>
  counter(name, unit, prometheus, { help, exportedBy: "telemetry" });

/** Only the readers that are expected to keep up with new events have metrics. */
const ofReaders = (name: string, unit: string, prometheus: string, row: Part<TopicReaderFigures>) =>
  topicGauge(name, unit, prometheus, {
    help: row.help,
    label: [ATTR.reader, "reader"],
    read: ({ keeps, readers }) =>
      keeps
        ? readers.filter(({ isConstant }) => isConstant).map((one) => [readerName(one), row.read(one)] as const)
        : undefined,
  });

const ofGroups = (name: string, unit: string, prometheus: string, row: Part<GroupFigures>) =>
  topicGauge(name, unit, prometheus, {
    help: row.help,
    label: [ATTR.group, "group"],
    read: ({ keeps, groups = [] }) =>
      keeps
        ? groups.filter(({ kind }) => kind === "group").map((one) => [one.name, row.read(one)] as const)
        : undefined,
  });

interface Part<T> {
  readonly help: string;
  readonly read: (part: T) => number;
}

export const METRIC = {
  cpuUsedCores: gauge("mesh.cpu.used", "{cpu}", "meshwork_node_cpu_used_cores", {
    help: "CPU that the process uses; absent if several nodes run in one process",
    read: (stats) => stats.cpuUsedCores,
    readRecord: (record) => record.cpuUsedCores,
  }),
  cpuBudgetCores: gauge("mesh.cpu.budget", "{cpu}", "meshwork_node_cpu_budget_cores", {
    help: "CPU use that counts as full load for the node (MESH_CPU_BUDGET)",
    read: (stats) => stats.cpuBudgetCores,
    readRecord: (record) => record.cpuBudgetCores,
  }),
  ramUsedBytes: gauge("mesh.memory.used", "By", "meshwork_node_memory_used_bytes", {
    help: "Resident memory of the process; absent if several nodes run in one process",
    read: (stats) => stats.ramUsedBytes,
    readRecord: (record) => record.ramUsedBytes,
  }),
  ramBudgetBytes: gauge("mesh.memory.budget", "By", "meshwork_node_memory_budget_bytes", {
    help: "Memory use that counts as full load for the node (MESH_RAM_BUDGET)",
    read: (stats) => stats.ramBudgetBytes,
    readRecord: (record) => record.ramBudgetBytes,
  }),
  activePeers: {
    ...sizeOf("active", "meshwork_node_active_peers", "Gossip neighbours of the node, over all topics", (stats) =>
      Object.values(stats.activeViews).reduce((sum, view) => sum + view.length, 0),
    ),
    estimate: (record) => record.neighbors.length,
  },
  recordFrames: counter("", "{frame}", "meshwork_node_record_frames_total", {
    help: "Frames of all kinds that the node has sent and received, according to its newest record",
    label: [ATTR.direction, "direction"],
    readRecord: (record) => Object.entries({ sent: record.framesSent, received: record.framesReceived }),
  }),
  framesSent: traffic("frames", "sent"),
  framesReceived: traffic("frames", "received"),
  bytesSent: traffic("bytes", "sent"),
  bytesReceived: traffic("bytes", "received"),
  connectionsOpened: counter("mesh.connection.opened", "{connection}", "meshwork_node_connections_opened_total", {
    help: "Connections that were opened between the node and its peers",
    label: [ATTR.direction, "direction"],
    measure: ({ transport }) => Object.entries(transport.counters.connectionsOpened),
  }),
  connectionsClosed: counter("mesh.connection.closed", "{connection}", "meshwork_node_connections_closed_total", {
    help: "Connections of the node that were closed",
    label: [ATTR.reason, "reason"],
    omitsZero: true,
    measure: ({ transport }) => Object.entries(transport.counters.connectionsClosed),
  }),
  paths: gauge("mesh.connection.open", "{connection}", "meshwork_node_connections", {
    help: "Connected peers, by the kind of path: direct or relay",
    label: [ATTR.path, "path"],
    measure: ({ transport }) => {
      // Looking up a peer's path takes 12 µs, and a node exports its metrics only once a minute.
      const paths = transport.peers().map(({ path }) => path?.kind);
      return ["direct", "relay"].map((kind) => [kind, paths.filter((path) => path === kind).length] as const);
    },
  }),
  relayClients: gauge("mesh.relay.clients", "{client}", "meshwork_node_relay_clients", {
    help: "Clients of the node's relay",
    read: ({ relay }) => relay?.clients,
  }),
  relayBytes: counter("mesh.relay.io", "By", "meshwork_node_relay_bytes_total", {
    help: "Bytes that the relay passed on",
    read: ({ relay }) => relay?.bytes,
  }),
  relayDropped: counter("mesh.relay.dropped", "{datagram}", "meshwork_node_relay_dropped_datagrams_total", {
    help: "Datagrams that the relay dropped",
    read: ({ relay }) => relay?.droppedDatagrams,
  }),
  relayRefused: counter("mesh.relay.refused", "{client}", "meshwork_node_relay_refused_clients_total", {
    help: "Clients that the relay refused",
    read: ({ relay }) => relay?.refusedClients,
  }),
  directoryEntries: gauge("mesh.directory.nodes", "{node}", "meshwork_node_directory_entries", {
    help: "Entries of the node's directory",
    label: [ATTR.meshId, "listed_mesh"],
    attributes: { [ATTR.nodeState]: "alive" },
    labels: { state: "alive" },
    measure: ({ members }) => members,
  }),
  peerRtt: histogram("mesh.peer.rtt", "s", "meshwork_node_peer_rtt_seconds", { help: "Round-trip times to peers" }),
  requestDuration: histogram("mesh.request.duration", "s", "", {
    help: "Time from a request to its reply, at the caller",
    label: [ATTR.outcome, "outcome"],
  }),
  probeFailures: counter("mesh.probe.failures", "{probe}", "", {
    help: "Probes that got no answer",
    measure: ({ transport }) => transport.counters.pingsUnanswered,
  }),
  exportedSpans: ofSinks(SINK_METRIC.spansExported, "meshwork_node_telemetry_exported_spans_total"),
  droppedSpans: {
    ...ofSinks(SINK_METRIC.spansDropped, "meshwork_node_telemetry_dropped_spans_total"),
    read: (stats: NodeStats) => stats.telemetryDropped,
  },
  overflows: counter("mesh.queue.overflows", "{message}", "meshwork_node_queue_overflows_total", {
    help: "Messages that the node refused or dropped because a queue was full. There are queues for requests and replies of other nodes, the node's own calls, topic listeners, and MQTT messages with QoS 0",
    label: [ATTR.collection, "queue"],
    read: ({ overflows }) => overflows && Object.entries(overflows),
  }),
  collectionSizes: gauge(SINK_METRIC.collectionSize.name, SINK_METRIC.collectionSize.unit, "", {
    help: SINK_METRIC.collectionSize.description,
    label: [ATTR.collection, "collection"],
    measure: ({ stats }) => Object.entries(stats.sizes),
  }),
  connections: sizeOf("connections", "", "Open connections", (stats) => stats.connections),
  replacedConnections: sizeOf("replacedConnections", "", "Replaced connections whose streams have not finished yet"),
  peers: sizeOf("peers", "", "Connected nodes"),
  suspected: sizeOf("directorySuspected", "", "Members that the node suspects, over all its meshes"),
  mqttClients: sizeOf("mqttClients", "meshwork_node_mqtt_clients", "Connected MQTT clients"),
  mqttBehind: sizeOf(
    "mqttBehind",
    "meshwork_node_mqtt_behind_clients",
    "MQTT clients that get their messages from the disk, because they are slow or were offline",
  ),
  mqttWaitingBytes: sizeOf(
    "mqttWaitingBytes",
    "meshwork_node_mqtt_waiting_bytes",
    "Messages in memory that MQTT clients have not confirmed",
  ),
  kafkaClients: sizeOf("kafkaClients", "meshwork_node_kafka_connections", "Open connections of Kafka clients"),
  kafkaRequests: counter("mesh.kafka.requests", "{request}", "meshwork_node_kafka_requests_total", {
    help: "Requests that the Kafka port has taken",
    label: [ATTR.operation, "api"],
    read: ({ kafka }) => kafka && Object.entries(kafka.requests),
  }),
  kafkaRefusals: counter("mesh.kafka.refusals", "{refusal}", "meshwork_node_kafka_refusals_total", {
    help: "Connections, logins and requests that the Kafka port has refused. The node's log gives the reasons",
    read: ({ kafka }) => kafka?.refusals,
  }),
  errors: problems("error"),
  warnings: problems("warning"),
  diskFreeBytes: gauge("mesh.disk.free", "By", "meshwork_node_disk_free_bytes", {
    help: "Free space on the disk of the data directory",
    read: ({ disk }) => disk?.freeBytes,
  }),
  diskSizeBytes: gauge("mesh.disk.size", "By", "meshwork_node_disk_size_bytes", {
    help: "Size of the disk of the data directory",
    read: ({ disk }) => disk?.sizeBytes,
  }),
  events: topicGauge("mesh.topic.events", "{event}", "meshwork_topic_events", {
    help: "Events of the topic that the keeper has received, including events that it has deleted since",
    read: ({ keeps, events }) => (keeps ? events : undefined),
  }),
  bytes: topicGauge("mesh.topic.bytes", "By", "meshwork_topic_bytes", {
    help: "Size of the topic on the node's disk",
    read: ({ bytes }) => bytes,
  }),
  waiting: topicGauge("mesh.topic.waiting", "{event}", "meshwork_topic_waiting_events", {
    help: "Events that the node has appended and that have not reached a keeper yet",
    read: ({ keeps, waiting }) => (keeps ? undefined : waiting),
  }),
  waitingSeconds: topicGauge("mesh.topic.waiting_age", "s", "meshwork_topic_waiting_age_seconds", {
    help: "How long the node's oldest undelivered event has waited for a keeper",
    read: ({ keeps, waitingMs = 0 }) => (keeps ? undefined : seconds(waitingMs)),
  }),
  ownShare: topicGauge("mesh.topic.own_share", "1", "", {
    help: "Share of the space for events that wait for a keeper",
    read: ownShareOf,
  }),
  lateReaders: topicGauge("mesh.topic.late_readers", "{reader}", "meshwork_topic_late_readers", {
    help: "Readers that will soon lose events to retention",
    read: ({ keeps, readers, groups = [] }) =>
      keeps ? [...readers, ...groups].filter(({ isLate }) => isLate).length : undefined,
  }),
  readerBehind: ofReaders("mesh.topic.reader_behind", "{event}", "meshwork_topic_reader_behind_events", {
    help: "Events that a reader has not processed yet, even if the reader is disconnected",
    read: ({ behind }) => behind,
  }),
  readerDelaySeconds: ofReaders("mesh.topic.reader_delay", "s", "meshwork_topic_reader_delay_seconds", {
    help: "How long the oldest unprocessed event has waited for the reader",
    read: ({ behindMs = 0 }) => behindMs / 1_000,
  }),
  groupDone: ofGroups("mesh.topic.group_done", "{event}", "meshwork_topic_group_done_events", {
    help: "Events that the group has finished. Each keeper reports the same number, so do not add them up",
    read: ({ done }) => done,
  }),
  groupRunning: ofGroups("mesh.topic.group_running", "{event}", "meshwork_topic_group_running_events", {
    help: "Events that the group's programs are running now",
    read: ({ running }) => running,
  }),
  groupWaiting: ofGroups("mesh.topic.group_waiting", "{event}", "meshwork_topic_group_waiting_events", {
    help: "Events that wait for a program of the group",
    read: ({ waiting }) => waiting,
  }),
  groupDelayed: ofGroups("mesh.topic.group_delayed", "{event}", "meshwork_topic_group_delayed_events", {
    help: "Events that the group holds back, because they are not due yet",
    read: ({ delayed = 0 }) => delayed,
  }),
  groupFailed: ofGroups("mesh.topic.group_failed", "{event}", "meshwork_topic_group_failed_events", {
    help: "Events that the group has moved to its dead-letter topic",
    read: ({ failed }) => failed,
  }),
  groupPrograms: ofGroups("mesh.topic.group_programs", "{program}", "meshwork_topic_group_programs", {
    help: "Programs that take part in the group",
    read: ({ members }) => members,
  }),
  groupStandstillSeconds: ofGroups("mesh.topic.group_standstill", "s", "meshwork_topic_group_standstill_seconds", {
    help: "How long the group has finished no event although events are waiting",
    read: (group) => standstillMs(group) / 1_000,
  }),
  damagedFiles: topicGauge("mesh.topic.damaged_files", "{file}", "meshwork_topic_damaged_files", {
    help: "Damaged files whose events the node has not yet got back from another node",
    read: ({ damagedFiles }) => damagedFiles,
  }),
  missing: topicGauge("mesh.topic.missing", "{event}", "meshwork_topic_missing_events", {
    help: "Events that the node has lost and not received again, until an operator accepts the loss",
    read: ({ missing = 0 }) => missing,
  }),
  forbidden: topicGauge("mesh.topic.forbidden", "{topic}", "meshwork_topic_forbidden", {
    help: "1 if the node is told to keep or follow the topic, although a rule forbids that",
    read: ({ isForbidden }) => (isForbidden ? 1 : 0),
  }),
  scrubAgeSeconds: topicGauge("mesh.topic.scrub.age", "s", "meshwork_topic_scrub_age_seconds", {
    help: "Time since the scrub's last finished round of the logs began",
    read: ({ scrub }) => seconds(scrub?.logs?.ageMs),
  }),
  scrubFindings: topicGauge("mesh.topic.scrub.findings", "{finding}", "meshwork_topic_scrub_findings", {
    help: "Damaged files and objects that the scrub has found since the node started",
    read: ({ scrub }) => scrub?.found,
  }),
  archiveScrubAgeSeconds: topicGauge("mesh.topic.archive.scrub_age", "s", "meshwork_topic_archive_scrub_age_seconds", {
    help: "Time since the scrub's last finished round of the archive began",
    read: ({ scrub }) => seconds(scrub?.objects?.ageMs),
  }),
  archiveObjects: topicGauge("mesh.topic.archive.objects", "{object}", "meshwork_topic_archive_objects", {
    help: "Objects in the topic's archive, as the keeper last listed them",
    read: ({ archive }) => archive?.objects,
  }),
  archiveBytes: topicGauge("mesh.topic.archive.size", "By", "meshwork_topic_archive_bytes", {
    help: "Size of the objects in the topic's archive",
    read: ({ archive }) => archive?.bytes,
  }),
  archiveWaiting: topicGauge("mesh.topic.archive.waiting", "{event}", "meshwork_topic_archive_waiting_events", {
    help: "Events that the keeper has and the archive lacks",
    read: ({ archive }) => archive?.waiting,
  }),
  archiveDamaged: topicGauge(
    "mesh.topic.archive.damaged_objects",
    "{object}",
    "meshwork_topic_archive_damaged_objects",
    {
      help: "Objects that the keeper has found damaged or missing",
      read: ({ archive }) => archive?.damagedObjects,
    },
  ),
  archiveOtherOwner: topicGauge("mesh.topic.archive.other_owner", "{archive}", "meshwork_topic_archive_other_owner", {
    help: "1 if the archive belongs to another mesh of the same name",
    read: ({ archive }) => archive && Number(archive.hasOtherOwner === true),
  }),
  archiveFailingSeconds: topicGauge("mesh.topic.archive.failing", "s", "meshwork_topic_archive_failing_seconds", {
    help: "How long the keeper's requests to the archive have been failing",
    read: ({ archive }) => archive && seconds(archive.failingMs ?? 0),
  }),
  loopDelaySeconds: gauge("mesh.event_loop.delay", "s", "meshwork_node_event_loop_delay_seconds", {
    help: "99th percentile of the event-loop delay",
    read: (stats) => seconds(stats.eventLoopDelayP99Ms),
    measure: ({ loopDelay }) => seconds(loopDelay?.p99Ms),
    explain: ({ loopDelay }) => loopDelay?.because && { [ATTR.reason]: loopDelay.because },
  }),
} satisfies Record<string, Metric>;
