/**
 * A simulated cluster. It holds the hosts, their identities and their running nodes, and collects statistics about
 * them. Scenarios use it to boot, kill, freeze, restart and partition nodes, and to send broadcasts.
 *
 * Each scenario owns its cluster. The cluster keeps the delivery statistics of broadcasts in memory until the scenario
 * discards them with the method `untrack`.
 */
import {
  type Admission,
  CHARTER_LEAD,
  MERGED_LEAD,
  type NeighborRole,
  type NodeRecord,
  OBITUARY_LEAD,
  refreshIntervalMs,
  type SignedRecord,
  type TopicMessage,
} from "@meshwork/protocol";
import { SETTLE_MS } from "../core/times.js";
import { World } from "../core/world.js";
import { Network } from "../net/network.js";
import { QUIC } from "../net/profile.js";
import { BroadcastStat } from "./broadcast.js";
import type { ClusterOptions } from "./cluster-options.js";
import type { ClusterContext, ClusterWatch, NodeContext } from "./node-context.js";
import type { TrafficKind } from "./packets.js";
import { RecordCache } from "./record-cache.js";
import { type KeyPair, SharedCrypto } from "./shared-crypto.js";
import { SimNode } from "./sim-node.js";

/** The type of all members, unless the option `labels` is set. */
const SIM_TYPE = "sim";

export class Cluster implements ClusterContext {
  readonly options: ClusterOptions;
  readonly world: World;
  readonly network: Network;
  readonly crypto: SharedCrypto;
  readonly records = new RecordCache();
  /**
   * With the option `sharesJudgements`, all nodes that have the same charter share one `Admission`, the object that
   * verifies passes. Each pass is then verified only once. This map holds the shared object of each charter.
   */
  readonly judgements = new Map<string, Admission>();
  readonly topic: string;
  /** The running node of each host. Undefined if the host is down. */
  readonly nodes: (SimNode | undefined)[] = [];
  /** Called when a node first receives a message that was sent with this class's method `broadcast`. */
  onFirstDelivery: () => void = () => {};
  watch: ClusterWatch = {};
  /** Set while records are copied directly into the directories of a booting mesh. */
  directoryCopier: DirectoryCopier | undefined;
  readonly sentByKind = new Map<TopicMessage["kind"], number>();
  readonly sentBytesByKind = new Map<TrafficKind, number>();
  readonly #ids: string[] = [];
  readonly #keys: (KeyPair | undefined)[] = [];
  readonly #generations: number[] = [];
  readonly #indexes = new Map<string, number>();
  readonly #tracked = new Map<Uint8Array, BroadcastStat>();

  constructor(options: ClusterOptions) {
    this.options = options;
    this.crypto = options.crypto ?? new SharedCrypto();
    this.world = new World(options.seed);
    this.network = new Network(this.world, { ...QUIC, ...options.profile });
    this.topic = Buffer.from(this.crypto.hash(new TextEncoder().encode(options.membership?.mesh ?? "sim"))).toString(
      "hex",
    );
  }

  get size(): number {
    return this.#ids.length;
  }

  idOf(index: number): string {
    return this.#ids[index]!;
  }

  indexOf(id: string): number {
    const index = this.#indexes.get(id);
    if (index === undefined) throw new RangeError(`no host has the id ${id}`);
    return index;
  }

  isMember(index: number): boolean {
    return this.options.membership !== undefined && this.options.isMember?.(index) !== false;
  }

  observes(index: number): boolean {
    return this.options.observes?.(index) === true;
  }

  /** The role that the host announces to a peer when they connect. */
  roleOf(index: number): NeighborRole {
    if (this.observes(index)) return "observer";
    return this.options.isMember?.(index) === false ? "foreign" : "member";
  }

  labelsOf(index: number): Pick<NodeRecord, "type" | "tags"> {
    return this.options.labels?.(index) ?? { type: SIM_TYPE };
  }

  keysOf(index: number): KeyPair {
    return this.#keys[index]!;
  }

