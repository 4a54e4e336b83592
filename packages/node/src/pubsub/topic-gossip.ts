/**
 * Runs one gossip swarm for each topic that this node subscribes to. A swarm consists of the topic's subscribers, which
 * this class finds in the directory. The swarm's id is the BLAKE3 hash of `<mesh>/<topic>`.
 *
 * `Topics` owns this object. `LABEL_LIMITS` limits the number of subscribed topics, and thereby the number of swarms.
 */

import { MeshError } from "@meshwork/base";
import { describe } from "@meshwork/events/values";
import { type DirectoryChange, type DirectoryEntry, isTopicName, parseTopicKey } from "@meshwork/protocol";
import type { Transport, TransportEvent } from "@meshwork/transport";
import { reachableAt } from "../addresses/reachable-at.js";
import { type Hash, type Swarm, swarmOf } from "../config/meshes.js";
import type { Directories } from "../directory/directories.js";
import type { GossipDriver } from "../mesh/gossip-driver.js";

/**
 * How many other subscribers of a topic a node remembers, so that it can rejoin the topic's swarm if it loses its
 * neighbours.
 */
const MAX_CONTACTS = 16;
/**
 * How long a request to become a subscriber's neighbour counts as pending. The time allows for a dial and a round trip.
 * If the subscriber is still not a neighbour afterwards, this node assumes that the gossip protocol has chosen other
 * neighbours.
 */
const JOIN_MS = 5_000;

export interface TopicGossipOptions {
  /** The node's own mesh, and those that it observes. */
  readonly swarms: readonly Swarm[];
  readonly hash: Hash;
  readonly transport: Transport;
  readonly directories: Directories;
}

export class TopicGossip {
  readonly #options: TopicGossipOptions;
  readonly #gossip: GossipDriver;
  /** The swarms that this node has joined. The keys have the form `<mesh>/<topic>`. */
  readonly #joined = new Map<string, Swarm>();
  /** For each topic, the subscriber that this node last asked to become its neighbour. */
  readonly #nextOf = new Map<string, { readonly id: string; readonly joinedAtMs: number }>();
  #unfollow: (() => void) | undefined;

  constructor(options: TopicGossipOptions, gossip: GossipDriver) {
    this.#options = options;
    this.#gossip = gossip;
  }

  swarmOf(key: string): Swarm {
    return this.#joined.get(key) ?? swarmOf(key, parseTopicKey(key).mesh, "member", this.#options.hash);
  }

  keyOf({ topic }: Swarm): string | undefined {
    for (const [key, joined] of this.#joined) if (joined.topic === topic) return key;
    return undefined;
  }

  /** The other members that subscribe to the topic, connected ones first. */
  subscribers(key: string): DirectoryEntry[] {
    const { directories, transport } = this.#options;
    const { mesh, topic } = parseTopicKey(key);
    const found = directories
      .entries({ mesh })
      .filter(({ id, record }) => id !== transport.id && record.topics?.includes(topic) === true);
    const isFar = ({ id }: DirectoryEntry) => Number(!transport.isConnected(id));
    return found.sort((a, b) => isFar(a) - isFar(b));
  }

  neighbors(key: string): readonly string[] {
    return this.#gossip.neighborsIn(this.swarmOf(key));
  }

  /**
   * Returns the subscriber that is about to become this node's neighbour, if any. A broadcast may not reach that
   * subscriber yet.
   */
  joining(key: string): DirectoryEntry | undefined {
    const next = this.#nextOf.get(key);
    if (next === undefined || performance.now() - next.joinedAtMs > JOIN_MS) return undefined;
    return this.neighbors(key).includes(next.id) ? undefined : this.#options.directories.byId(next.id);
  }

  join(key: string): void {
    const { directories } = this.#options;
    const swarm = this.swarmOf(key);
    this.#unfollow ??= directories.onChange((change) => this.#changed(change));
    this.#joined.set(key, swarm);
    this.#gossip.join(swarm);
    this.#meet(key);
  }

  leave(key: string): void {
    const swarm = this.#joined.get(key);
    if (swarm !== undefined) this.#gossip.leave(swarm);
    this.#joined.delete(key);
    this.#nextOf.delete(key);
    if (this.#joined.size > 0) return;
    this.#unfollow?.();
    this.#unfollow = undefined;
  }

  /** Call this after leaving all topics. */
  stop(): void {
    this.#gossip.quit();
  }

  broadcast(key: string, content: Uint8Array): void {
    this.#gossip.broadcast(this.swarmOf(key), content);
  }

  #changed(change: DirectoryChange): void {
    if (change.kind === "lagged" || change.kind === "suspected" || change.kind === "refuted") return;
    const { entry } = change;
    const before = change.kind === "updated" ? (change.previous.record.topics ?? []) : [];
    for (const topic of new Set([...before, ...(entry.record.topics ?? [])])) {
      const key = `${entry.mesh}/${topic}`;
      if (this.#joined.has(key)) this.#meet(key);
    }
  }

  /**
   * Asks the subscriber whose id comes next after this node's id to become this node's neighbour. The request is
   * skipped if the previous request for this topic went to the same subscriber.
   */
  #meet(key: string): void {
    const { transport } = this.#options;
    const subscribers = this.subscribers(key);
    const ids = subscribers.map(({ id }) => id).sort();
    const next = ids.find((id) => id > transport.id) ?? ids[0];
    const known = subscribers.filter(({ id }, index) => index < MAX_CONTACTS || id === next);
    for (const { id, record } of known) transport.learnAddresses(id, reachableAt(record));
    const swarm = this.swarmOf(key);
    this.#gossip.handle(swarm, { kind: "contacts", peers: known.map(({ id }) => id) });
    if (next === undefined || next === this.#nextOf.get(key)?.id) return;
    this.#nextOf.set(key, { id: next, joinedAtMs: performance.now() });
    this.#gossip.handle(swarm, { kind: "join", peers: [next] });
  }

  /**
   * Passes a transport event to the gossip protocol. Drops the gossip frames of a peer that has no valid pass for the
   * topic's mesh.
   */
  onTransportEvent(event: TransportEvent): void {
    if (event.kind === "gossip" && !this.#mayTakePart(event.peerId, event.topic)) return;
    this.#gossip.onTransportEvent(event);
  }

  #mayTakePart(peerId: string, topic: Uint8Array): boolean {
    const { transport, swarms } = this.#options;
    const id = Buffer.from(topic).toString("hex");
    for (const swarm of this.#joined.values())
      if (swarm.topic === id)
        return transport.mayUse(peerId, swarms.find(({ mesh }) => mesh === swarm.mesh)?.topic ?? "");
    return false;
  }
}

/**
 * Validates a topic and mesh that a program has passed, and returns `<mesh>/<topic>`. The mesh defaults to the node's
 * own, which is first in `meshes`. Throws MESH_E_BAD_OPERATION or MESH_E_BAD_OPTION.
 */
export function checkedKey(meshes: readonly Swarm[], topic: string, wanted?: string): string {
  const mesh = wanted ?? meshes[0]?.mesh;
  if (typeof topic !== "string" || !isTopicName(topic))
    throw new MeshError("MESH_E_BAD_OPERATION", `the topic ${describe(topic)}`);
  if (meshes.some((known) => known.mesh === mesh)) return `${mesh}/${topic}`;
  throw new MeshError("MESH_E_BAD_OPTION", `the node neither belongs to the mesh ${describe(mesh)} nor observes it`);
}
