/**
 * Tests groups and named readers on real nodes. packages/events tests their detailed behaviour with a virtual clock.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { MeshNode } from "../api/types.js";
import { runtimeOf } from "../runtime/part.js";
import { MemoryNodes } from "../testing/memory-nodes.js";

let nodes: MemoryNodes;
beforeEach(() => {
  nodes = new MemoryNodes();
});
afterEach(() => nodes.close());

const keep = ["sales"];

test("each event runs at one member of a group, and another group also gets all events", async () => {
  const office = await nodes.start("office", { keep });
  const workers = [await nodes.start("worker"), await nodes.start("worker"), office];
  const ran: string[][] = [[], [], []];
  for (const [index, worker] of workers.entries())
    await worker.work("sales", { group: "fraud", parallel: 2 }, async ({ id }) => {
      ran[index]!.push(id);
      await sleep(1);
    });
  for (let number = 0; number < 60; number++) await workers[0]!.append("sales", { number });
  await expect.poll(() => ran.flat().length).toBe(60);
  expect(new Set(ran.flat()).size).toBe(60);
  expect(ran.every((own) => own.length > 0)).toBe(true);
  let others = 0;
  await workers[1]!.work("sales", { group: "mail" }, () => void others++);
  await expect.poll(() => others).toBe(60);
});

test("a named reader resumes on another node after its last confirmed event", async () => {
  const office = await nodes.start("office", { keep });
  for (let number = 0; number < 5; number++) await office.append("sales", number);
  const read = async (node: MeshNode, lastConfirmed?: number) => {
    const numbers: number[] = [];
    for await (const { json, done } of node.read<number>("sales", { reader: "billing", live: false })) {
      numbers.push(json());
      if (json() === lastConfirmed) await done();
    }
    return numbers;
  };
  expect(await read(await nodes.start("script"), 2)).toEqual([0, 1, 2, 3, 4]);
  expect(await read(await nodes.start("script"))).toEqual([3, 4]);
  const [figures] = await runtimeOf(office).events.figures();
  expect(figures!.groups).toMatchObject([{ name: "billing", kind: "reader", done: 3, waiting: 2, failed: 0 }]);
});
