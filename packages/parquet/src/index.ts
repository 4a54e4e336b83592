/** The target of a sink that copies a topic into Parquet files (docs/how-to/sinks.md#parquet). */
export { planParquet } from "./plan.js";
