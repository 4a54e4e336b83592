/**
 * The names of all spans, attributes and metrics of nodes. The console and the tests use these constants, too.
 *
 * - If OpenTelemetry defines a name (`service.name`, `error.type`) or a unit (UCUM), it is used.
 *   `@opentelemetry/semantic-conventions` is not a dependency, because it takes 10 MB.
 * - Node ids and addresses appear only on spans, because the attributes of a metric must have few distinct values.
 * - No attribute contains key material.
 */

/** Span names. */
export const SPAN = {
  nodeReady: "mesh.node.ready",
  nodeStopping: "mesh.node.stopping",
  bootIdentityLoaded: "mesh.boot.identity_loaded",
  bootIdentityMinted: "mesh.boot.identity_minted",
  bootEndpointCreated: "mesh.boot.endpoint_created",
  bootAlpnRegistered: "mesh.boot.alpn_registered",
  bootGossipStarted: "mesh.boot.gossip_started",
  bootAcceptLoopStarted: "mesh.boot.accept_loop_started",
  peerDiscovered: "mesh.peer.discovered",
  peerConnected: "mesh.peer.connected",
  peerDisconnected: "mesh.peer.disconnected",
  peerSuspected: "mesh.peer.suspected",
  peerDead: "mesh.peer.dead",
  peerRefuted: "mesh.peer.refuted",
  /** The connection to a neighbour changed between a direct path and a relay. */
  pathChanged: "mesh.path.changed",
  homeRelayChanged: "mesh.relay.changed",
  /** The addresses that the node publishes have changed. */
  addressesChanged: "mesh.addresses.changed",
  seedRetry: "mesh.seed.retry",
  seedGiveup: "mesh.seed.giveup",
  directorySynced: "mesh.directory.synced",
  stalenessPruned: "mesh.staleness.pruned",
  /** The sender's span of a message. */
  messageSent: "mesh.message.sent",
  /** The receiver's span of a message. It is in the same trace as the sender's span. */
  messageReceived: "mesh.message.received",
  /**
   * Like `messageSent`, for meshwork's built-in requests such as `mesh.directory`. They are not application traffic, so
   * the console leaves them out of its graph of calls between services.
   */
  systemSent: "mesh.system.sent",
  systemReceived: "mesh.system.received",
} as const;

/** The boot steps in order. A new node has `identity_minted` instead of `identity_loaded`. */
export const BOOT_STEPS = [
  SPAN.bootIdentityLoaded,
  SPAN.bootEndpointCreated,
  SPAN.bootAlpnRegistered,
  SPAN.bootGossipStarted,
  SPAN.bootAcceptLoopStarted,
] as const;

/** Attribute keys of spans, metrics and resources. */
export const ATTR = {
  serviceName: "service.name",
  serviceVersion: "service.version",
  /** The node's id, under OpenTelemetry's standard key, which other tools recognize. */
  serviceInstanceId: "service.instance.id",
  processPid: "process.pid",
  meshId: "mesh.id",
  nodeName: "mesh.node.name",
  nodeId: "mesh.node.id",
  nodeType: "mesh.node.type",
  nodeState: "mesh.node.state",
  bindAddress: "mesh.bind.address",
  /** Which build of the QUIC library the node uses: meshwork's own (`native`) or the one from npm (`npm`). */
  binding: "mesh.binding",
  alpn: "mesh.alpn",
  /** The path of a file, or the kind of a connection's path (`direct` or `relay`). */
  path: "mesh.path",
  /** The URL of a relay, or `none`. */
  relay: "mesh.relay.url",
  addresses: "mesh.addresses",
  reason: "mesh.reason",
  bootStalled: "mesh.boot.stalled",
  bootStalledStep: "mesh.boot.stalled_step",
  bootFailedStep: "mesh.boot.failed_step",
  bootLate: "mesh.boot.late",
  peerId: "mesh.peer.id",
  peerName: "mesh.peer.name",
  peerSource: "mesh.peer.source",
  /** Ids of the nodes that signed an obituary. The first one issued it. */
  accusedBy: "mesh.peer.accused_by",
  direction: "mesh.direction",
  seed: "mesh.seed",
  attempt: "mesh.attempt",
  delayMs: "mesh.delay_ms",
  topic: "mesh.topic",
  /** The name of a node that reads a topic. */
  reader: "mesh.reader",
  /** The name of a group that shares the work of a topic. */
  group: "mesh.group",
  bytes: "mesh.bytes",
  /** True for byte streams, whose spans last as long as the stream is open. */
  stream: "mesh.stream",
  entries: "mesh.entries",
  removed: "mesh.removed",
  durationMs: "mesh.duration_ms",
  /** How long the node's event loop was busy during a call. It is set only for calls that took at least 10 ms. */
  loopBusyMs: "mesh.loop.busy_ms",
  /** How long a one-way message waited until the node had a free slot for its handler. */
  queuedMs: "mesh.queued_ms",
  operation: "mesh.operation",
  /** The target of a call as `<mesh>.<type>`. It is set only if the caller chose the target by mesh and type. */
  selector: "mesh.selector",
  outcome: "mesh.outcome",
  collection: "mesh.collection.name",
  sink: "mesh.telemetry.sink",
  errorType: "error.type",
} as const;
export type AttributeKey = (typeof ATTR)[keyof typeof ATTR];

