/** Chooses the nodes through which others join, among those that a console shows. */
import type { NodeView } from "@meshwork/console/api-types";
import { MeshError } from "@meshwork/protocol";

/**
 * Returns up to `count` nodes as seeds. It prefers the nodes known for the longest time, which are likely to stay. The
 * console comes last, because it may restart on its own.
 */
export function pickSeeds(nodes: readonly NodeView[], mesh: string, count: number): NodeView[] {
  const candidates = nodes
    .filter((node) => node.mesh === mesh && node.live && node.id !== null && (node.addresses?.length ?? 0) > 0)
    .sort((a, b) => rank(a) - rank(b) || (b.knownForMs ?? 0) - (a.knownForMs ?? 0));
  if (candidates.length === 0) throw new MeshError("MESH_E_NO_CANDIDATE", `no live node of ${mesh} has an address`);
  return candidates.slice(0, count);
}

const rank = ({ type }: NodeView) => (type === "console" ? 1 : 0);

export function seedOf({ id, name, addresses }: NodeView): string {
  // Prefers IPv4, because an IPv6 address has brackets, which a shell may interpret.
  const address = addresses?.find((candidate) => !candidate.startsWith("[")) ?? addresses?.[0];
  if (id === null || address === undefined)
    throw new MeshError("MESH_E_NO_CANDIDATE", `${name ?? "the node"} has no address`);
  return `${id}@${address}`;
}
