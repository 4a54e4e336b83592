/** Lets commands find the node that `./mesh.env` configures, wherever its data directory is. */

import { attempt } from "@meshwork/base";
import type { Place } from "../terminal/io.js";
import { readConfigFile } from "./config-file.js";
import { mergeSettings } from "./settings.js";

/**
 * Returns the environment with MESH_DATA_DIR from the settings file added, unless the environment already sets that
 * variable.
 */
export function withConfiguredNode(place: Place): Place["env"] {
  const { env } = place;
  const dataDir = env.MESH_DATA_DIR === undefined ? configured(place, "MESH_DATA_DIR") : undefined;
  return dataDir ? { ...env, MESH_DATA_DIR: dataDir } : env;
}

/**
 * Returns the mesh that the settings file names. If the file names a mesh, commands ignore this machine's nodes of
 * other meshes by default.
 */
export const configuredMesh = (place: Place): string | undefined => configured(place, "MESH_ID") || undefined;

/**
 * Returns a variable's value from the settings file. An invalid file is ignored here, because `mesh node` reports the
 * mistake.
 */
function configured({ cwd, env }: Place, name: string): string | undefined {
  const file = attempt(() => readConfigFile(cwd, env.MESH_CONFIG?.trim() || undefined, () => {}));
  return mergeSettings({ flags: {}, env: {}, cwd, file }).find(({ variable }) => variable === name)?.value;
}
