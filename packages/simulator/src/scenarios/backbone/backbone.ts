/**
 * Simulates closed meshes that call each other through a backbone, during churn, a partition and revocations.
 *
 * | part | model |
 * |---|---|
 * | backbone | It has two speakers for each mesh, which run the real gossip, membership and admission code. |
 * | the speakers' home meshes | Each has four nodes that run the same code on a separate network. Only the backbone can
 * be partitioned. |
 * | calls | They take no virtual time (calls.ts). The real `MeshLinks` class decides whether a call is allowed. |
 * | vouchers and charters of other meshes | Nodes store them in `MeshLinks`, and spread them by broadcast and sync. |
 * | revocations | Speakers deliver the backbone's charter to their own mesh, and that mesh's charter to other meshes. |
 *
 * A voucher names the authority key of a mesh for which the backbone vouches. A speaker delivers a charter to one node
 * of each mesh that it reaches. A speaker does not forward the vouchers and charters that its callers present.
 *
 * `BackboneJudge` checks the invariants. A run also measures a speaker's traffic, and how long dead speakers stay in
 * directories.
 */
import { Random } from "@meshwork/protocol/testing";
import { stepUntil } from "../../core/times.js";
import { SharedCrypto } from "../../node/shared-crypto.js";
import { SimAuthority } from "../admission-authority.js";
import { Calls } from "./calls.js";
import type { GuestGate } from "./guest-gate.js";
import { HomeMesh, SPEAKERS } from "./home-mesh.js";
import { BackboneJudge } from "./judge.js";
import { meshName, meshOf, Speakers, speakersOf } from "./speakers.js";

const BACKBONE = "backbone";
const TRAFFIC_MS = 60_000;
/** The time within which all nodes learn that a node has died or started. */
const KNOWN_MS = 10_000;
const SPLIT_MS = 20_000;
const HEAL_LIMIT_MS = 120_000;
const SHARE = { churn: 0.05, cut: 0.05, removed: 0.005 } as const;
/**
 * The maximum number of meshes that one kind of fault affects. Each death or restart of a speaker is broadcast to all
 * speakers, and simulating these broadcasts takes most of a large run's time.
 */
const MAX_AFFECTED = 10;
/** The number of meshes to which each revoked node tries to connect. */
const TRIED_MESHES = 100;

export interface BackboneOptions {
  readonly seed: number;
  readonly meshes: number;
  /**
   * Plants a bug in the way a node admits guests. Only tests can use this option, because `npm run sim` runs scenarios
   * on worker threads, which cannot receive functions.
   */
  readonly spoil?: (gate: GuestGate) => void;
}

export function runBackbone(options: BackboneOptions) {
  return new Scenario(options).run();
}

/** A revoked node that still tries to connect to other meshes. */
interface Intruder {
  readonly mesh: number;
  readonly host: number;
}

class Scenario {
  readonly #random: Random;
  readonly #crypto = new SharedCrypto();
  readonly #authority: SimAuthority;
  readonly #speakers: Speakers;
  readonly #homes: readonly HomeMesh[];
  readonly #calls: Calls;
  readonly #judge = new BackboneJudge(() => this.#nowMs);
  readonly #cutOff = new Set<number>();
  readonly #removedMeshes = new Set<number>();
  readonly #intruders: Intruder[] = [];
  #isSplit = false;
  #nowMs = 0;
  #longestWaitMs = 0;
  #speakerGoneAfterMs = 0;

