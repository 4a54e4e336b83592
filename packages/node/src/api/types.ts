/**
 * The public API of a node. `startNode` (start-node.ts) returns a `MeshNode`, which gives access to everything else.
 */

import type { Duplex } from "node:stream";
import type {
  AppendAllOptions,
  AppendOptions,
  Completeness,
  CompleteOptions,
  Content,
  DerivedTopic,
  DeriveFunction,
  DeriveOptions,
  GroupWork,
  ReadTopicOptions,
  Sites,
  TableOptions,
  TopicEvents,
  TopicTable,
  WorkHandler,
  WorkOptions,
} from "@meshwork/events/types";
import type {
  DepartedEntry,
  Departure,
  DirectoryChange,
  DirectoryEntry,
  MeshError,
  SignedCharter,
  SignedLinks,
  SignedRules,
} from "@meshwork/protocol";
import type { Handler } from "./handler-types.js";
import type { NodeProfile } from "./profile-types.js";
import type { NodeStats } from "./stats-types.js";
import type { OpenStreamOptions, StreamHandler } from "./stream-types.js";
import type { Subscription, TopicListener, TopicOptions } from "./topic-types.js";

export type * from "@meshwork/events/types";
export type * from "./handler-types.js";
export type * from "./node-options.js";
export type * from "./reporting-types.js";
export type * from "./stats-types.js";
export type * from "./stream-types.js";
export type * from "./topic-types.js";

/**
 * The node to send to: its full name, its id, a unique prefix of either, or a selector that picks any node of a mesh and type.
 * A node can also send to itself.
 */
export type Target =
  | string
  | {
      /** Default: the node's own mesh. `MeshNode.meshes` lists the others that it can call. */
      readonly mesh?: string;
      readonly type?: string;
      /** Only nodes that have all these tags. */
      readonly tags?: Readonly<Record<string, string>>;
      /** `random` is the default. `least-loaded` picks a node with the lowest load class. `others` is `random`, but never the calling node. */
      readonly pick?: "random" | "least-loaded" | "others";
      /** Whether the calling node may be picked too. Default false. */
      readonly includeSelf?: boolean;
      /** Directory entries have an id, and are thereby targets themselves: the message goes to exactly that node. */
      readonly id?: string;
    };

export interface SendOptions {
  /**
   * Time limit of the whole call, including the connection. The handler of a request sees what is left of it. Default 5,000.
   * A one-way message only has to leave within this time.
   */
  readonly timeoutMs?: number;
  /** Cancels the call. */
  readonly signal?: AbortSignal;
}

export interface RequestOptions extends SendOptions {
  /**
   * With `idempotent`, another node of the type gets the request if the chosen one falls silent, so it may run more than once. If the chosen node
   * has certainly not seen the request, the next one always gets it.
   */
  readonly retry?: "idempotent";
}

