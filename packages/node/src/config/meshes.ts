/**
 * A node joins the swarm of its own mesh as a member, and the swarms of observed meshes as an observer. A swarm's
 * gossip topic is the BLAKE3 hash of the mesh name, as in Rust programs with iroh-gossip. Nodes of one mesh therefore
 * need only its name to meet.
 */
import { createBLAKE3, type IHasher } from "hash-wasm";

export type Hash = (bytes: Uint8Array) => Uint8Array;

/** The nodes that gossip on one topic. A mesh has one swarm, and so does each topic of a program. */
export interface Swarm {
  readonly mesh: string;
  /** 64 hex digits. */
  readonly topic: string;
  readonly topicBytes: Uint8Array;
  readonly role: "member" | "observer";
}

/** BLAKE3 with 256 bits. The WebAssembly hasher is reused and takes 0.5 µs for 200 bytes. A pure JavaScript one takes 6 µs. */
export async function createHash(): Promise<Hash> {
  const hasher: IHasher = await createBLAKE3();
  return (bytes) => hasher.init().update(bytes).digest("binary");
}

export function swarmsOfMeshes(own: string, observed: readonly string[], hash: Hash): Swarm[] {
  return [swarmOf(own, own, "member", hash), ...observed.map((mesh) => swarmOf(mesh, mesh, "observer", hash))];
}

/** `name` is the name of a mesh, or the key of a program's topic. */
export function swarmOf(name: string, mesh: string, role: Swarm["role"], hash: Hash): Swarm {
  const topicBytes = hash(new TextEncoder().encode(name));
  return { mesh, topic: Buffer.from(topicBytes).toString("hex"), topicBytes, role };
}
