/**
 * Connects the console to its meshes. The console starts before all other nodes, so it has no seeds. While it has no
 * neighbour in a mesh, it keeps asking the launcher for running nodes of that mesh, and joins through them.
 *
 * Once the console has neighbours in all meshes, it checks ten times less often. Each check wakes an idle process,
 * which costs a third of a millisecond of CPU time. The checks run in the console's process until the returned function
 * is called.
 */
import type { MeshNode } from "@meshwork/node";

const POLL_INTERVAL_MS = 500;
const CONNECTED_FACTOR = 10;
const SEEDS = 3;

export function findMeshes(
  node: MeshNode,
  seedsOf: (mesh: string, count: number) => Promise<readonly string[]>,
  intervalMs = POLL_INTERVAL_MS,
): () => void {
  const asking = new Set<string>();
  const joinIfAlone = async (mesh: string) => {
    if (asking.has(mesh) || node.neighbors(mesh).length > 0) return;
    asking.add(mesh);
    try {
      node.join(await seedsOf(mesh, SEEDS));
    } catch {
      // Ignore the failure, because the next check asks again. The launcher may just be busy or stopping.
    } finally {
      asking.delete(mesh);
    }
  };
  let timer: NodeJS.Timeout;
  const arm = (afterMs: number) => {
    timer = setTimeout(() => {
      const meshes = [node.mesh, ...node.observes];
      for (const mesh of meshes) void joinIfAlone(mesh);
      arm(meshes.every((mesh) => node.neighbors(mesh).length > 0) ? CONNECTED_FACTOR * intervalMs : intervalMs);
    }, afterMs);
    timer.unref();
  };
  arm(intervalMs);
  return () => clearTimeout(timer);
}