type MetricKind = "counter" | "gauge" | "histogram";

/** A metric with its OpenTelemetry name, its UCUM unit, its instrument and the only attribute keys that it may have. */
export interface MetricDefinition {
  readonly name: string;
  readonly unit: string;
  readonly kind: MetricKind;
  readonly description: string;
  readonly attributes: readonly AttributeKey[];
}

const metric =
  (kind: MetricKind) =>
  (name: string, unit: string, description: string, attributes: readonly AttributeKey[] = []): MetricDefinition => {
    return { name, unit, kind, description, attributes };
  };
const counter = metric("counter");
const gauge = metric("gauge");
const histogram = metric("histogram");
const groupGauge = (figure: string, unit: string, description: string) =>
  gauge(`mesh.topic.group_${figure}`, unit, description, [ATTR.topic, ATTR.group]);

export const METRIC = {
  framesSent: counter("mesh.frame.sent", "{frame}", "Frames sent", [ATTR.operation]),
  framesReceived: counter("mesh.frame.received", "{frame}", "Frames received", [ATTR.operation]),
  bytesSent: counter("mesh.io.sent", "By", "Application bytes sent", [ATTR.operation]),
  bytesReceived: counter("mesh.io.received", "By", "Application bytes received", [ATTR.operation]),
  requestDuration: histogram("mesh.request.duration", "s", "Time from a request to its reply, at the caller", [
    ATTR.operation,
    ATTR.outcome,
  ]),
  peerRtt: histogram("mesh.peer.rtt", "s", "Round-trip time to peers, measured by probes"),
  probeFailures: counter("mesh.probe.failures", "{probe}", "Probes that got no answer", [ATTR.reason]),
  directoryNodes: gauge("mesh.directory.nodes", "{node}", "Members in the directory", [ATTR.meshId, ATTR.nodeState]),
  connectionsOpened: counter("mesh.connection.opened", "{connection}", "Connections opened", [
    ATTR.direction,
    ATTR.reason,
  ]),
  connectionsClosed: counter("mesh.connection.closed", "{connection}", "Connections closed", [ATTR.reason]),
  connections: gauge("mesh.connection.open", "{connection}", "Peers connected directly or through a relay", [
    ATTR.path,
  ]),
  relayClients: gauge("mesh.relay.clients", "{client}", "Clients of the node's relay"),
  relayBytes: counter("mesh.relay.io", "By", "Bytes that the node's relay passed on"),
  relayDropped: counter("mesh.relay.dropped", "{datagram}", "Datagrams that the node's relay dropped"),
  relayRefused: counter("mesh.relay.refused", "{client}", "Clients that the node's relay refused"),
  collectionSize: gauge("mesh.collection.size", "{item}", "Items in a long-lived collection", [ATTR.collection]),
  queueOverflows: counter("mesh.queue.overflows", "{message}", "Messages refused or lost because a queue was full", [
    ATTR.collection,
  ]),
  diskFree: gauge("mesh.disk.free", "By", "Free space on the disk of the data directory"),
  diskSize: gauge("mesh.disk.size", "By", "Size of the disk of the data directory"),
  topicEvents: gauge("mesh.topic.events", "{event}", "Events of a kept topic that this keeper has or had", [
    ATTR.topic,
  ]),
  topicBytes: gauge("mesh.topic.bytes", "By", "What the node stores of a kept topic", [ATTR.topic]),
  topicWaiting: gauge("mesh.topic.waiting", "{event}", "Own events that no keeper has", [ATTR.topic]),
  topicWaitingAge: gauge("mesh.topic.waiting_age", "s", "How long the oldest of them has waited", [ATTR.topic]),
  topicOwnShare: gauge("mesh.topic.own_share", "1", "Share of the space for events that wait for a keeper", [
    ATTR.topic,
  ]),
  topicLateReaders: gauge("mesh.topic.late_readers", "{reader}", "Readers that will soon lose events to retention", [
    ATTR.topic,
  ]),
  topicReaderBehind: gauge(
    "mesh.topic.reader_behind",
    "{event}",
    "Events that a reader has not taken yet, also while it is away",
    [ATTR.topic, ATTR.reader],
  ),
  topicReaderDelay: gauge("mesh.topic.reader_delay", "s", "How long the oldest of these events has been there", [
    ATTR.topic,
    ATTR.reader,
  ]),
  groupDone: groupGauge("done", "{event}", "Events that the group has done"),
  groupRunning: groupGauge("running", "{event}", "Events that its programs run"),
  groupWaiting: groupGauge("waiting", "{event}", "Events that wait for one of its programs"),
  groupFailed: groupGauge("failed", "{event}", "Events that failed for good and were set aside"),
  groupPrograms: groupGauge("programs", "{program}", "Programs that take part in the group"),
  groupStandstill: groupGauge("standstill", "s", "How long events have waited while the group has done none"),
  topicDamagedFiles: gauge(
    "mesh.topic.damaged_files",
    "{file}",
    "Damaged files whose events no other node has given again",
    [ATTR.topic],
  ),
  topicMissing: gauge("mesh.topic.missing", "{event}", "Events that the node has lost and not received again", [
    ATTR.topic,
  ]),
  scrubAge: gauge("mesh.topic.scrub.age", "s", "Time since the scrub's last finished round of the logs began", [
    ATTR.topic,
  ]),
  scrubFindings: gauge(
    "mesh.topic.scrub.findings",
    "{finding}",
    "Damaged files and objects that the scrub has found since the start",
    [ATTR.topic],
  ),
  archiveScrubAge: gauge(
    "mesh.topic.archive.scrub_age",
    "s",
    "Time since the scrub's last finished round of the archive began",
    [ATTR.topic],
  ),
  archiveObjects: gauge(
    "mesh.topic.archive.objects",
    "{object}",
    "Objects in the topic's archive, as the keeper last listed them",
    [ATTR.topic],
  ),
  archiveBytes: gauge("mesh.topic.archive.size", "By", "Size of the objects in the topic's archive", [ATTR.topic]),
  archiveWaiting: gauge("mesh.topic.archive.waiting", "{event}", "Events that the keeper has and the archive lacks", [
    ATTR.topic,
  ]),
  archiveDamagedObjects: gauge(
    "mesh.topic.archive.damaged_objects",
    "{object}",
    "Objects that the keeper has found damaged or missing",
    [ATTR.topic],
  ),
  archiveOtherOwner: gauge(
    "mesh.topic.archive.other_owner",
    "{archive}",
    "1 if the archive belongs to another mesh of the same name",
    [ATTR.topic],
  ),
  archiveFailingSeconds: gauge(
    "mesh.topic.archive.failing",
    "s",
    "How long the keeper's requests to the archive have been failing",
    [ATTR.topic],
  ),
  cpuUsed: gauge("mesh.cpu.used", "{cpu}", "CPU cores used by the process"),
  cpuBudget: gauge("mesh.cpu.budget", "{cpu}", "CPU cores that the node may use"),
  memoryUsed: gauge("mesh.memory.used", "By", "Resident memory of the process"),
  memoryBudget: gauge("mesh.memory.budget", "By", "Memory that the node may use"),
  eventLoopDelay: gauge("mesh.event_loop.delay", "s", "Delay of the event loop, 99th percentile of the last interval", [
    ATTR.reason,
  ]),
  spansExported: counter("mesh.telemetry.spans.exported", "{span}", "Spans that a collector accepted", [ATTR.sink]),
  spansDropped: counter("mesh.telemetry.spans.dropped", "{span}", "Spans that did not reach a collector", [ATTR.sink]),
};
