/**
 * Simulates one mesh of made-up members, and publishes their changes as signed records and obituaries.
 *
 * The members run HyParView (the protocol that chooses gossip neighbours) and the real failure detector on a simulated
 * network. Every second, a fraction of the members changes. A random seed determines all changes, and `advance` moves
 * the virtual time forward.
 *
 * 1. Most changes affect the load of a member. Some members crash, leave or restart. A departed member returns with a
 * new generation.
 * 2. A crash is published only when a neighbour notices that the member does not answer. That neighbour and a second
 * member then sign an obituary.
 * 3. At most a tenth of the members are away at the same time.
 *
 * The console learns of the made-up members through a few real nodes, called carriers, which run on an in-memory
 * network. The carriers gossip with each other and with the console, verify what they forward, and answer directory
 * syncs and liveness probes. A separate network endpoint, `#publisher`, sends the records and obituaries of the made-up
 * members to the carriers. `#publisher` is neither a member of the mesh nor a neighbour of any node.
 *
 * The class `Synthetic` owns this object, and ends it with `close`. The object's memory use is bounded by the number of
 * members.
 */
import { randomBytes } from "node:crypto";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { bytesToHex } from "@meshwork/base";
import { bootNode, type MeshNode } from "@meshwork/node";
import type { Hash, Swarm } from "@meshwork/node/parts";
import { encodeTopicMessage, PROTOCOL_VERSION } from "@meshwork/protocol";
import { Cluster } from "@meshwork/simulator";
import { createMemoryTransport, type MemoryNetwork, type Transport } from "@meshwork/transport";
import { SyntheticMember } from "./member.js";

/**
 * The number of carriers, which are the real nodes that gossip on behalf of the made-up members. With six carriers,
 * every carrier and the console can have the maximum of five neighbours.
 */
const CARRIERS = 6;
const MIN_REFRESH_MS = 30_000;
const REFRESH_MS_PER_MEMBER = 4_000;
/** The made-up members publish their first records in batches of this size. */
const INTRODUCED_AT_ONCE = 50;

const BOOT_SPACING_MS = 2;
/** How much virtual time the members get at the start to form a stable gossip overlay. */
const SETTLE_MS = 20_000;
/**
 * The fractions of all simulated changes in which a member crashes, leaves or restarts. The remaining changes affect a
 * member's load.
 */
const CRASHES = 0.08;
const LEAVES = 0.04;
const RESTARTS = 0.08;
const MAX_GONE_SHARE = 0.1;
const AWAY_MIN_MS = 8_000;
const AWAY_MAX_MS = 20_000;

export interface SyntheticMeshOptions {
  readonly mesh: Swarm;
  /** The number of members, including the real nodes that gossip on behalf of the made-up members. */
  readonly nodes: number;
  readonly typeOf: (index: number) => string;
  readonly seed: number;
  /**
   * The fraction of the members that change each second. A change is a new load level, a crash, a departure or a
   * restart.
   */
  readonly changedShare: number;
  readonly random: () => number;
  readonly hash: Hash;
  readonly network: MemoryNetwork;
  readonly dataDir: string;
}

export class SyntheticMesh {
  readonly #options: SyntheticMeshOptions;
  readonly #publisher: Transport;
  readonly #carriers: MeshNode[] = [];
  readonly #cluster: Cluster;
  readonly #members: readonly SyntheticMember[];
  /**
   * The made-up members that have crashed or left. `found` says whether the member's obituary or leave announcement has
   * been published. An entry is removed when its member returns.
   */
  readonly #gone = new Map<number, { found: boolean }>();
  #nextCarrier = 0;
  #introduced = 0;

