/** Tests tables on real nodes. packages/events tests their detailed behaviour with a virtual clock. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { MemoryNodes } from "../testing/memory-nodes.js";

let nodes: MemoryNodes;
beforeEach(() => {
  nodes = new MemoryNodes();
});
afterEach(() => nodes.close());

const keep = ["prices"];

test("a table gets the changes of another node, and opens after a restart without a network", async () => {
  const office = await nodes.start("office", { keep });
  const dataDir = join(nodes.directory, "till");
  const till = await nodes.start("till", { dataDir });
  const table = await till.table("prices");
  await (await office.table("prices")).set("tea", 350);
  await expect.poll(() => table.get("tea")).toBe(350);
  await Promise.all([till.close(), office.close()]);
  const restart = () => nodes.start("till", { dataDir, seeds: [] });
  const alone = await restart();
  const offline = await alone.table("prices");
  expect(offline.get("tea")).toBe(350);
  await offline.set("milk", 2);
  await alone.close();
  // Empty the table's file. The table is then rebuilt from this node's own log, which holds only the changes that this
  // node made.
  const file = join(dataDir, "tables", "m", "prices.table");
  expect(readFileSync(file, "utf8")).toContain("tea");
  writeFileSync(file, "");
  expect([...(await (await restart()).table("prices", { from: "disk" }))]).toEqual([["milk", 2]]);
});

test("the error of a table's listener causes a warning, and the other listeners still run", async () => {
  const warnings: string[] = [];
  const onWarning = ({ message }: Error) => warnings.push(message);
  process.on("warning", onWarning);
  onTestFinished(() => void process.off("warning", onWarning));
  const table = await (await nodes.start("office", { keep })).table("prices");
  const error = new Error("no display");
  const keys: string[] = [];
  table.onChange(() => {
    throw error;
  });
  table.onChange((key) => keys.push(key));
  await table.set("tea", 350);
  await table.set("milk", 2);
  expect(keys).toEqual(["tea", "milk"]);
  await expect.poll(() => warnings.filter((text) => text.includes("no display"))).toHaveLength(1);
});
