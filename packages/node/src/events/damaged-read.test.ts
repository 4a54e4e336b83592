/** Tests reading a topic from a keeper whose log file on disk is damaged. */

import { openSync, readdirSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { MeshNode } from "../api/types.js";
import { runtimeOf } from "../runtime/part.js";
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

test.each([
  ["an event", 0],
  ["the number of an event", -15],
])("a reader at another node gets all other events if the keeper's disk has damaged %s", async (name, shift) => {
  const topic = `readings${-shift}`;
  const keeper = await nodes.start("keeper", { keep: [topic] });
  const desk = await nodes.start("desk");
  await desk.joined({ type: "keeper" });
  const events = Array.from({ length: 50 }, (_, n) => `event ${n + 10}`);
  for (const event of events) await keeper.append(topic, event);
  const directory = join(keeper.dataDir, "topics", "m", topic);
  const file = join(directory, readdirSync(directory).find((each) => each.endsWith(".log"))!);
  writeSync(openSync(file, "r+"), "\x01", readFileSync(file).indexOf("event 20") + shift);
  const texts: string[] = [];
  const read = async () => {
    for await (const { text } of desk.read(topic, { live: false })) texts.push(text());
  };
  await expect(read()).rejects.toMatchObject({ code: "MESH_E_EVENTS_LOST", lost: { count: 1 } });
  expect(texts, name).toEqual(events.filter((event) => event !== "event 20"));
  await expect.poll(async () => (await runtimeOf(keeper).events.topic(topic).position()).count).toBe(49);
});
