/** Lets commands find the node that `./mesh.env` configures, wherever its data directory is. */
import type { Place } from "../terminal/io.js";
import { attempt } from "../terminal/optional.js";
import { readConfigFile } from "./config-file.js";
import { mergeSettings } from "./settings.js";

/**
 * Returns the environment with the file's MESH_DATA_DIR, unless it has its own. No other line of the file applies to
 * commands. A file with a mistake is skipped here, and `mesh node` reports the mistake.
 */
export function withConfiguredNode({ cwd, env }: Place): Place["env"] {
  const named = env.MESH_CONFIG?.trim() || undefined;
  if (env.MESH_DATA_DIR !== undefined) return env;
  const file = attempt(() => readConfigFile(cwd, named, () => {}));
  const settings = mergeSettings({ flags: {}, env: {}, cwd, file });
  const dataDir = settings.find(({ variable }) => variable === "MESH_DATA_DIR")?.value;
  return dataDir ? { ...env, MESH_DATA_DIR: dataDir } : env;
}
