/**
 * Tests that a sink goes on from the tables that a released version has filled. The script
 * tests/stored/record-fleet.mjs has recorded these tables, and the node whose topic they copy.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { startPostgres } from "../kit/postgres.mjs";
import { RECORDED_FLEETS, unpackFleet } from "../stored/unpack-fleet.mjs";
import { startMesh } from "./programs.js";

test.for(RECORDED_FLEETS)("the sink in %s keeps its rows, and resumes at its position", async (archive) => {
  const { directory, office, ids } = unpackFleet(archive);
  const db = await startPostgres();
  onTestFinished(() => db.stop());
  await db.sql(readFileSync(join(directory, "sink.sql"), "utf8"));
  // A sink that began again with the first event would bring this row back.
  expect(await db.sql(`DELETE FROM sales WHERE writer = '${ids.stolen}' RETURNING n`)).toHaveLength(1);
  const recorded = await db.sql("SELECT * FROM sales ORDER BY time");

  const node = await office.start("node");
  onTestFinished(() => node.stop());
  const sink = startMesh(["sink", "sales", db.url, "--password-file", db.passwordFile], office.cwd, office.env);
  await sink.says("resuming after 4 events");
  await office.run("append", "sales", "--data", '{"item":"milk"}');
  await expect
    .poll(() => db.sql("SELECT topic, events, rows_as_bytes FROM mesh_sinks"))
    .toEqual([{ topic: "fleet/sales", events: "6", rows_as_bytes: "0" }]);
  expect((await sink.stop("SIGINT")).code).toBe(0);

  const rows = await db.sql("SELECT * FROM sales ORDER BY time");
  expect(rows.slice(0, 3)).toEqual(recorded);
  expect(rows).toMatchObject([
    { writer: ids.lost, n: "1", body: { item: "from the lost till" } },
    { writer: ids.till, n: "1", body: { item: "tea" }, key: "berlin", headers: { cashier: "Ada" } },
    { writer: ids.till, n: "2", body: null, body_bytes: Buffer.from("not JSON") },
    { writer: ids.till, n: "3", body: { item: "cake" }, missed: "0" },
    { writer: ids.office, n: "1", body: { item: "milk" }, missed: "0" },
  ]);
});