  /** The next generation of the host's identity. The counter survives restarts of the process. */
  nextGeneration(index: number, atLeast = 0): number {
    const next = Math.max(this.#generations[index]! + 1, atLeast);
    this.#generations[index] = next;
    return next;
  }

  /** Adds hosts without starting them. Returns the index of the first. */
  addHosts(count: number): number {
    const first = this.size;
    for (let added = 0; added < count; added++) {
      const host = this.world.addHost();
      this.network.attach(host);
      const withKeys = this.options.membership !== undefined || this.options.keys === true;
      const keys = withKeys ? this.crypto.keyPair(host.random) : undefined;
      const id = keys?.id ?? Buffer.from(host.random.bytes(32)).toString("hex");
      this.#ids.push(id);
      this.#keys.push(keys);
      this.#generations.push(0);
      this.#indexes.set(id, host.index);
      this.nodes.push(undefined);
    }
    return first;
  }

  /** Starts a node on the host. The node joins the mesh through the hosts in `contacts`. */
  boot(index: number, contacts: readonly number[]): SimNode {
    if (this.nodes[index] !== undefined) throw new RangeError(`host ${index} is running`);
    const host = this.world.hosts[index]!;
    const node = new SimNode(this, host);
    this.network.start(index, node);
    this.nodes[index] = node;
    this.directoryCopier?.addMember(node);
    node.boot(contacts);
    return node;
  }

  /**
   * Adds `count` hosts and starts them at the same instant. They all join through the first new host, as in
   * iroh-gossip's `Bootstrap::Single`.
   */
  bootAll(count: number): void {
    const first = this.addHosts(count);
    for (let index = first; index < first + count; index++) this.boot(index, index === first ? [] : [first]);
  }

  /**
   * Adds `count` hosts and starts them one after another. Each joins through a random host that was started before it.
   */
  bootSequentially(count: number, spacingMs: number): void {
    const first = this.addHosts(count);
    for (let index = first; index < first + count; index++) {
      this.boot(index, index === first ? [] : [first + this.world.random.int(index - first)]);
      this.world.runFor(spacingMs);
    }
  }

  /**
   * Like `bootSequentially`, but quickly sets up a large mesh as if it had been running for a long time. Until the mesh
   * has settled, records are copied directly into the directories instead of being broadcast and synchronized.
   */
  bootLongUp(count: number, spacingMs: number): void {
    const directoryCopier = new DirectoryCopier(this);
    this.directoryCopier = directoryCopier;
    this.bootSequentially(count, spacingMs);
    this.world.runFor(SETTLE_MS);
    this.directoryCopier = undefined;
    directoryCopier.spreadRefreshes();
  }

  /** Kills the host without notice, like SIGKILL. */
  kill(index: number): void {
    this.network.kill(index);
    this.nodes[index] = undefined;
  }

  killMany(indexes: readonly number[]): void {
    for (const index of indexes) this.kill(index);
  }

  /** Stops the host gracefully: its node first announces that it is leaving. */
  stop(index: number): void {
    this.nodes[index]?.leave();
    this.network.stop(index);
    this.nodes[index] = undefined;
  }

  /**
   * Restarts the host with the same identity, but without neighbours and with an empty directory. Its generation
   * counter is kept. `forgotStarts` lowers that counter by this many starts, to simulate a restore from a backup.
   */
  restart(index: number, contacts: readonly number[], forgotStarts = 0): SimNode {
    if (this.nodes[index] !== undefined) this.kill(index);
    this.#generations[index] = Math.max(0, this.#generations[index]! - forgotStarts);
    return this.boot(index, contacts);
  }

  running(): SimNode[] {
    return this.nodes.filter((node) => node !== undefined);
  }

  /** Returns the running members, without observers. These are the nodes that every directory should list. */
  members(): SimNode[] {
    return this.running().filter(({ index }) => this.isMember(index) && !this.observes(index));
  }

  /** Three members through which the host can join. */
  contactsFor(host: number, random = this.world.random): number[] {
    const others = this.members().filter(({ index }) => index !== host);
    return random.sample(others, 3).map(({ index }) => index);
  }

  /**
   * Broadcasts a string and tracks its delivery. The string must be new, because gossip drops equal bytes as duplicates
   * for 90 s.
   */
  broadcast(from: number, text: string): BroadcastStat {
    const content = new TextEncoder().encode(text);
    const stat = new BroadcastStat(from, this.world.nowMs);
    this.#tracked.set(content, stat);
    this.nodes[from]!.broadcast(content);
    return stat;
  }

  untrack(): void {
    this.#tracked.clear();
  }

  onPayload(content: Uint8Array): void {
    if (this.#tracked.size === 0) return;
    const stat = this.#tracked.get(content);
    if (stat !== undefined) stat.payloads++;
  }

  onReceived(node: number, content: Uint8Array, hops: number | undefined): void {
    if (this.#tracked.size === 0) return;
    const stat = this.#tracked.get(content);
    if (stat?.delivered(node, hops ?? 0, this.world.nowMs) === true) this.onFirstDelivery();
  }

  onSend(message: TopicMessage, bytes: number): void {
    this.sentByKind.set(message.kind, (this.sentByKind.get(message.kind) ?? 0) + 1);
    this.count(message.kind === "gossip" ? contentKind(message.content) : message.kind, bytes);
  }

  count(kind: TrafficKind, bytes: number): void {
    this.sentBytesByKind.set(kind, (this.sentBytesByKind.get(kind) ?? 0) + bytes);
  }
}

function contentKind(content: Uint8Array): TrafficKind {
  if (content[0] === OBITUARY_LEAD) return "obituary";
  if (content[0] === CHARTER_LEAD) return "charter";
  return content[0] === MERGED_LEAD ? "merged" : "record";
}

/**
 * Copies records directly into all directories while a large mesh boots. A real boot of n nodes needs 2n broadcasts and
 * as many directory syncs, which would take too long to simulate.
 *
 * Nodes join the gossip swarm one after another as usual. Each published record is copied into every directory at once,
 * and each new node receives all existing records. Directory syncs therefore find nothing to transfer. After the boot,
 * every node republishes its record at a random time within its first refresh interval. The nodes then refresh their
 * records at different times, as in a mesh that has been running for long.
 *
 * `Cluster` owns this object, which exists only while the method `Cluster.bootLongUp` boots the mesh.
 */
class DirectoryCopier {
  readonly #cluster: Cluster;
  /** The members in the order in which they joined. No member leaves during the boot. */
  readonly #members: SimNode[] = [];
  /** The newest record of each member, and when it was published. */
  readonly #held = new Map<string, { readonly signed: SignedRecord; readonly atMs: number }>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Copies all existing records into a new node's directory, before that node publishes its own record. */
  addMember(node: SimNode): void {
    if (node.membership === undefined) return;
    this.#members.push(node);
    const { nowMs } = this.#cluster.world;
    for (const { signed, atMs } of this.#held.values()) this.#apply(node, signed, nowMs - atMs);
  }

  /**
   * If the broadcast is a node record, copies the record directly into the directories of all other members. Returns
   * false for other broadcasts, which the caller must send as usual.
   */
  record(from: NodeContext, content: Uint8Array): boolean {
    const broadcast = this.#cluster.records.decode(content);
    if (broadcast.kind !== "record") return false;
    const { signed } = broadcast;
    this.#held.set(signed.record.id, { signed, atMs: this.#cluster.world.nowMs });
    for (const node of this.#members) if (node !== from) this.#apply(node, signed, 0);
    return true;
  }

  /** Makes each node republish its record at a random time within the refresh interval. */
  spreadRefreshes(): void {
    const { world } = this.#cluster;
    const periodMs = refreshIntervalMs(this.#members.length);
    for (const { host, membership } of this.#members) {
      host.timer(world.random.between(0, periodMs), () => membership!.tell({ kind: "changed" }));
    }
  }

  #apply(node: SimNode, signed: SignedRecord, ageMs: number): void {
    node.membership!.directory.apply(signed, { viaSync: true, ageMs }, node.host.now());
  }
}
