/**
 * The interfaces between the parts of a simulated cluster. A `SimNode` uses its cluster through `ClusterContext`, and
 * the node's components use the node through `NodeContext`.
 */
import type {
  Admission,
  DirectoryChange,
  GossipInput,
  MeshPeer,
  NeighborRole,
  NodeRecord,
  Obituary,
  Standing,
  TopicMessage,
} from "@meshwork/protocol";
import type { Host } from "../core/host.js";
import type { Network } from "../net/network.js";
import type { ClusterOptions } from "./cluster-options.js";
import type { TrafficKind } from "./packets.js";
import type { RecordCache } from "./record-cache.js";
import type { KeyPair, SharedCrypto } from "./shared-crypto.js";

/**
 * The callbacks through which a scenario watches the cluster. Each node is identified by the index of its simulated
 * host.
 */
export interface ClusterWatch {
  change?(node: number, change: DirectoryChange): void;
  /** Called before the node `issuer` broadcasts an obituary that it has created. */
  obituary?(issuer: number, obituary: Obituary): void;
  /**
   * Called when a node has checked whether to admit a peer. A node does so after the peer's handshake and after a new
   * charter. This callback requires the cluster option `admission`.
   */
  judged?(node: number, peer: number, standing: Standing): void;
  /**
   * Called for each new broadcast that a node receives. Return true if the test scenario has handled the broadcast
   * itself. The node then does not process it.
   */
  received?(node: number, content: Uint8Array): boolean;
  neighborUp?(node: number, peer: number): void;
  /**
   * Called when a node drops a neighbour that was silent on every path for long enough to count as dead. This requires
   * the option `probeLinks`.
   */
  silent?(node: number, peer: number): void;
}

/** The part of the `Cluster` that its nodes use. */
export interface ClusterContext {
  readonly options: ClusterOptions;
  readonly network: Network;
  readonly crypto: SharedCrypto;
  readonly records: RecordCache;
  readonly judgements: Map<string, Admission>;
  readonly topic: string;
  readonly watch: ClusterWatch;
  readonly directoryCopier: { record(from: NodeContext, content: Uint8Array): boolean } | undefined;
  idOf(index: number): string;
  indexOf(id: string): number;
  isMember(index: number): boolean;
  observes(index: number): boolean;
  roleOf(index: number): NeighborRole;
  labelsOf(index: number): Pick<NodeRecord, "type" | "tags">;
  keysOf(index: number): KeyPair;
  nextGeneration(index: number, atLeast?: number): number;
  onPayload(content: Uint8Array): void;
  onReceived(node: number, content: Uint8Array, hops: number | undefined): void;
  onSend(message: TopicMessage, bytes: number): void;
  count(kind: TrafficKind, bytes: number): void;
}

/** The part of a `SimNode` that its `SimulatedPort` and its `AdmissionDriver` use. */
export interface NodeContext {
  readonly cluster: ClusterContext;
  readonly host: Host;
  readonly id: string;
  readonly index: number;
  readonly membership: MeshPeer | undefined;
  handle(input: GossipInput): void;
  broadcast(content: Uint8Array): void;
  neighbors(): readonly string[];
  connectMs(peer: string): number;
  lastHeardMs(id: string): number | undefined;
  lifeOf(peer: number): number | undefined;
  ping(peer: number, dial: boolean, asNeighbor: boolean): void;
  disconnect(peer: number): void;
}
