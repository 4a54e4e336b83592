/**
 * Simulates the backbone, which is an ordinary closed mesh. Each speaker runs one node in the backbone, in addition to
 * its node in its own mesh. The backbone's nodes run the real gossip, membership and admission code.
 *
 * The scenario owns the instance.
 */
import type { Admission } from "@meshwork/protocol";
import { MembershipWatch } from "../../measure/membership-watch.js";
import { Cluster } from "../../node/cluster.js";
import type { StoredMembership } from "../../node/cluster-options.js";
import type { SharedCrypto } from "../../node/shared-crypto.js";
import type { SimAuthority } from "../admission-authority.js";
import { GuestGate, type GuestHello } from "./guest-gate.js";
import { SPEAKERS } from "./home-mesh.js";

const JOIN_SPACING_MS = 5;
const CONTACTS = 3;

export interface SpeakersOptions {
  readonly seed: number;
  readonly meshes: number;
  readonly crypto: SharedCrypto;
  readonly authority: SimAuthority;
}

export class Speakers {
  readonly cluster: Cluster;
  readonly watch: MembershipWatch;
  readonly #stored: StoredMembership[] = [];
  readonly #crypto: SharedCrypto;
  readonly #authority: SimAuthority;
  readonly #gates = new Map<Admission, GuestGate>();

  constructor({ seed, meshes, crypto, authority }: SpeakersOptions) {
    this.#crypto = crypto;
    this.#authority = authority;
    const charter = authority.newest.bytes;
    this.cluster = new Cluster({
      seed,
      crypto,
      membership: { mesh: authority.mesh },
      labels: (index) => ({ type: meshName(meshOf(index)), tags: { home: String(index % SPEAKERS) } }),
      admission: (index) => {
        const pass = () => authority.issue(this.cluster.idOf(index), 0);
        this.#stored[index] ??= { root: authority.root, pass: pass(), charter };
        return this.#stored[index];
      },
      sharesJudgements: true,
    });
    this.watch = new MembershipWatch(this.cluster);
    this.cluster.bootLongUp(meshes * SPEAKERS, JOIN_SPACING_MS);
  }

  restart(speaker: number): void {
    const { world } = this.cluster;
    const others = this.cluster.running().map(({ index }) => index);
    this.cluster.boot(speaker, world.random.sample(others, CONTACTS));
  }

  /**
   * Simulates a guest that asks the backbone node `speaker` which nodes represent `mesh`. Returns the speakers of
   * `mesh` that the asked node has in its directory. Each of them also runs a node in `mesh`, and the result holds the
   * host indexes of those nodes. Returns undefined if the guest is refused.
   */
  ask(speaker: number, guest: GuestHello, mesh: number): number[] | undefined {
    const { gate, membership } = this.cluster.nodes[speaker]!;
    const { admission: own } = gate!;
    const { mesh: backbone, root } = this.#authority;
    const verify = this.#crypto.verify.bind(this.#crypto);
    const guests = this.#gates.get(own) ?? new GuestGate({ mesh: backbone, root, verify, own });
    this.#gates.set(own, guests);
    for (const document of guest.documents) guests.learn(document);
    if (!guests.admits(guest)) return undefined;
    // Look up the mesh's speakers by id instead of searching the directory by type. The result is the same, and
    // scanning the whole directory for each call would dominate the run time.
    const found = speakersOf(mesh).flatMap((other) => membership!.directory.get(this.cluster.idOf(other)) ?? []);
    return found.map(({ record }) => Number(record.tags?.home));
  }

  charterOf(speaker: number): Uint8Array {
    return this.cluster.nodes[speaker]!.gate!.admission.charter!.bytes;
  }
}

export function meshName(mesh: number): string {
  return `mesh-${mesh}`;
}

export function speakersOf(mesh: number): number[] {
  return Array.from({ length: SPEAKERS }, (_, number) => mesh * SPEAKERS + number);
}

export function meshOf(speaker: number): number {
  return Math.floor(speaker / SPEAKERS);
}
