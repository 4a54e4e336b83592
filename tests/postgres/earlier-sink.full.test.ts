/** Tests that a sink of 0.5.0 and a sink of this version can take turns at one table. */
import { join } from "node:path";
import { startNode } from "meshwork";
import { expect, onTestFinished, test } from "vitest";
import { packageOfCommit } from "../kit/earlier-version.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { MESH_BIN } from "../kit/mesh-command.mjs";
import { startPostgres } from "../kit/postgres.mjs";
import { start } from "./programs.js";

test("a released sink goes on, and begins a new table, after mesh_sinks has got new columns", async () => {
  const released = join(await packageOfCommit("2699efa6"), "packages/meshwork/bin/mesh.js");
  const db = await startPostgres();
  onTestFinished(() => db.stop());
  const dataDir = temporaryDirectory();
  const office = await startNode({ mesh: "shop", type: "office", keep: ["sales"], bind: "127.0.0.1:0", dataDir });
  onTestFinished(() => office.close());
  const copy = async (bin: string, table: string) => {
    await office.append("sales", "not JSON");
    const args = ["sink", "sales", db.url, "--table", table, "--password-file", db.passwordFile];
    const sink = start(process.execPath, [bin, ...args, "--mesh", "shop", "--seed", office.seed], temporaryDirectory());
    await sink.says("caught up");
    await sink.stop("SIGINT");
  };
  for (const bin of [released, MESH_BIN, released]) await copy(bin, "sales");
  await copy(released, "second");
  await copy(MESH_BIN, "third");
  await copy(released, "third");
  expect(await db.sql("SELECT table_name, events, rows_as_bytes FROM mesh_sinks ORDER BY 1")).toEqual([
    { table_name: "sales", events: "3", rows_as_bytes: "1" },
    { table_name: "second", events: "4", rows_as_bytes: "0" },
    { table_name: "third", events: "6", rows_as_bytes: "5" },
  ]);
  expect(await db.sql("SELECT n::int FROM sales ORDER BY n")).toEqual([{ n: 1 }, { n: 2 }, { n: 3 }]);
});
