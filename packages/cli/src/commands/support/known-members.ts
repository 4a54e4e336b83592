/**
 * Finds the members that a command can query. A leaf's directory lists only the leaf itself. On a leaf, the result
 * therefore also includes the keepers that the leaf's home has reported.
 */
import type { DirectoryEntry, MeshNode } from "@meshwork/node";
import { isLeaf } from "../../control/leaf-commands.js";
import { ReportedError } from "../../terminal/failure.js";

/**
 * How long a command on a leaf waits for the leaf to connect to its home. This time is enough for a leaf that has just
 * started.
 */
const HOME_MS = 5_000;

/**
 * Returns the members that the node knows, including the node itself. The function sends no request, and does not wait
 * for a leaf to find its home.
 */
export async function knownMembers(node: MeshNode, mesh?: string): Promise<readonly DirectoryEntry[]> {
  const listed = node.directory.entries(mesh === undefined ? {} : { mesh });
  return isLeaf(node) ? [...(await node.joined({ timeoutMs: 1 }).catch(() => [])), ...listed] : listed;
}

/** If the node is a leaf, waits until it has a home. Throws MESH_E_UNREACHABLE after `HOME_MS`. */
export async function untilHome(node: MeshNode): Promise<void> {
  if (!isLeaf(node)) return;
  await node.joined({ timeoutMs: HOME_MS }).catch(() => {
    const why = `this leaf has no home: ${node.stats().leaf?.trouble}`;
    throw new ReportedError("MESH_E_UNREACHABLE", why, "it keeps trying; `mesh status` shows when it has a home");
  });
}