export interface JoinedOptions {
  /** Default: the node's own mesh. */
  readonly mesh?: string;
  readonly type?: string;
  readonly tags?: Readonly<Record<string, string>>;
  /** How many other members must be there. Default 1. */
  readonly count?: number;
  /** Default 30,000. */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

export interface CloseOptions {
  /** For the node's trace. */
  readonly reason?: string;
  /** How long to wait for running handlers. Default: the node's option. */
  readonly drainMs?: number;
}

/** How a node reaches another one now. */
export interface NetworkPath {
  readonly kind: "direct" | "relay";
  /** The other node's `ip:port`, or the URL of the relay. */
  readonly address: string;
}

export interface Reply extends Content {
  readonly from: { readonly id: string; readonly name: string };
  readonly roundTripMs: number;
  /** The path to the node that answered. Undefined if it is not known. */
  readonly path: NetworkPath | undefined;
  /** Trace of the request, 32 hex digits. */
  readonly traceId: string;
}

export interface DirectoryFilter {
  readonly mesh?: string;
  readonly type?: string;
  readonly tags?: Readonly<Record<string, string>>;
}

/** A mesh that a node can call. */
export interface CallableMesh {
  /** The name that the node uses for it. */
  readonly mesh: string;
  /** How the node knows its members: as a member itself, as an observer, or by asking a contact, a linked mesh or a speaker in the backbone. Later versions may add ways. */
  readonly as: "member" | "observer" | "contact" | "link" | "backbone";
  /** Seeds that the node asks. */
  readonly contacts?: readonly string[];
  /** Time since the node last called a mesh in which it takes no part. Absent if it did not. */
  readonly lastCallAgeMs?: number;
  /** What a linked mesh may call here: types of this node's mesh, such as `broker`, or single handlers, such as `broker:produce`. */
  readonly offers?: readonly string[];
  /** Time since a node of a linked mesh last called this one. Absent if none did. */
  readonly lastGuestAgeMs?: number;
}

/** The members that this node knows, in its own mesh and in those that it observes. */
export interface NodeDirectory {
  /** All live members, including this node. A suspected member counts as live and has `suspectedSinceMs`. */
  entries(filter?: DirectoryFilter): readonly DirectoryEntry[];
  /** Members that left, died or expired within the last 24 hours, newest first. At most 256 for each mesh. */
  departed(filter?: DirectoryFilter): readonly Departure[];
  /** Finds a live member by name, id, or a unique prefix of either. Throws MESH_E_UNKNOWN_NAME or MESH_E_AMBIGUOUS_NAME. */
  resolve(name: string): DirectoryEntry;
  /** Number of live members. */
  readonly size: number;
  /**
   * Yields each further change, until the node closes.
   * A reader that falls more than 1,024 changes behind loses the oldest, and gets a change of kind `lagged` instead.
   */
  changes(): AsyncIterableIterator<DirectoryChange>;
  /** Calls `listener` for each further change. Returns a function that removes it. */
  onChange(listener: (change: DirectoryChange) => void): () => void;
}

export interface MeshNode {
  /** Its Ed25519 public key, as 64 lower-case hex digits. */
  readonly id: string;
  /** `<mesh>.<type>.<first 6 digits of the id>` */
  readonly name: string;
  readonly mesh: string;
  readonly type: string;
  /** Absolute path of the node's data directory. */
  readonly dataDir: string;
  /** Meshes that the node watches without being a member. */
  readonly observes: readonly string[];
  /** Where other nodes can reach this one, each as `ip:port`. */
  readonly addresses: readonly string[];
  /** `<id>@<ip:port>`, or with the advertised host name. Pass it to another node in `seeds`, so that it joins through this one. */
  readonly seed: string;
  /** From the start of the process until the node was ready. In a shared process, from the call of `startNode`. */
  readonly bootMs: number;
  /** Trace of its boot, 32 hex digits. */
  readonly bootTraceId: string;
  readonly directory: NodeDirectory;
  /**
   * Registers the handler of an operation. Returns a function that removes it.
   * The name of an operation has up to 64 lower-case letters, digits, dots, hyphens and underscores. It must not start with `mesh.`.
   */
  handle(operation: string, handler: Handler): () => void;
  /** Sends a request and waits for the reply. Rejects with a `MeshError` if there is none, or if the handler fails. */
  request(target: Target, operation: string, body?: unknown, options?: RequestOptions): Promise<Reply>;
  /** Sends a message without a reply. Resolves when QUIC has taken it. The message arrives at most once, and may be lost. */
  send(target: Target, operation: string, body?: unknown, options?: SendOptions): Promise<void>;
  /**
   * Sends a message to the subscribers of a topic, this node included. Each gets it at most once. Resolves when the first of
   * them has it, or at once if there are none. `body`: text, bytes or any JSON value, at most 3,840 bytes.
   */
  publish(topic: string, body?: unknown, options?: TopicOptions): Promise<void>;
  /** Calls `listener` for each new message of the topic. Topics are named like operations. */
  subscribe(topic: string, listener: TopicListener, options?: TopicOptions): Subscription;
  /**
   * Stores an event in a topic, for readers now and later. Resolves with the event's number when it is on this node's disk, also without
   * a network. Nodes that keep the topic copy it. `body`: text, bytes or any JSON value, at most 1 MiB.
   */
  append(topic: string, body?: unknown, options?: AppendOptions): Promise<number>;
  /**
   * Stores many events in their order: a list, a generator or a stream. Resolves with how many they are when all are on this node's disk. The events
   * of a slow stream are stored as they come. If the call fails, the error says how many are stored. An error that your own stream throws stays unchanged,
   * and means that all events before it are stored.
   */
  appendAll(
    topic: string,
    events: Iterable<unknown> | AsyncIterable<unknown>,
    options?: AppendAllOptions,
  ): Promise<number>;
  /**
   * Yields all events of a topic, then new ones as they arrive. Those of one writer come in order. At least one node must keep the topic.
   * See docs/how-to/keep-events.md.
   */
  read<T = unknown>(topic: string, options?: ReadTopicOptions): TopicEvents<T>;
  /**
   * The newest value of each key of a topic, the same on every node. It is there at once after a restart, also without a network. See
   * docs/how-to/tables.md.
   */
  table<T = unknown>(topic: string, options?: TableOptions): Promise<TopicTable<T>>;
  /**
   * Makes a topic of another one, with one result for each event that passes. They have one order for all writers. Each result is there once, also after a
   * crash, as long as a keeper that has it can be reached. If the function throws, it gets the same event again. Resolves when a keeper has said how far the new topic is.
   */
  derive<T = unknown>(options: DeriveOptions<T>, result: DeriveFunction<T>): Promise<DerivedTopic>;
  /** The lasting list of the mesh's sites, with their labels and last contacts. See docs/how-to/sites.md. */
  readonly sites: Sites;
  /**
   * Waits until each writer of a topic has delivered all events that it has appended up to the time `until`. It waits
   * for as long as a writer is off, unless the signal aborts. See docs/how-to/sites.md.
   */
  complete(topic: string, options: CompleteOptions): Promise<Completeness>;
  /**
   * Takes part in a group, which hands each event of a topic to one of its programs. Events of a key come in order. Resolves when the group has taken this program
   * in, or after five seconds if no keeper answers. It then goes on by itself.
   */
  work<T = unknown>(topic: string, options: WorkOptions, handler: WorkHandler<T>): Promise<GroupWork>;
  /**
   * Opens a byte stream to another node's handler. It breaks with MESH_E_PEER_LOST if the connection is lost. The `finish`
   * event means that the other node has received everything.
   */
  openStream(target: Target, operation: string, options?: OpenStreamOptions): Promise<Duplex>;
  /** Serves the byte streams that other nodes open. Returns a function that removes the handler. */
  handleStream(operation: string, handler: StreamHandler): () => void;
  /** The meshes that this node can call, its own first. */
  meshes(): readonly CallableMesh[];
  /** Resolves with the matching members once there are enough besides this node. Otherwise rejects with MESH_E_NO_CANDIDATE. */
  joined(options?: JoinedOptions): Promise<readonly DirectoryEntry[]>;
  /** Replaces the node's tags. */
  setTags(tags: Readonly<Record<string, string>>): void;
  /** Joins through further seeds, in the background. Throws MESH_E_BAD_SEED. */
  join(seeds: readonly string[]): void;
  /** Invites to closed meshes, and shows their rules. See docs/how-to/close-a-mesh.md. */
  readonly admission: AdmissionControl;
  /** Ids of its gossip neighbours in a mesh, by default its own. */
  neighbors(mesh?: string): readonly string[];
  /** The path to a connected node, by its id. Undefined without a connection. One call takes 12 µs. */
  pathTo(id: string): NetworkPath | undefined;
  /** This node's own figures. */
  stats(): NodeStats;
  /**
   * Yields another node's figures every `intervalMs` (250 to 60,000, default 1,000).
   * Ends when the caller leaves the loop, the signal aborts or the other node disconnects.
   */
  watchStats(target: Target, options?: { intervalMs?: number; signal?: AbortSignal }): AsyncIterableIterator<NodeStats>;
  /**
   * Another node's own directory. It has all its live members, and as many departed ones as fit into the reply.
   * The reply leaves out meshes that this node may not use.
   */
  directoryOf(target: Target, options?: RequestOptions): Promise<readonly RemoteDirectoryEntry[]>;
  /**
   * Takes a CPU profile of a node's process. `durationMs` is from 100 to 60,000.
   * The call takes up to twice as long, because the node first reads its counters without the profiler for the same time (20 s at most).
   * Throws MESH_E_REFUSED if the node does not allow profiles, and MESH_E_OVERLOADED if its process is being profiled or was until just now.
   */
  profileOf(
    target: string,
    options: { readonly durationMs: number; readonly signal?: AbortSignal },
  ): Promise<NodeProfile>;
  /**
   * Receives telemetry that other nodes send over the mesh. Only members and observers of this node's meshes can send it.
   * `take` gets an OTLP export request in protobuf. It returns false if it has no room now, and throws if it rejects the request.
   * Returns a function that stops receiving.
   */
  takeTelemetry(take: (kind: "traces" | "metrics", body: Uint8Array) => boolean): () => void;
  /**
   * Leaves the mesh, lets running handlers finish and exports the remaining telemetry.
   * Takes at most 6 s longer than `drainMs`. Further calls return the same promise.
   */
  close(options?: string | CloseOptions): Promise<void>;
  /** Resolves when the node has closed, for whatever reason. */
  readonly closed: Promise<void>;
  /**
   * Why the node closed by itself. MESH_E_DUPLICATE_IDENTITY: another process runs under its identity.
   * Undefined while the node runs, and after a call of `close`.
   */
  readonly failure: MeshError | undefined;
  [Symbol.asyncDispose](): Promise<void>;
}

/** `mesh` is the node's own one by default. */
export interface AdmissionControl {
  /** Nodes without a pass are admitted (`open`), admitted and marked (`ask`), or refused (`closed`). */
  modeOf(mesh?: string): "open" | "ask" | "closed";
  /** The charter that the mesh's authority signed last. Undefined if the mesh has no authority. */
  charterOf(mesh?: string): SignedCharter | undefined;
  /** The linked meshes, and what this one offers them. Undefined if it never had a link. */
  linksOf(mesh?: string): SignedLinks | undefined;
  /** Returns the newest rules that the authority has signed for the topics. Returns undefined if the mesh never had a rule. */
  rulesOf(mesh?: string): SignedRules | undefined;
  /** Whether the mesh's authority has removed the node. The charter names only the first 180 removed nodes. */
  isRevoked(id: string, mesh?: string): boolean;
  /** How many nodes the mesh's authority has removed. */
  revokedCount(mesh?: string): number;
  /** Whether this node may invite others. It needs the authority's file for that. */
  canInvite(mesh?: string): boolean;
  /** Returns a ticket for `startNode`. Throws MESH_E_AUTHORITY if this node may not invite others. */
  invite(options?: InviteOptions): string;
  /** Applies a charter, links, rules or a page of revocations, and passes the document on. Ignores those of another authority. */
  publish(charter: Uint8Array): void;
  /** The valid pass of a live member, also of this node. Undefined if it has none, which a mesh in mode `open` or `ask` allows. */
  passOf(id: string): PassInfo | undefined;
  /** The other nodes that this one admitted with that node's ticket. Expired tickets are forgotten after a day. */
  admittedWith(id: string): readonly { readonly id: string; readonly name: string; readonly mesh: string }[];
}

export interface PassInfo {
  /** The id of the node that signed the pass. Undefined: the authority did. */
  readonly issuer: string | undefined;
  /** Unix time in ms, by the issuer's clock. */
  readonly issuedAtMs: number;
}

export interface InviteOptions {
  readonly mesh?: string;
  /** The only type that the ticket admits. Without it, the new node chooses its type, and handlers do not see it as proven. */
  readonly type?: string;
  /** How many nodes may use the ticket. Default 1. */
  readonly uses?: number;
  /** How long the ticket is valid. Default 24 h. */
  readonly forMs?: number;
  /** The ticket is for members of other meshes, which only observe this one and call its nodes. Default false. */
  readonly observer?: boolean;
  /** The label under which `mesh sites` lists the node, such as "Berlin, till 2". Only for a ticket with one use. */
  readonly label?: string;
}

/** A member in another node's directory. Ages are measured by that node's clock, at the moment of its reply. */
export interface RemoteDirectoryEntry {
  readonly id: string;
  readonly name: string;
  readonly mesh: string;
  readonly type: string;
  readonly addresses: readonly string[];
  /** URL of the member's relay. Only in answers to a filter. */
  readonly relayUrl?: string;
  /** The member that serves this relay. A guest has to connect with it first. Only in answers to guests. */
  readonly relayNode?: { readonly id: string; readonly addresses: readonly string[] };
  /** Only in answers to a filter. */
  readonly tags?: Readonly<Record<string, string>>;
  /** Time since that node last received the member's record. */
  readonly ageMs: number;
  /** `alive` or `suspected` for a live member; `left`, `dead` or `expired` for a departed one. Later versions may add states. */
  readonly state: string;
  /** Time since the member entered this state. Absent in replies from older versions. */
  readonly stateAgeMs?: number;
  /** For a dead member, the nodes that declared it dead. The first one issued the obituary. Absent in replies from older versions. */
  readonly by?: readonly RemoteAccuser[];
}

export interface RemoteAccuser {
  readonly id: string;
  /** Absent if that node no longer knows the id. */
  readonly name?: string;
}

export type { DepartedEntry, Departure, DirectoryChange, DirectoryEntry };
