/** The figures that a node reports about itself. */
import type { StreamStats } from "./stream-types.js";
import type { TopicStats } from "./topic-types.js";

/** A node's own figures. A figure that is unknown is absent, never zero. */
export interface NodeStats {
  readonly id: string;
  readonly name: string;
  readonly mesh: string;
  readonly type: string;
  readonly uptimeMs: number;
  /** The QUIC library: `native` is this project's own, `npm` is the package `@number0/iroh`. */
  readonly binding?: "native" | "npm";
  /** Average over at least the last second. Absent if several nodes share the process. */
  readonly cpuUsedCores?: number;
  /** Absent if several nodes share the process. */
  readonly ramUsedBytes?: number;
  /** The process in which this node runs. Its figures cover all nodes in it. */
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
  /** Since the node started, all kinds together. */
  readonly framesSent: number;
  readonly framesReceived: number;
  /** Since the node started, by kind: gossip, probe, sync, stats, telemetry, request, message, stream and hello. */
  readonly frames: Readonly<
    Record<string, { sent: number; received: number; sentBytes: number; receivedBytes: number }>
  >;
  /** Measured over the last 60 s, or over the uptime if that is shorter. */
  readonly framesSentPerMinute: number;
  readonly framesReceivedPerMinute: number;
  /** Ids of the node's gossip neighbours (its HyParView active view), by mesh. */
  readonly activeViews: Readonly<Record<string, readonly string[]>>;
  /**
   * The neighbours that the node reaches only through a relay: the relay's URL by the neighbour's id. The paths to all others are direct.
   * Absent in figures from older versions.
   */
  readonly relayedLinks?: Readonly<Record<string, string>>;
  /** By mesh and name, such as `shop/prices`: the topics that the node subscribes to or has published to. Absent if there are none. */
  readonly topics?: Readonly<Record<string, TopicStats>>;
  /** The byte streams that are open now, at most 32. Absent if there are none. */
  readonly streams?: Readonly<Record<string, StreamStats>>;
  /** Absent if the node serves no relay. */
  readonly relay?: RelayStats;
  /** Number of open connections. */
  readonly connections: number;
  /** Number of connections opened since the start, by this node or by its peers. */
  readonly connectionsOpened: number;
  /** Number of live members that the node knows, in all its meshes. */
  readonly directorySize: number;
  /** 99th percentile since the last reading. Measured only while somebody watches the node's figures. */
  readonly eventLoopDelayP99Ms?: number;
  /** Absent if the event loop is hardly late, and where the system does not say it. */
  readonly eventLoopLateBecause?: LateBecause;
  /** Number of spans that could not be exported, over all destinations. */
  readonly telemetryDropped: number;
  /**
   * By queue, since the start: how many messages the node refused or lost because the queue was full. `requests` and `replies` are those of other
   * nodes, `calls` this node's own requests, `topics` messages for slow listeners, and `mqtt` messages with QoS 0 for slow MQTT clients. Absent in figures from
   * older versions.
   */
  readonly overflows?: Readonly<Record<string, number>>;
  /** The disk of the node's `dataDir`. Absent while it is unknown, and in figures from older versions. */
  readonly disk?: DiskFigures;
  /** Only a leaf has these figures. */
  readonly leaf?: LeafStats;
  /** Sizes of the node's internal collections, by name. A size that keeps growing indicates a leak. */
  readonly sizes: Readonly<Record<string, number>>;
}

/**
 * Why an event loop was late: the program computed, the machine was too busy to run it, or the process was stopped, e.g. frozen or on a machine that
 * slept.
 */
export type LateBecause = "computing" | "no-processor" | "stopped";

/** What a leaf says of its uplink. The bytes count since its start, with the headers of UDP and IP. */
export interface LeafStats {
  /** The name of the leaf's home. Absent while it has none. */
  readonly home?: string;
  /** Whether the leaf reaches its home through a relay. The bytes leave out what the relay itself costs. */
  readonly isRelayed?: boolean;
  /** Explains why the leaf has no home. */
  readonly trouble?: string;
  readonly sentBytes: number;
  readonly receivedBytes: number;
  /** The bytes of 30 days in both directions, at the rate so far. Absent in the first two minutes. */
  readonly bytesPerMonth?: number;
}

export interface DiskFigures {
  /** What ordinary processes can still use. 0 if the disk has refused to store something, until it takes something again. */
  readonly freeBytes: number;
  readonly sizeBytes: number;
}

/** The relay that a node serves. All but `clients` count since the start. */
export interface RelayStats {
  readonly clients: number;
  /** Bytes that it passed on. */
  readonly bytes: number;
  /** Datagrams that it did not pass on, because their receiver reads too slowly or the sender may not reach it. */
  readonly droppedDatagrams: number;
  readonly refusedClients: number;
}
