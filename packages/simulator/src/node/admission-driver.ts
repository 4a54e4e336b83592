/**
 * Decides which peers a simulated node admits, in the same way as `packages/node`. It checks each peer's hello (its
 * handshake message), adopts and forwards newer charters, and disconnects peers that are no longer admitted.
 *
 * `SimNode` owns the driver, which ends when its host stops. The driver stores one hello for each peer that it has
 * admitted since the host started.
 */
import { Admission, CHARTER_LEAD, CharterRepeats, type PassRole } from "@meshwork/protocol";
import type { Gate } from "../net/hello-exchange.js";
import type { StoredMembership } from "./cluster-options.js";
import type { NodeContext } from "./node-context.js";

interface SimHello {
  readonly role: PassRole;
  readonly pass: Uint8Array | undefined;
  readonly serial: number;
  readonly charter: Uint8Array | undefined;
}

export class AdmissionDriver implements Gate {
  readonly admission: Admission;
  readonly #node: NodeContext;
  readonly #stored: StoredMembership;
  readonly #repeats: CharterRepeats;
  #shared: Admission | undefined;
  readonly #hellos = new Map<number, SimHello>();

  constructor(node: NodeContext, mesh: string, stored: StoredMembership) {
    const { crypto } = node.cluster;
    this.#node = node;
    this.#stored = stored;
    const verify = crypto.verify.bind(crypto);
    this.admission = new Admission({ mesh, root: stored.root, verify });
    this.#repeats = new CharterRepeats(this.admission);
    if (stored.charter !== undefined) this.admission.offer(stored.charter);
    this.#share();
  }

  /** The `Admission` that checks peers and records against this node's newest charter. */
  get judge(): Admission {
    return this.#shared ?? this.admission;
  }

  get pass(): Uint8Array | undefined {
    return this.#stored.pass;
  }

  /** The version number of the node's charter, or undefined if the node is not configured with an authority. */
  get serial(): number | undefined {
    return this.admission.root === undefined ? undefined : this.admission.serial;
  }

  hello(): SimHello {
    const { serial, charter } = this.admission;
    const role = this.#node.cluster.observes(this.#node.index) ? "observer" : "member";
    return { role, pass: this.pass, serial, charter: charter?.bytes };
  }

  /**
   * Whether the peer is admitted. If the peer's handshake message (`shown`) carries a charter that may be newer than
   * this node's, that charter is applied first, as in the real transport.
   */
  admits(peer: number, shown: unknown): boolean {
    const hello = shown as SimHello;
    if (hello.charter !== undefined && this.admission.mayReplace(hello.serial)) this.learn(hello.charter);
    const isAdmitted = this.#judge(peer, hello);
    if (isAdmitted) this.#hellos.set(peer, hello);
    return isAdmitted;
  }

  /** Applies a charter from a peer's handshake or from the simulated operator, and broadcasts it if it is new. */
  learn(charter: Uint8Array): void {
    if (this.admission.offer(charter) !== "applied") return;
    this.#apply();
    this.#node.broadcast(charter);
  }

  /** Applies a charter that has arrived by gossip. Returns false if `content` is not a charter. */
  received(content: Uint8Array): boolean {
    if (content[0] !== CHARTER_LEAD) return false;
    if (this.admission.offer(content) === "applied") this.#apply();
    return true;
  }

  /** Called when a peer reports its charter's serial number during a directory sync. */
  peerHas(serial: number): void {
    const charter = this.#repeats.peerHas(serial, this.#node.host.now());
    if (charter !== undefined) this.#node.broadcast(charter);
  }

  #apply(): void {
    const { membership, cluster, index } = this.#node;
    this.#stored.charter = this.admission.charter?.bytes;
    this.#share();
    membership?.tell({ kind: "charter" });
    for (const [peer, hello] of [...this.#hellos]) {
      if (!cluster.network.connected(index, peer)) this.#hellos.delete(peer);
      else if (!this.#judge(peer, hello)) this.#node.disconnect(peer);
    }
  }

  #share(): void {
    const { options, judgements, crypto } = this.#node.cluster;
    const { charter, mesh, root } = this.admission;
    if (options.sharesJudgements !== true || charter === undefined) return;
    const key = `${root} ${charter.signature.join()}`;
    this.#shared = judgements.get(key) ?? new Admission({ mesh, root, verify: crypto.verify.bind(crypto) });
    this.#shared.offer(charter.bytes);
    judgements.set(key, this.#shared);
  }

  #judge(peer: number, { role, pass }: SimHello): boolean {
    const { cluster, index } = this.#node;
    const applicant = { id: cluster.idOf(peer), role, type: cluster.labelsOf(peer).type, credential: pass };
    const standing = this.judge.standingOf(applicant);
    cluster.watch.judged?.(index, peer, standing);
    return standing.admitted;
  }
}
