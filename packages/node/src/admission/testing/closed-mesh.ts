/**
 * A test fixture: the closed mesh `m` on an in-process network. It starts real nodes, and also plain transports with
 * which a test can send arbitrary frames. Call `close` at the end of the test.
 */
import { randomBytes, sign } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { type Charter, decodeCharter, decodePass, type PassRole, signPass } from "@meshwork/protocol";
import { createMemoryTransport, OPEN_GATE, type Transport } from "@meshwork/transport";
import type { MeshNode, NodeOptions } from "../../api/types.js";
import { createHash, swarmsOfMeshes } from "../../config/meshes.js";
import { privateKeyOf } from "../../identity/secret-key.js";
import { MemoryNodes, untilDirectory } from "../../testing/memory-nodes.js";
import { Authority } from "../authority.js";

export const [TOPIC, OPEN_TOPIC] = swarmsOfMeshes("m", ["open"], await createHash()).map(({ topic }) => topic) as [
  string,
  string,
];

export interface PeerOptions {
  readonly id?: string;
  readonly type?: string;
  /** The mesh of which the peer is a member. */
  readonly mesh?: string;
  readonly topics?: readonly string[];
  /** The name under which the peer introduces itself. By default, it is built from the peer's mesh, type and id. */
  readonly name?: string;
  readonly pass?: Uint8Array | undefined;
  /** The mesh that the pass is for. */
  readonly passMesh?: string;
  /** The charter that the peer presents when it connects. */
  readonly charter?: Uint8Array | undefined;
}

export class ClosedMesh {
  readonly nodes = new MemoryNodes();
  readonly #path = join(this.nodes.directory, "m.authority");
  readonly #peers: Transport[] = [];

  constructor(admission: Charter["admission"] = "closed") {
    Authority.create(this.#path, "m", admission);
  }

  /** Reads the authority's file anew, because each node that starts with the file changes it. */
  get authority(): Authority {
    return Authority.open(this.#path);
  }

  /** Starts a node that can invite others. */
  issuer(options: NodeOptions = {}): Promise<MeshNode> {
    return this.nodes.start("issuer", { authority: this.#path, ...options });
  }

  /** Starts a node with a ticket, and without seeds. */
  join(ticket: string, options: NodeOptions = {}): Promise<MeshNode> {
    return this.nodes.start("broker", { ticket, seeds: [], ...options });
  }

  /**
   * Applies `change` to the charter and signs the result as the authority. The node `through` then publishes the new
   * charter.
   */
  change(through: MeshNode, change: Parameters<Authority["change"]>[0]): void {
    through.admission.publish(this.authority.change(change).bytes);
  }

  revoke(through: MeshNode, id: string): void {
    const { authority } = this;
    authority.revoke(id);
    for (const document of authority.removalOf(id)) through.admission.publish(document);
  }

  pass(id: string, role: PassRole = "member", types: readonly string[] = []): Uint8Array {
    return this.authority.issuePass(id, role, types);
  }

  /** Returns a pass that is signed with this authority's key, but is for the mesh named `mesh`. */
  passFor(mesh: string, id: string): Uint8Array {
    const { secretKey } = JSON.parse(readFileSync(this.#path, "utf8")) as { secretKey: string };
    const key = privateKeyOf(Buffer.from(secretKey, "hex"));
    return signPass(decodePass(this.pass(id)), { mesh, id }, (message) => sign(null, message, key)).bytes;
  }

  /** Creates a plain transport that has no node behind it and admits every peer. */
  peer({ id = randomId(), type = "peer", mesh = "m", topics = [TOPIC], ...shown }: PeerOptions = {}): Transport {
    const { pass, passMesh = "m", charter, name = `${mesh}.${type}.${id.slice(0, 6)}` } = shown;
    const charterSerial = charter === undefined ? 0 : decodeCharter(charter).serial;
    const peer = createMemoryTransport(this.nodes.network, {
      id,
      hello: {
        protocolVersion: 1,
        bootNonce: randomBytes(8).toString("hex"),
        mesh,
        topics,
        role: "member",
        name,
        credentials: pass === undefined ? [] : [{ mesh: passMesh, pass, charterSerial }],
      },
      gate: { ...OPEN_GATE, charters: () => (charter === undefined ? [] : [charter]) },
    });
    this.#peers.push(peer);
    return peer;
  }

  async close(): Promise<void> {
    await Promise.all(this.#peers.map((peer) => peer.close()));
    await this.nodes.close();
  }
}

export const randomId = () => randomBytes(32).toString("hex");

export function connect(peer: Transport, node: MeshNode): Promise<unknown> {
  peer.learnAddresses(node.id, node.addresses);
  return peer.connect(node.id);
}

/** Retries until the guest is connected, because a node that has just started refuses guests at first. */
export async function enter(guest: Transport, node: MeshNode): Promise<void> {
  while (!(await connect(guest, node).then(Boolean, () => false))) await setTimeout(50);
}

export const lists = (node: MeshNode, id: string) => node.directory.entries().some((entry) => entry.id === id);

/** Waits until each of these nodes lists all of them. */
export async function listEachOther(nodes: readonly MeshNode[]): Promise<void> {
  for (const node of nodes) await untilDirectory(node, () => nodes.every(({ id }) => lists(node, id)));
}
