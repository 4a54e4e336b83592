/** Finds members through which a command can reach a mesh: the given ones, or those that run on this machine or are known to its console. */
import { formatSeed, parseSeedList } from "@meshwork/protocol";
import { connectConsole } from "../console-client/console-client.js";
import { pickSeeds, seedOf } from "../console-client/pick-seeds.js";
import type { Io } from "../terminal/io.js";
import { dataDirectories, findAuthority } from "./find-authority.js";
import { localSeeds, nodesNear } from "./local-nodes.js";

const MAX_SEEDS = 16;
const FROM_CONSOLE = 4;

/**
 * Returns the given seeds. If none are given, it returns the seeds of the running members on this machine and the seeds
 * that the console knows. It uses both sources, because those nodes may not have found each other yet. The result may
 * be empty.
 */
export async function findSeeds(io: Io, mesh: string, given: readonly string[] | undefined): Promise<string[]> {
  if (given !== undefined) return parseSeedList(given.join(",")).map(formatSeed);
  // Damaged directories are skipped silently. Their own nodes report the damage.
  const nodes = dataDirectories(io).flatMap((directory) => nodesNear(directory, io));
  // Compare the authority as well as the mesh's name, because another mesh of this user can have the same name.
  const root = findAuthority(io, mesh)?.root;
  const members = nodes.filter(({ membership }) => root === undefined || membership.meshes.get(mesh)?.root === root);
  return [...new Set([...(await seedsOfConsole(io, mesh).catch(() => [])), ...localSeeds(members, mesh)])].slice(
    0,
    MAX_SEEDS,
  );
}

async function seedsOfConsole(io: Io, mesh: string): Promise<string[]> {
  const { nodes } = await connectConsole(io, {}).call("GET /api/nodes");
  return pickSeeds(nodes, mesh, FROM_CONSOLE).map(seedOf);
}
