/** Parses the sink settings, which map topics to PostgreSQL tables. */
import { listItems, parseKeptName } from "@meshwork/protocol";
import type { Place } from "../terminal/io.js";
import { readCommandVariable } from "../terminal/variables.js";
import { badSetting, type Database, parseDatabase } from "./database.js";

/**
 * The PostgreSQL table in which sinks store their positions. It is in the same schema as the tables that the sinks
 * fill, and has one row for each of those tables.
 */
export const POSITIONS_TABLE = "mesh_sinks";
/** The maximum length of a table's or schema's name. PostgreSQL would silently truncate a longer name. */
const MAX_NAME_BYTES = 63;
const MAX_SINKS = 32;

export interface TableName {
  /** If the schema is undefined, the search path of the database user selects it. */
  readonly schema: string | undefined;
  readonly name: string;
}

export interface SinkSettings {
  readonly topic: string;
  readonly database: Database;
  readonly table: TableName;
  /** Names the database and the table in messages to the user. */
  readonly label: string;
}

/**
 * Validates a sink's topic and table name, and throws MESH_E_BAD_OPTION if either is invalid. `source` is the setting's
 * name for the error message.
 */
export function sinkSettings(source: string, database: Database, topic: string, table?: string): SinkSettings {
  // The error message does not quote `topic`, because the user may have put a URL with a password there by mistake.
  if (topic.includes("*") || parseKeptName(topic) === undefined)
    throw badSetting(`${source} needs the name of a topic, such as sales`);
  const text = table ?? topic.replace(/[^a-zA-Z0-9]/g, "_");
  const parts = text.split(".");
  const isName = (part: string) => part !== "" && Buffer.byteLength(part) <= MAX_NAME_BYTES && !/\p{Cc}/u.test(part);
  if (parts.length > 2 || !parts.every(isName) || text.includes("://"))
    throw badSetting(`${source} needs a table as NAME or SCHEMA.NAME, with up to ${MAX_NAME_BYTES} bytes in each name`);
  const name = parts.at(-1)!;
  if (name === POSITIONS_TABLE) throw badSetting(`${source} cannot fill ${name}, which holds the positions of sinks`);
  return { topic, database, table: { schema: parts.at(-2), name }, label: `${database.label}/${text}` };
}

/**
 * Returns the sinks that `MESH_SINK` and related environment variables configure. Throws MESH_E_BAD_OPTION if a
 * variable is missing or invalid.
 */
export function configuredSinks({ env, cwd }: Place): SinkSettings[] {
  const items = listItems(readCommandVariable(env, "MESH_SINK"));
  const url = readCommandVariable(env, "MESH_SINK_URL");
  if (url === undefined) throw badSetting("MESH_SINK needs the database in MESH_SINK_URL");
  if (items.length === 0 || items.length > MAX_SINKS)
    throw badSetting(`MESH_SINK must list 1 to ${MAX_SINKS} topics for the database of MESH_SINK_URL`);
  const database = parseDatabase(url, "MESH_SINK_URL", cwd, readCommandVariable(env, "MESH_SINK_PASSWORD_FILE"));
  const sinks = items.map((item) => {
    const [topic = "", table] = item.split(/\s*=\s*(.*)/s);
    return sinkSettings("MESH_SINK", database, topic, table);
  });
  if (new Set(sinks.map(({ label }) => label)).size < sinks.length)
    throw badSetting("MESH_SINK names a table twice, but a table takes one topic");
  return sinks;
}
