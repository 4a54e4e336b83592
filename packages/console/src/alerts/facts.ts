/**
 * What the alert rules judge: figures with their ages. Collecting them costs the mesh no frames. A figure that is missing or too old is undefined,
 * which never counts as good.
 */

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
  /** Neighbours in the node's active view of its own mesh. */
  readonly peers: Figure | undefined;
  /** Connections beyond one per peer. */
  readonly furtherConnections: Figure | undefined;
  readonly connectionsOpenedPerMinute: Figure | undefined;
  /** Spans that were lost within the last five minutes. */
  readonly telemetryDropped: Figure | undefined;
  /** Messages that met a full queue within the last five minutes. */
  readonly overflows: Figure | undefined;
  /** The disk of the node's data directory. */
  readonly diskFreeBytes: Figure | undefined;
  readonly diskSizeBytes: number | undefined;
  /** The address of the node's host, as far as its record names one. */
  readonly host: string | undefined;
  /** Members of the node's own mesh in its own directory. */
  readonly ownMeshListed: Figure | undefined;
  /** Members of that mesh that are newer than the figure. */
  readonly ownMeshNewer: number;
  /** 99th percentile. */
  readonly loopDelayMs: Figure | undefined;
  /** Why the event loop was late (`LateBecause` of the node), as far as the node knows. */
  readonly lateBecause: string | undefined;
  /** Lasting one-sided links of which this node is the likely cause. */
  readonly oneSidedLinks: Figure | undefined;
  /** Names of the other ends of these links: those that only this node has as neighbours, and those that only have this node. */
  readonly oneSidedTo: { readonly holds: readonly string[]; readonly heldBy: readonly string[] };
}

/** A kept topic on the disk of a node, as the node last reported it. */
export interface TopicFacts {
  readonly node: string;
  readonly mesh: string;
  readonly topic: string;
  readonly ageMs: number;
  /** Events of the node that no keeper has, and how long the oldest one has waited. */
  readonly waiting: number;
  readonly waitingMs: number;
  /** Share of the space for such events. */
  readonly ownShare: number;
  /** Events that another keeper had a minute before, and this one still lacks. */
  readonly lacks: number;
  readonly lateReaders: number;
  readonly damagedFiles: number;
  /** Undefined if no keeper archives the topic, or if this node is not a keeper. */
  readonly archive?: ArchiveFacts | undefined;
  /** Readers that this keeper knows best. */
  readonly readers: readonly ReaderFacts[];
  /** Groups that this keeper knows best. */
  readonly groups: readonly GroupFacts[];
}

/** One keeper of a topic that at least one keeper archives. */
export interface ArchiveFacts {
  readonly hasArchive: boolean;
  readonly failingMs: number;
  readonly damagedObjects: number;
  /** The names of the keepers that have an archive which this keeper does not have. */
  readonly differsFrom: readonly string[];
}

/** A topic that has or had a keeper. A pattern such as `*` counts as one topic. */
export interface KeptTopicFacts {
  readonly mesh: string;
  readonly topic: string;
  readonly lastKeeper: string;
  /** How long the topic has had no keeper. Undefined while it has one. */
  readonly lostForMs: number | undefined;
}

/** Programs that share the work of a topic. */
export interface GroupFacts {
  readonly name: string;
  readonly running: number;
  readonly waiting: number;
  readonly failed: number;
  readonly programs: number;
  /** How long events have waited while the group has done none. */
  readonly standstillMs: number;
}

/** A node that reads a topic, or did until it went away. */
export interface ReaderFacts {
  readonly name: string;
  /** Events that it has not taken yet, and how long the oldest one has been there. */
  readonly behind: number;
  readonly delayMs: number;
}

export interface MeshFacts {
  readonly mesh: string;
  /** Live members in the console's directory. */
  readonly live: number;
  /** Names of live members that at least two other nodes suspect or consider dead. These observers are not doubted themselves. */
  readonly doubted: readonly string[];
  /** Names of nodes that the console's directory considers gone. They still report to the console over HTTP, and have peers. */
  readonly cutOff: readonly string[];
}

export interface ConsoleFacts {
  readonly name: string;
  readonly loopDelayMs: number;
  readonly rejectedSpans: number;
  /** Absent if the console has none. */
  readonly webhook?: { readonly undelivered: number; readonly why: string };
}

export interface Facts {
  readonly nodes: readonly NodeFacts[];
  readonly deaths: readonly DeathFacts[];
  readonly meshes: readonly MeshFacts[];
  readonly calls: readonly CallFacts[];
  readonly topics: readonly TopicFacts[];
  readonly keptTopics: readonly KeptTopicFacts[];
  readonly console: ConsoleFacts;
}
