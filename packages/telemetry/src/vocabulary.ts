/**
 * The names of all spans and attributes of nodes. The console and the tests use these constants, too.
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
  problemKind: "mesh.problem.kind",
  problemSeverity: "mesh.problem.severity",
  sink: "mesh.telemetry.sink",
  errorType: "error.type",
} as const;
export type AttributeKey = (typeof ATTR)[keyof typeof ATTR];

/** A metric with its OpenTelemetry name and its UCUM unit. */
export interface MetricDefinition {
  readonly name: string;
  readonly unit: string;
  readonly description: string;
}

/** The metrics that this package measures itself, for each collector. The package `node` has the table of all metrics. */
export const SINK_METRIC = {
  spansExported: {
    name: "mesh.telemetry.spans.exported",
    unit: "{span}",
    description: "Spans delivered to collectors",
  },
  spansDropped: {
    name: "mesh.telemetry.spans.dropped",
    unit: "{span}",
    description: "Spans lost on the way to collectors",
  },
  collectionSize: { name: "mesh.collection.size", unit: "{item}", description: "Items in a long-lived collection" },
} satisfies Record<string, MetricDefinition>;
