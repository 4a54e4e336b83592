/**
 * Finds a mesh's authority file for the commands that need it. The search order is:
 *
 * 1. the file given with `--authority`
 * 2. a file listed in MESH_AUTHORITY
 * 3. `<mesh>.authority` in the current directory, in MESH_DATA_DIR or in `./.mesh`, where `mesh up --closed` keeps it
 *
 * Some commands also work without an authority file. They use one only if the user specifies it, or if it is in the
 * current directory (`authorityHere`). A wider search could pick up a file that an earlier `mesh up --closed` left
 * behind. With that file, `mesh node` would become an issuer. A command that calls an open mesh of the same name would
 * treat that mesh as closed, and refuse its members.
 */

import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { isNodeId, MeshError } from "@meshwork/base";
import { AUTHORITY_SUFFIX, Authority, authorityList } from "@meshwork/node";
import { isMeshName, toName } from "@meshwork/protocol";
import { DEFAULT_DATA_DIR } from "../console-client/console-client.js";
import { entriesOf } from "../control/node-directories.js";
import { configuredMesh } from "../settings/configured-node.js";
import { undecided } from "../terminal/failure.js";
import type { Place } from "../terminal/io.js";

/**
 * Opens the file of a mesh's authority. If `choice` names neither a mesh nor a file, the search must find the authority
 * file of exactly one mesh, or that of the mesh in MESH_ID or `mesh.env`. Throws MESH_E_AUTHORITY or MESH_E_USAGE.
 */
export function openAuthority(
  place: Place,
  choice: { readonly mesh?: string | undefined; readonly authority?: string | undefined },
): Authority {
  const mesh = choice.mesh === undefined ? undefined : checkedMesh(choice.mesh);
  if (choice.authority !== undefined) {
    const file = Authority.open(resolve(place.cwd, choice.authority));
    if (mesh === undefined || file.mesh === mesh) return file;
    throw new MeshError("MESH_E_AUTHORITY", `${file.path} is for mesh "${file.mesh}", not "${mesh}"`);
  }
  const candidates = mesh === undefined ? meshesWithAuthority(place) : [mesh];
  const configured = place.env.MESH_ID?.trim() || configuredMesh(place);
  const meshes = configured !== undefined && candidates.includes(configured) ? [configured] : candidates;
  if (meshes.length > 1)
    throw undecided(`there are authorities for several meshes: ${meshes.join(", ")}`, "name the mesh with --mesh");
  const found = meshes[0] === undefined ? undefined : findAuthority(place, meshes[0]);
  if (found !== undefined) return found;
  const searched = directoriesOf(place).join(" or ");
  throw new MeshError(
    "MESH_E_AUTHORITY",
    `${mesh ?? "*"}${AUTHORITY_SUFFIX} is not in ${searched}, and MESH_AUTHORITY does not name it; name the file with --authority FILE`,
  );
}

/** Returns the mesh's authority, or undefined if none of the searched locations has its file. */
export function findAuthority(place: Place, mesh: string): Authority | undefined {
  const named = namedAuthorities(place).find((file) => file.mesh === mesh);
  if (named !== undefined) return named;
  const path = directoriesOf(place).flatMap((directory) => authorityHere(directory, mesh) ?? [])[0];
  return path === undefined ? undefined : Authority.open(path);
}

/** Finds the first location in the search order that has authority files, and returns the meshes of those files. */
export function meshesWithAuthority(place: Place): string[] {
  const places = [namedAuthorities(place).map(({ mesh }) => mesh), ...directoriesOf(place).map(meshesWithFile)];
  return [...new Set(places.find((meshes) => meshes.length > 0))];
}

/** Returns the directories that may hold the data of a cluster or of nodes. */
export function dataDirectories({ cwd, env }: Place): string[] {
  const named = env.MESH_DATA_DIR?.trim() || DEFAULT_DATA_DIR;
  return [...new Set([resolve(cwd, named), join(cwd, DEFAULT_DATA_DIR)])];
}

const directoriesOf = (place: Place): string[] => [...new Set([place.cwd, ...dataDirectories(place)])];

/** The path of `<mesh>.authority` in the current directory, if it exists. */
export function authorityHere(cwd: string, mesh: string): string | undefined {
  const path = join(cwd, `${mesh}${AUTHORITY_SUFFIX}`);
  return existsSync(path) ? path : undefined;
}

/** Validates a mesh name in any letter case, and returns it normalised. Throws MESH_E_BAD_MESH. */
export function checkedMesh(text: string): string {
  const mesh = toName(text);
  if (!isMeshName(mesh)) throw new MeshError("MESH_E_BAD_MESH", JSON.stringify(text));
  return mesh;
}

/** Opens the files that MESH_AUTHORITY names. Public keys in the variable are skipped, because they cannot sign. */
function namedAuthorities({ cwd, env }: Place): Authority[] {
  return authorityList(env.MESH_AUTHORITY, cwd)
    .filter((part) => !isNodeId(toName(part)))
    .map((path) => Authority.open(resolve(cwd, path)));
}

const meshesWithFile = (directory: string): string[] =>
  entriesOf(directory)
    .filter(({ name }) => name.endsWith(AUTHORITY_SUFFIX))
    .map(({ name }) => name.slice(0, -AUTHORITY_SUFFIX.length))
    .filter(isMeshName);
