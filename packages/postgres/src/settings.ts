/** Parses the sink settings, which map topics to PostgreSQL tables. */
import { badSetting, type Database } from "./database.js";

/**
 * The PostgreSQL table in which sinks store their positions. It is in the same schema as the tables that the sinks
 * fill, and has one row for each of those tables.
 */
export const POSITIONS_TABLE = "mesh_sinks";
/** The maximum length of a table's or schema's name. PostgreSQL would silently truncate a longer name. */
const MAX_NAME_BYTES = 63;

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
 * Validates a sink's table name, and throws MESH_E_BAD_OPTION if it is invalid. `source` is the setting's
 * name for the error message.
 */
export function sinkSettings(source: string, database: Database, topic: string, table?: string): SinkSettings {
  const text = table ?? topic.replace(/[^a-zA-Z0-9]/g, "_");
  const parts = text.split(".");
  const isName = (part: string) => part !== "" && Buffer.byteLength(part) <= MAX_NAME_BYTES && !/\p{Cc}/u.test(part);
  if (parts.length > 2 || !parts.every(isName) || text.includes("://"))
    throw badSetting(`${source} needs a table as NAME or SCHEMA.NAME, with up to ${MAX_NAME_BYTES} bytes in each name`);
  const name = parts.at(-1)!;
  if (name === POSITIONS_TABLE) throw badSetting(`${source} cannot fill ${name}, which holds the positions of sinks`);
  return { topic, database, table: { schema: parts.at(-2), name }, label: `${database.label}/${text}` };
}