  constructor({ seed, meshes, spoil = () => {} }: BackboneOptions) {
    const crypto = this.#crypto;
    this.#random = new Random(seed, BACKBONE);
    this.#authority = new SimAuthority(BACKBONE, crypto.keyPair(this.#random), {});
    const authority = this.#authority;
    this.#speakers = new Speakers({ seed, meshes, crypto, authority });
    this.#homes = Array.from({ length: meshes }, (_, mesh) => {
      const name = meshName(mesh);
      const onArrival = (host: number, content: Uint8Array) => this.#judge.arrived({ mesh: name, host }, content);
      return new HomeMesh({ seed: this.#random.int(2 ** 32), name, crypto, backbone: authority, onArrival, spoil });
    });
    this.#calls = new Calls({
      homes: this.#homes,
      speakers: this.#speakers,
      backbone: BACKBONE,
      judge: this.#judge,
      random: this.#random,
      reaches: (mesh, other) => this.#sideOf(mesh) === this.#sideOf(other),
    });
  }

  run() {
    const { cluster } = this.#speakers;
    this.#runFor(KNOWN_MS);
    this.#everyMeshCalls();
    const bytesPerSpeakerSecond = this.#traffic();
    this.#churn();
    const wholeAfterMs = this.#split();
    this.#endRemovals();
    const traces = [cluster, ...this.#homes.map((home) => home.cluster)].map(({ world }) => world.trace.digest());
    return {
      calls: this.#judge.calls,
      /** The longest time that a caller lost by trying to reach dead nodes. */
      longestWaitMs: this.#longestWaitMs,
      /** The application bytes that an average speaker sends and receives per second while no calls are made. */
      bytesPerSpeakerSecond,
      /** The time from the death of a speaker until every directory had removed that speaker. */
      speakerGoneAfterMs: this.#speakerGoneAfterMs,
      /**
       * The time from the end of the partition until all directories of the backbone were complete. Undefined if that
       * took longer than `HEAL_LIMIT_MS`.
       */
      wholeAfterMs,
      /** How often a speaker was declared dead although it was reachable. */
      falseDeaths: this.#falseDeaths(),
      /**
       * `refused` counts how often a revoked node tried to connect and was refused. `admittedBefore` counts the
       * attempts that succeeded because the dialled node had not yet received the charter with the revocation.
       */
      refused: this.#judge.refused,
      admittedBefore: this.#judge.admittedBefore,
      violations: this.#judge.violations,
      virtualMs: cluster.world.nowMs,
      trace: Buffer.from(this.#crypto.plainHash(Buffer.from(traces.join()))).toString("hex", 0, 8),
    };
  }

  #runFor(ms: number): void {
    this.#speakers.cluster.world.runFor(ms);
    for (const { cluster } of this.#homes) cluster.world.runFor(ms);
    this.#nowMs += ms;
    for (const mesh of this.#meshes()) this.#hearSpeakers(mesh);
  }

  /** Makes each speaker of the mesh pass the backbone's newest charter on to that mesh. */
  #hearSpeakers(mesh: number): void {
    const home = this.#homes[mesh]!;
    for (const [host, speaker] of speakersOf(mesh).entries()) {
      const serial = this.#speakers.cluster.nodes[speaker]?.gate?.admission.serial ?? 0;
      if (serial > home.gates[host]!.links.admissionOf(BACKBONE)!.serial)
        home.learn(host, this.#speakers.charterOf(speaker));
    }
  }

  /**
   * Measures the backbone's traffic in bytes per speaker and second. The meshes that the speakers represent are not
   * simulated during this time.
   */
  #traffic(): number {
    const { network, world } = this.#speakers.cluster;
    const total = () =>
      network.traffic.reduce((sum, { sentBytes, receivedBytes }) => sum + sentBytes + receivedBytes, 0);
    const before = total();
    world.runFor(TRAFFIC_MS);
    return Math.round((total() - before) / (TRAFFIC_MS / 1_000) / network.traffic.length);
  }

  /**
   * Counts how often a reachable speaker was declared dead in the backbone. Revoked speakers are left out: they can no
   * longer connect to the other speakers, so each side rightly considers the other dead.
   */
  #falseDeaths(): number {
    const belongs = (speaker: number) => !this.#removedMeshes.has(meshOf(speaker));
    return this.#speakers.watch.falseDeaths.filter(({ observer, accused }) => belongs(observer) && belongs(accused))
      .length;
  }

  #sideOf(mesh: number): boolean {
    return this.#isSplit && this.#cutOff.has(mesh);
  }

  #count(share: number): number {
    return Math.min(MAX_AFFECTED, Math.max(1, Math.round(this.#homes.length * share)));
  }

  /** Meshes that still belong to the backbone. */
  #meshes(): number[] {
    return [...this.#homes.keys()].filter((mesh) => !this.#removedMeshes.has(mesh));
  }

  /**
   * Calls every mesh from another mesh. While the backbone is partitioned, both meshes are on the same side of the
   * partition. The caller must find all live members of the called mesh.
   */
  #everyMeshCalls(): void {
    for (const side of [false, true]) {
      const ofSide = this.#meshes().filter((mesh) => this.#sideOf(mesh) === side);
      const meshes = this.#random.sample(ofSide, ofSide.length);
      for (const [at, from] of meshes.entries())
        if (meshes.length > 1) this.#call(from, meshes[(at + 1) % meshes.length]!);
    }
  }

  #call(from: number, to: number): void {
    const target = this.#homes[to]!;
    const host = this.#random.pick(this.#homes[from]!.live());
    const { members, waitedMs } = this.#calls.find(from, host, to);
    this.#longestWaitMs = Math.max(this.#longestWaitMs, waitedMs);
    const missing = target.live().filter((member) => !members.has(member));
    if (missing.length > 0) this.#judge.report(1, `${meshName(from)}/${host} did not find ${target.name}/${missing}`);
  }

  /**
   * Kills a speaker in some meshes, and an ordinary node in some other meshes. The meshes then call each other at once,
   * before the deaths have been detected.
   */
  #churn(): void {
    const { speakers, churned } = { speakers: this.#speakers, churned: this.#count(SHARE.churn) };
    const meshes = this.#random.sample(this.#meshes(), 2 * churned);
    const victims = meshes.map((mesh, at) => ({
      mesh,
      host: this.#random.int(SPEAKERS) + (at < churned ? 0 : SPEAKERS),
    }));
    const dead = victims.filter(({ host }) => host < SPEAKERS).map(({ mesh, host }) => speakersOf(mesh)[host]!);
    speakers.watch.kill(dead);
    for (const { mesh, host } of victims) this.#homes[mesh]!.cluster.kill(host);
    this.#everyMeshCalls();
    this.#runFor(KNOWN_MS);
    this.#speakerGoneAfterMs = speakers.watch.everywhere().quantileMs(1);
    this.#everyMeshCalls();
    for (const speaker of dead) speakers.restart(speaker);
    for (const { mesh, host } of victims) {
      this.#homes[mesh]!.restart(host);
      this.#judge.restarted({ mesh: meshName(mesh), host });
    }
    this.#runFor(KNOWN_MS);
    this.#everyMeshCalls();
  }

  /**
   * Partitions the backbone, so that some meshes are cut off. During the partition, it revokes individual nodes on both
   * sides, and also revokes whole meshes.
   */
  #split(): number | undefined {
    const { paths } = this.#speakers.cluster.network;
    const cutOff = this.#random.sample(this.#meshes(), this.#count(SHARE.cut) + 1);
    for (const mesh of cutOff) this.#cutOff.add(mesh);
    this.#isSplit = true;
    paths.partition((speaker) => (this.#cutOff.has(meshOf(speaker)) ? 1 : 0));
    this.#everyMeshCalls();
    this.#runFor(SPLIT_MS / 2);
    this.#removeSome();
    this.#intrude();
    this.#runFor(SPLIT_MS / 2);
    this.#intrude();
    this.#everyMeshCalls();
    paths.endPartition();
    this.#isSplit = false;
    this.#intrude();
    return stepUntil({ runFor: (ms) => this.#runFor(ms) }, () => this.#isWhole(), { limitMs: HEAL_LIMIT_MS });
  }

  #removeSome(): void {
    const apart = [...this.#cutOff];
    const others = this.#meshes().filter((mesh) => !this.#cutOff.has(mesh));
    const count = this.#count(SHARE.removed);
    const [meshes, ...rest] = [this.#random.sample(others, 2 * count), this.#random.sample(apart, count)];
    for (const mesh of [...meshes.slice(count), ...rest.flat()]) this.#removeNode(mesh);
    this.#removeMeshes(meshes.slice(0, count));
  }

  #removeNode(mesh: number): void {
    const home = this.#homes[mesh]!;
    const host = this.#random.pick(home.live());
    this.#judge.removed(home.name, home.cluster.idOf(host), home.remove(host), host);
    this.#intruders.push({ mesh, host });
    this.#bringCharter(mesh);
  }

  /** Delivers a mesh's charter to all other reachable meshes, as its speaker would. */
  #bringCharter(mesh: number): void {
    const home = this.#homes[mesh]!;
    const { documents } = home.helloOf(home.live()[0]!);
    for (const other of this.#meshes()) {
      if (other === mesh || this.#sideOf(other) !== this.#sideOf(mesh)) continue;
      const told = this.#random.pick(this.#homes[other]!.live());
      for (const document of documents) this.#homes[other]!.learn(told, document);
    }
  }

  /**
   * Removes these meshes from the backbone. The backbone's authority revokes the authority key of each mesh, and the
   * mesh's speakers.
   */
  #removeMeshes(meshes: readonly number[]): void {
    const { cluster } = this.#speakers;
    const roots = meshes.map((mesh) => this.#homes[mesh]!.authority.root);
    const ids = meshes.flatMap((mesh) => speakersOf(mesh).map((speaker) => cluster.idOf(speaker)));
    const charter = this.#authority.sign({ revoked: [...roots, ...ids].map((id) => id.slice(0, 32)) });
    for (const root of roots) this.#judge.removed(BACKBONE, root, charter.serial);
    for (const mesh of meshes) {
      this.#removedMeshes.add(mesh);
      this.#intruders.push({ mesh, host: this.#random.pick(this.#homes[mesh]!.live()) });
    }
    const operator = this.#random.pick(this.#meshes().filter((mesh) => !this.#cutOff.has(mesh)));
    cluster.nodes[speakersOf(operator)[0]!]!.gate!.learn(charter.bytes);
  }

  #intrude(): void {
    for (const { mesh, host } of this.#intruders) {
      const others = this.#meshes().filter((other) => other !== mesh);
      for (const other of this.#random.sample(others, TRIED_MESHES)) this.#calls.intrude(mesh, host, other);
    }
  }

  #isWhole(): boolean {
    const { cluster } = this.#speakers;
    const speakers = this.#meshes().flatMap((mesh) => speakersOf(mesh).map((speaker) => cluster.nodes[speaker]!));
    return speakers.every(({ membership }) => {
      const { directory } = membership!;
      return directory.size === speakers.length && speakers.every(({ id }) => directory.versionOf(id) !== undefined);
    });
  }

  /**
   * Delivers the charters that contain revocations again, so that they also reach the meshes that the network partition
   * had cut off. Then checks that no revoked node is admitted anywhere.
   */
  #endRemovals(): void {
    for (const { mesh } of this.#intruders) if (!this.#removedMeshes.has(mesh)) this.#bringCharter(mesh);
    this.#runFor(KNOWN_MS);
    this.#everyMeshCalls();
    const { admittedBefore } = this.#judge;
    this.#intrude();
    const admitted = this.#judge.admittedBefore - admittedBefore;
    if (admitted > 0)
      this.#judge.report(2, `${admitted} dials of removed nodes succeeded after all charters had arrived`);
  }
}
