/** Applies the flags that find a mesh to a command that works with the authority's file. */
import { existsSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { MeshError } from "@meshwork/base";
import { Authority, readMembership } from "@meshwork/node";
import { formatSeed, parseTicket } from "@meshwork/protocol";
import { DEFAULT_DATA_DIR } from "../console-client/console-client.js";
import { hasIdentity } from "../control/node-directories.js";
import { undecided, usage } from "../terminal/failure.js";
import type { Io } from "../terminal/io.js";
import type { MeshFlags } from "../terminal/mesh-flags.js";
import { authorityHere, openAuthority } from "./find-authority.js";
import { findSeeds } from "./find-seeds.js";
import { ticketOf } from "./ticket-source.js";

/**
 * Opens the authority's file, and finds members of its mesh. `named` is the mesh if the command's argument names it.
 * A ticket only supplies the mesh's name and members, and is not used up.
 */
export async function reachAuthority(io: Io, flags: MeshFlags, named?: string) {
  if (named !== undefined && (flags.mesh ?? named) !== named)
    throw usage(`the command names two meshes: ${named} and --mesh ${flags.mesh}`);
  const ticket = flags.ticket === undefined ? undefined : parseTicket(ticketOf(io, flags.ticket));
  const choice = { mesh: named ?? flags.mesh ?? ticket?.mesh, authority: flags.authority };
  const dataDir = flags.dataDir === undefined ? undefined : resolve(io.cwd, flags.dataDir);
  const place = dataDir === undefined ? io : { ...io, env: { ...io.env, MESH_DATA_DIR: dataDir } };
  const authority = dataDir === undefined ? openAuthority(io, choice) : authorityOfNode(place, dataDir, choice);
  const seed = flags.seed ?? (ticket?.seeds.length ? ticket.seeds.map(formatSeed) : undefined);
  return { authority, seeds: await findSeeds(place, authority.mesh, seed, flags) };
}

/** Opens the authority that the node in `dataDir` follows. The directory may also be that of `mesh up`. */
function authorityOfNode(io: Io, dataDir: string, choice: Parameters<typeof openAuthority>[1]): Authority {
  if (!existsSync(dataDir))
    throw undecided(`${dataDir} does not exist`, "name a node's data directory with --node DIR");
  const membership = readMembership(dataDir);
  const mesh = choice.mesh ?? membership?.mesh;
  if (mesh === undefined && choice.authority === undefined && hasIdentity(dataDir))
    throw undecided(`the node in ${dataDir} follows no authority yet`, "name its mesh with --mesh");
  const root = mesh === undefined ? undefined : membership?.meshes.get(mesh)?.root;
  if (mesh === undefined || root === undefined) return openAuthority(io, { ...choice, mesh });
  // `mesh init` leaves the authority's file beside the folder `.mesh`.
  const parent = dirname(dataDir);
  const beside = basename(parent) === DEFAULT_DATA_DIR ? authorityHere(dirname(parent), mesh) : undefined;
  const own = beside !== undefined && Authority.open(beside).root === root ? beside : undefined;
  const authority = openAuthority(io, { mesh, authority: choice.authority ?? own });
  if (authority.root === root) return authority;
  throw new MeshError("MESH_E_AUTHORITY", `${authority.path} is not the authority of the node in ${dataDir}`);
}
