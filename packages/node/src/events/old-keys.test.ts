/** Tests reading a topic from another node with a key filter, after the topic's writer has restarted many times. */
import { positionFromText } from "@meshwork/log";
import { afterAll, expect, test } from "vitest";
import type { ReadTopicOptions } from "../index.js";
import { MemoryNodes } from "../testing/memory-nodes.js";

const nodes = new MemoryNodes();
afterAll(() => nodes.close());

test("the reader gets the right events, and its position has one branch", async () => {
  const options = { keep: ["readings"] };
  let office = await nodes.start("office", options);
  for (let start = 0; start < 12; start++) {
    if (start === 1 || start === 7) await office.append("readings", `start ${start}`, { key: "truck/7" });
    for (let count = 0; count < 4; count++) await office.append("readings", "x".repeat(100_000), { key: "truck/8" });
    await office.close();
    office = await nodes.start("office", { ...options, dataDir: office.dataDir });
  }
  await office.append("readings", "the end", { key: "truck/9" });
  const desk = await nodes.start("desk", { seeds: [office.seed] });
  await desk.joined({ type: "office" });
  const read = async (query: ReadTopicOptions) => {
    const events = [];
    for await (const event of desk.read("readings", { live: false, ...query })) events.push(event);
    const position = positionFromText(events.at(-1)!.position);
    const ends = [...position.writers].flatMap((writer) => position.endsOf(writer));
    return [events.map(({ text }) => text()), ends.length];
  };
  expect(await read({ key: "truck/7", last: 1 })).toEqual([["start 7"], 1]);
  expect(await read({ key: "truck/7", last: 5 })).toEqual([["start 1", "start 7"], 1]);
  expect(await read({ key: "truck/7" })).toEqual([["start 1", "start 7"], 1]);
  expect(await read({ key: "truck/9" })).toEqual([["the end"], 1]);
});
