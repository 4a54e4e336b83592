/** Reads the sinks of `mesh node` from its variables. */

import { readVariable } from "@meshwork/node/parts";
import { badSetting, parseDatabase, type SinkSettings, sinkSettings } from "@meshwork/postgres";
import { listItems } from "@meshwork/protocol";
import type { Place } from "../terminal/io.js";

const MAX_SINKS = 32;

/**
 * Returns the sinks that `MESH_SINK` and related environment variables configure. Throws MESH_E_BAD_OPTION if a
 * variable is missing or invalid.
 */
export function configuredSinks({ env, cwd }: Place): SinkSettings[] {
  const items = listItems(readVariable(env, "MESH_SINK"));
  const url = readVariable(env, "MESH_SINK_URL");
  if (url === undefined) throw badSetting("MESH_SINK needs the database in MESH_SINK_URL");
  if (items.length === 0 || items.length > MAX_SINKS)
    throw badSetting(`MESH_SINK must list 1 to ${MAX_SINKS} topics for the database of MESH_SINK_URL`);
  const database = parseDatabase(url, "MESH_SINK_URL", cwd, readVariable(env, "MESH_SINK_PASSWORD_FILE"));
  const sinks = items.map((item) => {
    const [topic = "", table] = item.split(/\s*=\s*(.*)/s);
    return sinkSettings("MESH_SINK", database, topic, table);
  });
  if (new Set(sinks.map(({ label }) => label)).size < sinks.length)
    throw badSetting("MESH_SINK names a table twice, but a table takes one topic");
  return sinks;
}
