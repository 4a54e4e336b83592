/**
 * Simulates a closed mesh that is linked to a backbone. Its nodes run the real gossip, membership and admission code.
 * The processes of the first two nodes also run the mesh's speakers in the backbone.
 *
 * The backbone scenario owns all `HomeMesh` instances.
 */
import { Random } from "@meshwork/protocol/testing";
import { Cluster } from "../../node/cluster.js";
import type { StoredMembership } from "../../node/cluster-options.js";
import type { SharedCrypto } from "../../node/shared-crypto.js";
import { SimAuthority } from "../admission-authority.js";
import { GuestGate, type GuestHello } from "./guest-gate.js";

export const SPEAKERS = 2;
const NODES = 4;
const JOIN_SPACING_MS = 50;
const TYPE = "broker";

export interface HomeMeshOptions {
  readonly seed: number;
  readonly name: string;
  readonly crypto: SharedCrypto;
  readonly backbone: SimAuthority;
  /** Called when a charter of another mesh or of the backbone has reached a node. */
  readonly onArrival: (node: number, content: Uint8Array) => void;
  readonly spoil: (gate: GuestGate) => void;
}

export class HomeMesh {
  readonly name: string;
  readonly cluster: Cluster;
  readonly authority: SimAuthority;
  /**
   * Each node has a gate, which decides whether the node admits a guest. The array is indexed by the number of the
   * simulated host on which the node runs.
   */
  readonly gates: readonly GuestGate[];
  readonly #stored: StoredMembership[] = [];
  readonly #onArrival: HomeMeshOptions["onArrival"];
  /** For each revoked node, the last charter that admitted it. The node keeps presenting that charter to its peers. */
  readonly #lastCharters = new Map<number, Uint8Array>();

  constructor({ seed, name, crypto, backbone, onArrival, spoil }: HomeMeshOptions) {
    this.name = name;
    this.#onArrival = onArrival;
    this.authority = new SimAuthority(name, crypto.keyPair(new Random(seed, name)), {});
    const links = this.authority.linkWith(backbone, [TYPE]);
    this.cluster = new Cluster({
      seed,
      crypto,
      membership: {
        mesh: name,
        linkSerials: (host) => this.gates[host]!.links.serials(),
        onLinkSerials: (host, serials, peer) => this.#compare(host, serials, peer),
      },
      labels: () => ({ type: TYPE }),
      admission: (index) => this.#stored[index]!,
    });
    this.cluster.addHosts(NODES);
    const verify = crypto.verify.bind(crypto);
    const charter = this.authority.newest.bytes;
    const { root } = this.authority;
    this.gates = this.hosts().map((host) => {
      const pass = this.authority.issue(this.cluster.idOf(host), 0);
      this.#stored.push({ root, pass, charter });
      const gate = new GuestGate({ mesh: name, root, verify });
      for (const document of [links.bytes, backbone.newest.bytes]) gate.learn(document);
      spoil(gate);
      return gate;
    });
    this.cluster.watch.received = (node, content) => this.#take(node, content) !== undefined;
    for (const host of this.hosts()) {
      this.cluster.boot(host, host === 0 ? [] : [0]);
      this.cluster.world.runFor(JOIN_SPACING_MS);
    }
  }

  hosts(): number[] {
    return Array.from({ length: NODES }, (_, host) => host);
  }

  isRemoved(host: number): boolean {
    return this.#lastCharters.has(host);
  }

  /** Running nodes that belong to the mesh. */
  live(): number[] {
    return this.hosts().filter((host) => this.cluster.nodes[host] !== undefined && !this.isRemoved(host));
  }

  restart(host: number): void {
    this.cluster.boot(host, this.live());
  }

  /**
   * Revokes a node and hands the new charter to a remaining node, as an operator would. Returns the charter's serial
   * number.
   */
  remove(host: number): number {
    const { newest } = this.authority;
    this.#lastCharters.set(host, newest.bytes);
    const revoked = [...newest.revoked, this.cluster.idOf(host).slice(0, 32)];
    const charter = this.authority.sign({ revoked });
    this.cluster.nodes[this.live()[0]!]!.gate!.learn(charter.bytes);
    return charter.serial;
  }

  helloOf(host: number): GuestHello {
    const charter = this.#lastCharters.get(host) ?? this.cluster.nodes[host]!.gate!.admission.charter!.bytes;
    const pass = this.#stored[host]!.pass!;
    const id = this.cluster.idOf(host);
    return { id, mesh: this.name, type: TYPE, pass, documents: [this.gates[host]!.links.voucher!, charter] };
  }

  /** Returns the host indexes of the members that this node would list to a guest. */
  offeredBy(host: number): number[] {
    const entries = this.cluster.nodes[host]!.membership!.directory.entries();
    return entries.filter(({ type }) => type === TYPE).map(({ id }) => this.cluster.indexOf(id));
  }

  /**
   * Whether the node admits a guest that dials it. The node first applies the signed documents that the guest presents
   * in its handshake, such as the charter of the guest's mesh.
   */
  admits(host: number, guest: GuestHello): boolean {
    for (const document of guest.documents) this.learn(host, document);
    return this.gates[host]!.admits(guest);
  }

  /**
   * Delivers another mesh's signed document, such as its charter, to a node. If the document is new to the node, the
   * node broadcasts it.
   */
  learn(host: number, content: Uint8Array): void {
    if (this.#take(host, content) === true) this.cluster.nodes[host]!.broadcast(content);
  }

  #take(host: number, content: Uint8Array): boolean | undefined {
    const isNews = this.gates[host]!.learn(content);
    if (isNews !== undefined) this.#onArrival(host, content);
    return isNews;
  }

  /**
   * Called when the node has synced its directory with a peer. `serials` are the serial numbers of the peer's signed
   * documents about other meshes, such as their charters. The node fetches the documents that it lacks, as a real node
   * does in `DocumentExchange`, but without any delay.
   */
  #compare(host: number, serials: readonly number[], peer: number): void {
    if (!this.gates[host]!.links.lacks(serials)) return;
    for (const document of this.gates[peer]!.links.documents()) this.#take(host, document);
  }
}
