/**
 * Derives the gossip swarms of a node's meshes. A swarm is the set of nodes that gossip with each other. A node joins
 * the swarm of its own mesh as a member, and the swarms of observed meshes as an observer. A swarm's id is the BLAKE3
 * hash of the mesh's name, as in Rust programs that use iroh-gossip. All nodes that know the mesh's name therefore
 * compute the same id.
 */
import { createBLAKE3, type IHasher } from "hash-wasm";

export type Hash = (bytes: Uint8Array) => Uint8Array;

/**
 * A swarm is a set of nodes that gossip with each other. Each mesh has one swarm, and so does each publish/subscribe
 * topic.
 */
export interface Swarm {
  readonly mesh: string;
  /** The swarm's id as 64 hex digits. iroh-gossip calls this id a "topic". */
  readonly topic: string;
  readonly topicBytes: Uint8Array;
  readonly role: "member" | "observer";
}

/**
 * Returns a function that computes 256-bit BLAKE3 hashes. It reuses one WebAssembly hasher, which takes 0.5 µs for 200
 * bytes. A pure JavaScript hasher takes 6 µs.
 */
export async function createHash(): Promise<Hash> {
  const hasher: IHasher = await createBLAKE3();
  return (bytes) => hasher.init().update(bytes).digest("binary");
}

export function swarmsOfMeshes(own: string, observed: readonly string[], hash: Hash): Swarm[] {
  return [swarmOf(own, own, "member", hash), ...observed.map((mesh) => swarmOf(mesh, mesh, "observer", hash))];
}

/**
 * Returns the swarm for `name`. That is either the name of a mesh, or `<mesh>/<topic>` for a publish/subscribe topic.
 */
export function swarmOf(name: string, mesh: string, role: Swarm["role"], hash: Hash): Swarm {
  const topicBytes = hash(new TextEncoder().encode(name));
  return { mesh, topic: Buffer.from(topicBytes).toString("hex"), topicBytes, role };
}
