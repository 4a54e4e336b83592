/** Reads Parquet files with DuckDB. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { installDuckDb } from "../../scripts/lib/parquet-readers.mjs";
import type { Copy } from "./adapter.js";

export async function duckdb<Row>(cwd: string, sql: string): Promise<Row[]> {
  const { stdout } = await promisify(execFile)(installDuckDb(), ["-json", "-c", sql], { cwd, maxBuffer: 2 ** 29 });
  return JSON.parse(stdout || "[]");
}

/** An event as another program has read it. The key and the body are in base64, and the headers are JSON. */
export interface PrintedRow {
  readonly id: string;
  readonly time: number;
  readonly expires: number | null;
  readonly key: string | null;
  readonly headers: string | null;
  readonly body: string | null;
  readonly is_deletion: boolean | string;
}

export const copyOf = ({ id, time, expires, key, headers, body, is_deletion }: PrintedRow): Copy => ({
  ...{ id, time, expires: expires ?? undefined, isDeletion: String(is_deletion) === "true" },
  key: key === null ? undefined : Buffer.from(key, "base64").toString(),
  headers: JSON.parse(headers ?? "{}"),
  body: Buffer.from(body ?? "", "base64"),
});

/** Returns the events in all Parquet files below the directory. */
export async function copiesIn(directory: string): Promise<Copy[]> {
  const sql = `SELECT id, epoch_ms(time) AS time, epoch_ms(expires) AS expires, base64(encode(key)) AS key, headers,
    base64(coalesce(encode(body), body_bytes)) AS body, is_deletion FROM '**/*.parquet' ORDER BY n`;
  return (await duckdb<PrintedRow>(directory, sql)).map(copyOf);
}
