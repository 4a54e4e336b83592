/** The target of a sink that copies a topic into PostgreSQL (docs/how-to/postgres.md). */
export { parseDatabase } from "./database.js";
export { planPostgres } from "./postgres-target.js";