  constructor(options: SyntheticMeshOptions) {
    const { nodes, seed, random, network, mesh } = options;
    this.#options = options;
    this.#publisher = createMemoryTransport(network, {
      id: randomBytes(32).toString("hex"),
      hello: {
        protocolVersion: PROTOCOL_VERSION,
        bootNonce: randomBytes(8).toString("hex"),
        mesh: mesh.mesh,
        topics: [mesh.topic],
        role: "observer",
        name: `${mesh.mesh}.synthetic.000000`,
      },
    });
    const cluster = new Cluster({ seed, probeLinks: true, keys: true });
    this.#cluster = cluster;
    cluster.watch = { silent: (observer, peer) => this.#onSilentPeer(observer, peer) };
    cluster.bootSequentially(nodes - CARRIERS, BOOT_SPACING_MS);
    cluster.world.runFor(SETTLE_MS);
    const directorySize = () => this.#carriers[0]?.directory.size ?? 0;
    const refreshIntervalMs = Math.max(MIN_REFRESH_MS, REFRESH_MS_PER_MEMBER * nodes);
    this.#members = Array.from({ length: cluster.size }, (_, index) => {
      const keys = cluster.keysOf(index);
      const neighbors = () => this.#neighborsOf(index);
      const type = options.typeOf(index + CARRIERS);
      return new SyntheticMember({ mesh, type, keys, network, random, neighbors, directorySize, refreshIntervalMs });
    });
  }

  /**
   * Most members of this mesh are made up. This method starts the few real nodes that gossip on their behalf, and
   * resolves with the real nodes' seeds.
   */
  async start(): Promise<readonly string[]> {
    const { mesh, network, dataDir, typeOf } = this.#options;
    for (let index = 0; index < CARRIERS; index++) {
      const node = await bootNode(
        {
          mesh: mesh.mesh,
          type: typeOf(index),
          observe: [],
          sharedProcess: true,
          dataDir: join(dataDir, String(index)),
          seeds: this.#carriers.map(({ seed }) => seed),
        },
        { env: {}, bindEndpoint: (id) => network.bind({ id, alpns: [] }) },
      );
      this.#carriers.push(node);
      this.#publisher.learnAddresses(node.id, node.addresses);
      await this.#publisher.connect(node.id);
      this.#publisher.hold(node.id, "synthetic");
    }
    for (const member of this.#members) member.start();
    return this.#carriers.map(({ seed }) => seed);
  }

  /**
   * Publishes the first record of up to `INTRODUCED_AT_ONCE` further members. Returns true once every member has
   * published a record.
   */
  introduce(): boolean {
    const next = this.#members.slice(this.#introduced, this.#introduced + INTRODUCED_AT_ONCE);
    this.#introduced += next.length;
    for (const member of next) this.#publish(member);
    return this.#introduced === this.#members.length;
  }

  /** Starts the random crashes, departures, restarts and load changes of the members. */
  churn(): void {
    const { world, size } = this.#cluster;
    const meanMs = 1_000 / (this.#options.changedShare * size);
    world.after(world.random.between(0.5, 1.5) * meanMs, () => {
      this.#change();
      this.churn();
    });
  }

  advance(elapsedMs: number): void {
    this.#cluster.world.runFor(elapsedMs);
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.#members.map((member) => member.end("closing")));
    await Promise.allSettled(this.#carriers.map((node) => node.close("shutdown")));
    await this.#publisher.close("shutdown");
    // Delete the data directory, because it contains the private keys of the mesh's real nodes.
    rmSync(this.#options.dataDir, { recursive: true, force: true });
  }

  #change(): void {
    const { world, size } = this.#cluster;
    let index = world.random.int(size);
    while (this.#gone.has(index)) index = world.random.int(size);
    const member = this.#members[index]!;
    const kind = world.random.next();
    const mayGo = this.#gone.size < size * MAX_GONE_SHARE;
    if (kind < RESTARTS) {
      this.#crash(index);
      this.#restart(index);
    } else if (mayGo && kind < RESTARTS + CRASHES) {
      this.#crash(index);
      this.#returnLater(index, false);
    } else if (mayGo && kind < RESTARTS + CRASHES + LEAVES) {
      this.#broadcast(member.record("leaving").bytes);
      void member.end("closing");
      this.#cluster.stop(index);
      this.#returnLater(index, true);
    } else {
      member.changeLoad();
      this.#publish(member);
    }
  }

  #crash(index: number): void {
    void this.#members[index]!.end("silently");
    this.#cluster.kill(index);
  }

  #returnLater(index: number, found: boolean): void {
    const { world } = this.#cluster;
    this.#gone.set(index, { found });
    world.after(world.random.between(AWAY_MIN_MS, AWAY_MAX_MS), () => {
      this.#gone.delete(index);
      this.#restart(index);
    });
  }

  #restart(index: number): void {
    const member = this.#members[index]!;
    const up = this.#cluster.nodes.flatMap((node, other) => (node === undefined || other === index ? [] : [other]));
    this.#cluster.boot(index, this.#cluster.world.random.sample(up, 2));
    member.start();
    this.#publish(member);
  }

  #onSilentPeer(observer: number, peer: number): void {
    const gone = this.#gone.get(peer);
    if (gone === undefined || gone.found) return;
    const witness = this.#neighborsOf(observer)
      .map((id) => this.#cluster.indexOf(id))
      .find((index) => index !== peer && !this.#gone.has(index));
    // An obituary for `peer` needs a second signer besides `observer`. If there is none, do nothing now. This method
    // runs again when another neighbour notices that `peer` does not answer.
    if (witness === undefined) return;
    gone.found = true;
    this.#broadcast(this.#members[peer]!.obituary(this.#members[observer]!, this.#members[witness]!));
  }

  /** Returns the ids of a made-up member's gossip neighbours. The list is empty while the member is not running. */
  #neighborsOf(index: number): readonly string[] {
    return this.#cluster.nodes[index]?.neighbors() ?? [];
  }

  #publish(member: SyntheticMember): void {
    this.#broadcast(member.record().bytes);
  }

  /**
   * Broadcasts `content` on behalf of a made-up member. It is sent to one of the mesh's real nodes, which gossips it to
   * the other nodes.
   */
  #broadcast(content: Uint8Array): void {
    const { hash, mesh } = this.#options;
    const to = this.#carriers[this.#nextCarrier++ % this.#carriers.length]!;
    const id = bytesToHex(hash(content));
    const frame = encodeTopicMessage({ kind: "gossip", id, content, scope: { kind: "swarm", round: 0 } });
    this.#publisher.sendGossip(to.id, mesh.topicBytes, frame, false);
  }
}
