/**
 * The input of the alert rules: measured figures, each with its age. A figure that is missing or too old is undefined,
 * and no rule treats an undefined figure as healthy.
 */

import type { TopicFigures } from "@meshwork/protocol";
import type { DeathFacts } from "../live/deaths.js";
import type { CallFacts } from "../store/service-graph.js";

export interface Figure {
  readonly value: number;
  readonly ageMs: number;
}

export interface NodeFacts {
  readonly id: string;
  readonly name: string;
  readonly mesh: string;
  readonly record: { readonly ageMs: number; readonly refreshIntervalMs: number } | undefined;
  readonly cpuUsedCores: Figure | undefined;
  readonly cpuBudgetCores: number | undefined;
  readonly ramUsedBytes: Figure | undefined;
  readonly ramBudgetBytes: number | undefined;
  /** The number of the node's gossip neighbours in its own mesh. */
  readonly peers: Figure | undefined;
  /** The number of the node's extra connections. The first connection to each peer is not counted. */
  readonly furtherConnections: Figure | undefined;
  readonly connectionsOpenedPerMinute: Figure | undefined;
  /** How many of the node's telemetry spans were lost within the last five minutes. */
  readonly telemetryDropped: Figure | undefined;
  /** How many messages in the last five minutes arrived at one of the node's queues while that queue was full. */
  readonly overflows: Figure | undefined;
  /** The free space on the disk that holds the node's data directory. */
  readonly diskFreeBytes: Figure | undefined;
  readonly diskSizeBytes: number | undefined;
  /** The address of the node's host, if the node's record contains one. */
  readonly host: string | undefined;
  /** How many members of its own mesh the node lists in its directory. */
  readonly ownMeshListed: Figure | undefined;
  /**
   * How many members joined the node's mesh so recently that the node's reported member count (`ownMeshListed`) may not
   * include them.
   */
  readonly ownMeshNewer: number;
  /** The 99th percentile of the event loop's delay. */
  readonly loopDelayMs: Figure | undefined;
  /**
   * The cause that the node reports for its event loop's delay: "computing", "no-processor" or "stopped" (see the type
   * `LateBecause`).
   */
  readonly lateBecause: string | undefined;
  /**
   * How many persistent one-sided neighbour relations this node has probably caused. A relation is one-sided if only
   * one of the two nodes lists the other as its neighbour.
   */
  readonly oneSidedLinks: Figure | undefined;
  /**
   * The names of the nodes with which this node has a one-sided neighbour relation. `holds` names the nodes that this
   * node lists as neighbours, but that do not list it. `heldBy` names the nodes that list this node, but that it does
   * not list.
   */
  readonly oneSidedTo: { readonly holds: readonly string[]; readonly heldBy: readonly string[] };
}

/** The state of a topic on one node's disk, as that node last reported it. */
export interface TopicFacts {
  readonly node: string;
  readonly mesh: string;
  readonly topic: string;
  readonly ageMs: number;
  /** How many of the node's events have not reached a keeper, and how long the oldest of them has waited. */
  readonly waiting: number;
  readonly waitingMs: number;
  /** The size of a writer's log, as a fraction of the log's size limit. It is 0 if no events wait for a keeper. */
  readonly ownShare: number;
  /** How many events this keeper lacks, compared with the counts that other keepers reported at least 30 s earlier. */
  readonly lacks: number;
  /** The names of the keepers that have these events. */
  readonly keepersAhead?: readonly string[];
  readonly lateReaders: number;
  readonly damagedFiles: number;
  /** How many events the node has lost and not received again. */
  readonly missing?: number | undefined;
  /** Whether the node is told to keep or follow the topic, although a rule forbids that. */
  readonly isForbidden?: boolean;
  /**
   * The state of the topic's archive, as this node reports it. Undefined if no keeper archives the topic, or if this
   * node is not a keeper.
   */
  readonly archive?: ArchiveFacts | undefined;
  /** The sinks of the topic whose targets fail, as this keeper knows them. Undefined if this node is not a keeper. */
  readonly failingSinks?: TopicFigures["failingSinks"] | undefined;
  /**
   * The topic's readers about which this keeper has the newest figures. Each reader is listed under one keeper only, so
   * the alert rules check it only once.
   */
  readonly readers: readonly ReaderFacts[];
  /**
   * The topic's groups about which this keeper has the newest figures. Each group is listed under one keeper only, so
   * the alert rules check it only once.
   */
  readonly groups: readonly GroupFacts[];
}

