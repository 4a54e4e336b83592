/**
 * Finds the seeds through which a command can reach a mesh. Unless the user gives seeds, they come from the nodes on
 * this machine and from the console.
 */
import { formatSeed, parseSeedList } from "@meshwork/protocol";
import { type ClientOptions, connectConsole } from "../console-client/console-client.js";
import { pickSeeds, seedOf } from "../console-client/pick-seeds.js";
import type { Io } from "../terminal/io.js";
import { dataDirectories, findAuthority } from "./find-authority.js";
import { localSeeds, nodesNear } from "./local-nodes.js";

const MAX_SEEDS = 16;
const FROM_CONSOLE = 4;

/**
 * Returns the given seeds. If none are given, it combines the members that run on this machine with the members that
 * the console knows. Both sources are needed, because the console may not have found the local members yet. The result
 * may be empty. `ownRoot` is the authority that the node's ticket or pass names.
 */
export async function findSeeds(
  io: Io,
  mesh: string,
  given: readonly string[] | undefined,
  console: ClientOptions = {},
  ownRoot?: string,
): Promise<string[]> {
  if (given !== undefined) return parseSeedList(given.join(",")).map(formatSeed);
  // Skip damaged data directories silently. The damage is reported when a node starts in that directory.
  const nodes = dataDirectories(io).flatMap((directory) => nodesNear(directory, io));
  // Compare the authority as well as the mesh's name, because two meshes on this machine can have the same name.
  const root = ownRoot ?? findAuthority(io, mesh)?.root;
  const members = nodes.filter(({ membership }) => root === undefined || membership.meshes.get(mesh)?.root === root);
  // A console's failure is an error only if the user has named that console.
  const ofConsole = await seedsOfConsole(io, mesh, console).catch((error: unknown) =>
    console.url === undefined ? [] : Promise.reject(error),
  );
  return [...new Set([...ofConsole, ...localSeeds(members, mesh)])].slice(0, MAX_SEEDS);
}

async function seedsOfConsole(io: Io, mesh: string, console: ClientOptions): Promise<string[]> {
  const { nodes } = await connectConsole(io, console).call("GET /api/nodes");
  return pickSeeds(nodes, mesh, FROM_CONSOLE).map(seedOf);
}
