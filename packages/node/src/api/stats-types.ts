/** Defines the statistics that a node reports about itself. */
import type { ProblemList } from "@meshwork/base";
import type { StreamStats } from "./stream-types.js";
import type { TopicStats } from "./topic-types.js";

/** The statistics of one node. An unknown value is left out, and never reported as zero. */
export interface NodeStats {
  readonly id: string;
  readonly name: string;
  readonly mesh: string;
  readonly type: string;
  readonly uptimeMs: number;
  /** The QUIC library: `native` is this project's own, `npm` is the package `@number0/iroh`. */
  readonly binding?: "native" | "npm";
  /** The CPU use, averaged over a recent period of at least one second. Absent if several nodes share the process. */
  readonly cpuUsedCores?: number;
  /** The node's memory use. Absent if several nodes share the process. */
  readonly ramUsedBytes?: number;
  /** The statistics of the node's process. They cover all nodes in that process. */
  readonly process: {
    readonly pid: number;
    readonly shared: boolean;
    readonly cpuUsedCores: number;
    readonly rssBytes: number;
    /** Number of resources that keep the event loop alive: sockets, timers and running requests. */
    readonly handles?: number;
  };
  readonly cpuBudgetCores: number;
  readonly ramBudgetBytes: number;
  /** The number of frames of all kinds that the node has sent since it started. */
  readonly framesSent: number;
  readonly framesReceived: number;
  /**
   * The frames and bytes since the node started, by kind: gossip, probe, sync, stats, telemetry, request, message,
   * stream and hello.
   */
  readonly frames: Readonly<
    Record<string, { sent: number; received: number; sentBytes: number; receivedBytes: number }>
  >;
  /**
   * The rate at which the node has sent frames (protocol messages of any kind) over the last 60 s, or over its uptime
   * if that is shorter.
   */
  readonly framesSentPerMinute: number;
  readonly framesReceivedPerMinute: number;
  /** Ids of the node's gossip neighbours (its HyParView active view), by mesh. */
  readonly activeViews: Readonly<Record<string, readonly string[]>>;
  /**
   * Maps the id of each neighbour that is reached through a relay to the relay's URL. All other neighbours have a
   * direct path. Nodes of older versions do not report this field.
   */
  readonly relayedLinks?: Readonly<Record<string, string>>;
  /**
   * The topics that the node subscribes to or has published to, keyed by mesh and name, such as `shop/prices`. Absent
   * if there are none.
   */
  readonly topics?: Readonly<Record<string, TopicStats>>;
  /** The byte streams that are open now. At most 32 of them are listed. Absent if there are none. */
  readonly streams?: Readonly<Record<string, StreamStats>>;
  /** The statistics of the node's relay. Absent if the node serves no relay. */
  readonly relay?: RelayStats;
  /** Number of open connections. */
  readonly connections: number;
  /** Number of connections opened since the start, by this node or by its peers. */
  readonly connectionsOpened: number;
  /** Number of live members that the node knows, in all its meshes. */
  readonly directorySize: number;
  /**
   * The 99th percentile of the event loop's delay since the previous reading. It is measured only while the node's
   * statistics are being watched.
   */
  readonly eventLoopDelayP99Ms?: number;
  /**
   * The cause of the event loop's delay. Absent if the delay is small, or if the operating system does not reveal the
   * cause.
   */
  readonly eventLoopLateBecause?: LateBecause;
  /** Number of spans that could not be exported, over all destinations. */
  readonly telemetryDropped: number;
  /**
   * For each queue, the number of messages that were refused or lost because the queue was full. The counts begin when
   * the node starts. Nodes of older versions do not report this field. The queues are:
   * - `requests` and `replies`: the requests of other nodes, and the replies to them.
   * - `calls`: this node's own requests.
   * - `topics`: published messages that wait for slow subscribers.
   * - `mqtt`: messages with QoS 0 that wait for slow MQTT clients.
   */
  readonly overflows?: Readonly<Record<string, number>>;
  /**
   * The size and free space of the disk that holds the data directory. Absent until the node has measured them. Nodes
   * of older versions do not report this field.
   */
  readonly disk?: DiskFigures;
  /**
   * The requests that the Kafka port has taken since the start, by the name of their API, and the number of its
   * refusals. Absent if the node has no Kafka port.
   */
  readonly kafka?: { readonly requests: Readonly<Record<string, number>>; readonly refusals: number };
  /** The statistics of a leaf's uplink. Absent if the node is not a leaf. */
  readonly leaf?: LeafStats;
  /**
   * The node's open problems. In a mesh with an authority, only the node itself and operators get their subjects and
   * messages. Nodes of older versions do not report this field.
   */
  readonly problems?: ProblemList;
  /** Sizes of the node's internal collections, by name. A size that keeps growing indicates a leak. */
  readonly sizes: Readonly<Record<string, number>>;
}

/**
 * The cause of an event loop's delay. `computing` means that the program was busy, and `no-processor` that the machine
 * was too busy to run it. `stopped` means that the process was suspended, for example while the machine slept.
 */
export type LateBecause = "computing" | "no-processor" | "stopped";

/**
 * The statistics of a leaf's uplink. The byte counts begin when the leaf starts, and include the UDP and IP headers.
 */
export interface LeafStats {
  /** The name of the leaf's home. Absent while it has none. */
  readonly home?: string;
  /**
   * Whether the leaf reaches its home through a relay. The byte counts do not include the overhead of the relay
   * connection.
   */
  readonly isRelayed?: boolean;
  /** Explains why the leaf has no home. */
  readonly trouble?: string;
  readonly sentBytes: number;
  readonly receivedBytes: number;
  /** The traffic in both directions, extrapolated to 30 days from the rate so far. Absent in the first two minutes. */
  readonly bytesPerMonth?: number;
}

export interface DiskFigures {
  /**
   * The space that is available to unprivileged processes. After the disk has refused a write, the value is 0 until a
   * write succeeds again.
   */
  readonly freeBytes: number;
  readonly sizeBytes: number;
  /** True if the disk is read-only. `freeBytes` is then 0. */
  readonly isReadOnly?: true;
}

/**
 * The statistics of a node's relay. `clients` is the current number, and the other fields are totals since the relay
 * started.
 */
export interface RelayStats {
  readonly clients: number;
  /** The number of bytes that the relay has forwarded. */
  readonly bytes: number;
  /**
   * The number of datagrams that the relay has dropped, because the receiver read too slowly or the sender was not
   * allowed to reach that receiver.
   */
  readonly droppedDatagrams: number;
  readonly refusedClients: number;
}
