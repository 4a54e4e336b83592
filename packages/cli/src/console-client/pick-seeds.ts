/** Chooses seeds from the console's list of nodes. */

import { MeshError } from "@meshwork/base";
import type { NodeView } from "@meshwork/console/api-types";

/**
 * Returns up to `count` nodes as seeds. It prefers the nodes that the console has known longest, because they are
 * likely to stay. The console's own node comes last, because it may restart independently of the cluster.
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
