/** A program reads a topic at a keeper whose real file is damaged. */
import { openSync, readdirSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { MeshNode } from "../api/types.js";
import { MemoryNodes } from "../testing/memory-nodes.js";

const nodes = new MemoryNodes();
afterAll(() => nodes.close());

async function textsOf(node: MeshNode): Promise<string[]> {
  const texts: string[] = [];
  for await (const { text } of node.read("sales", { live: false })) texts.push(text());
  return texts.sort();
}

test("the first read is complete, although it is the first to notice the damage", async () => {
  const office = await nodes.start("office", { keep: ["sales"] });
  const archive = await nodes.start("archive", { keep: ["sales"] });
  await office.joined({ type: "archive" });
  const events = Array.from({ length: 50 }, (_, n) => `event ${n + 10}`);
  for (const event of events) await office.append("sales", event, { copies: 1, timeoutMs: 60_000 });
  const directory = join(archive.dataDir, "topics", "m", "sales");
  const file = join(directory, readdirSync(directory).find((name) => name.endsWith(".log"))!);
  writeSync(openSync(file, "r+"), "X", readFileSync(file).indexOf("event 20"));
  expect(await textsOf(archive)).toEqual(events);
});