/** The state of a topic's archive, as one of the topic's keepers sees it. */
export interface ArchiveFacts {
  readonly hasArchive: boolean;
  readonly url?: string | undefined;
  readonly failingMs: number;
  readonly hasOtherOwner: boolean;
  readonly damagedObjects: number;
  /**
   * The names of the other keepers that use a different archive than this keeper. If this keeper has no archive, these
   * are all keepers that have one.
   */
  readonly differsFrom: readonly string[];
}

/**
 * A topic that has or had a keeper. If a keeper's option `keep` has a pattern such as `*`, that pattern counts as one
 * topic.
 */
export interface KeptTopicFacts {
  readonly mesh: string;
  readonly topic: string;
  readonly lastKeeper: string;
  /** How long the topic has had no keeper. Undefined while it has one. */
  readonly lostForMs: number | undefined;
  /** True if the last keeper is a shop that is offline, and no site that is online writes the topic. */
  readonly isExcused?: boolean;
}

/** A keeper that is offline, or that has dropped topics from its option `keep`. */
export interface LostKeeperFacts {
  readonly id: string;
  readonly name: string;
  readonly mesh: string;
  readonly why: "offline" | "dropped";
  /** The topics that miss the keeper, with their present and earlier numbers of keepers. Empty if all is well. */
  readonly topics: readonly { readonly topic: string; readonly left: number; readonly before: number }[];
  readonly forMs: number;
}

/** The nodes that can admit other nodes to a mesh. */
export interface IssuerFacts {
  readonly mesh: string;
  /** The issuers, if none of them is live. An issuer has no name if the console has never heard of it. */
  readonly off: readonly { readonly id: string; readonly name: string | undefined }[];
  readonly forMs: number;
}

/** The figures of a group, whose workers share the events of a topic. */
export interface GroupFacts {
  readonly name: string;
  readonly running: number;
  readonly waiting: number;
  readonly failed: number;
  readonly programs: number;
  /** How long events have been waiting without the group finishing any. */
  readonly standstillMs: number;
  /** The writer ids of some nodes at which the group's workers run, or last ran. */
  readonly workerNodes?: readonly string[] | undefined;
}

/** The last reported lag of one reader of a topic. The reader may no longer be connected. */
export interface ReaderFacts {
  readonly name: string;
  /** How many events the reader has not read yet, and how long the oldest of them has waited. */
  readonly behind: number;
  readonly delayMs: number;
}

export interface MeshFacts {
  readonly mesh: string;
  /** How many live members of this mesh the console's directory lists. */
  readonly live: number;
  /**
   * The names of the live members that at least two other nodes report as suspected or dead. A report is ignored if two
   * nodes also report its sender as suspected or dead.
   */
  readonly doubted: readonly string[];
  /**
   * The names of the nodes that the console's directory considers gone, although they still send reports and have
   * gossip neighbours. Such nodes are probably on the other side of a network split.
   */
  readonly cutOff: readonly string[];
}

export interface ConsoleFacts {
  readonly name: string;
  readonly loopDelayMs: number;
  readonly rejectedSpans: number;
  /**
   * How many alert messages the console could not deliver to its webhook, and why. Absent if the console has no
   * webhook.
   */
  readonly webhook?: { readonly undelivered: number; readonly why: string };
}

export interface Facts {
  readonly nodes: readonly NodeFacts[];
  readonly deaths: readonly DeathFacts[];
  readonly meshes: readonly MeshFacts[];
  readonly calls: readonly CallFacts[];
  readonly topics: readonly TopicFacts[];
  readonly keptTopics: readonly KeptTopicFacts[];
  readonly lostKeepers?: readonly LostKeeperFacts[];
  readonly issuers?: readonly IssuerFacts[];
  /** The ids of the nodes that have died, and that count as offline sites. `deaths` leaves them out. */
  readonly vanished?: ReadonlySet<string>;
  readonly console: ConsoleFacts;
}
