/** The sink that copies topics into PostgreSQL (docs/how-to/postgres.md). */
export { badSetting, parseDatabase } from "./database.js";
export { postgresTarget } from "./postgres-target.js";
export { codeOf, SetupError } from "./session.js";
export { type SinkSettings, sinkSettings } from "./settings.js";
