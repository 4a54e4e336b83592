import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { MeshNode } from "../api/types.js";
import { keptTopicsOf } from "../runtime/of-node.js";
import { MemoryNodes } from "../testing/memory-nodes.js";

let nodes: MemoryNodes;
beforeEach(() => {
  nodes = new MemoryNodes();
});
afterEach(() => nodes.close());

const keep = ["sales"];

/** Resolves when `list` has so many. */
async function until(isMet: () => boolean): Promise<void> {
  while (!isMet()) await new Promise((resolve) => setTimeout(resolve, 10));
}

async function append(node: MeshNode, count: number, key?: string): Promise<void> {
  for (let number = 0; number < count; number++) await node.append("sales", { number }, { key });
}

test("each event runs at one program of the group, and another group gets all of them, too", async () => {
  const office = await nodes.start("office", { keep });
  const workers = [await nodes.start("worker"), await nodes.start("worker"), office];
  const ran: string[][] = [[], [], []];
  for (const [index, worker] of workers.entries())
    await worker.work("sales", { group: "fraud", parallel: 2 }, async ({ id }) => {
      ran[index]!.push(id);
      await new Promise((resolve) => setTimeout(resolve, 1));
    });
  await append(workers[0]!, 60);
  await until(() => ran.flat().length === 60);
  expect(new Set(ran.flat()).size).toBe(60);
  expect(ran.every((own) => own.length > 0)).toBe(true);
  let others = 0;
  await workers[1]!.work("sales", { group: "mail" }, () => void others++);
  await until(() => others === 60);
});

test("events of one key run in order, also if one fails, and what fails for good is set aside with its error", async () => {
  const office = await nodes.start("office", { keep });
  const worker = await nodes.start("worker");
  const ran: string[] = [];
  const handler = ({ json, key, attempt }: { json: () => unknown; key: string | undefined; attempt: number }) => {
    const { number } = json() as { number: number };
    ran.push(`${key} ${number} ${attempt}`);
    if (number === 1 && key === "a" && attempt < 3) throw new Error("no tea");
    if (number === 0 && key === "b") throw new Error("never");
  };
  await append(office, 3, "a");
  await append(office, 2, "b");
  await worker.work("sales", { group: "fraud", retries: 2 }, handler);
  await until(() => ran.includes("a 2 1") && ran.includes("b 1 1"));
  expect(ran.filter((line) => line.startsWith("a"))).toEqual(["a 0 1", "a 1 1", "a 1 2", "a 1 3", "a 2 1"]);
  expect(ran.filter((line) => line.startsWith("b"))).toEqual(["b 0 1", "b 0 2", "b 0 3", "b 1 1"]);
  for await (const { key, json, headers } of worker.read("sales.fraud.failed")) {
    expect([key, json(), headers["failed-error"], headers["failed-attempts"]]).toEqual([
      "b",
      { number: 0 },
      "never",
      "3",
    ]);
    break;
  }
});

test("a group goes on where it was, after a restart of its keeper and at another one", async () => {
  const dataDir = join(nodes.directory, "office");
  const office = await nodes.start("office", { keep, dataDir });
  const second = await nodes.start("office", { keep });
  const worker = await nodes.start("worker", { seeds: [office.seed, second.seed] });
  const ran: string[] = [];
  await worker.work("sales", { group: "fraud" }, ({ id }) => void ran.push(id));
  await append(worker, 20);
  await until(() => ran.length === 20);
  await office.close();
  await append(worker, 20);
  await until(() => ran.length === 40);
  await nodes.start("office", { keep, dataDir, seeds: [worker.seed] });
  await second.close();
  await append(worker, 20);
  await until(() => ran.length >= 60);
  expect([ran.length, new Set(ran).size]).toEqual([60, 60]);
});

test("all keepers know what a group runs, also while no event is done", async () => {
  const keepers = [await nodes.start("office", { keep }), await nodes.start("archive", { keep })];
  let finish = () => {};
  const end = new Promise<void>((resolve) => {
    finish = resolve;
  });
  await keepers[0]!.work("sales", { group: "fraud", parallel: 2 }, () => end);
  await append(keepers[0]!, 3);
  const figures = async (keeper: MeshNode) => (await keptTopicsOf(keeper).figures())[0]?.groups?.[0];
  for (const keeper of keepers)
    await expect.poll(() => figures(keeper), { timeout: 20_000 }).toMatchObject({ running: 2, waiting: 1, members: 1 });
  finish();
  for (const keeper of keepers)
    await expect.poll(() => figures(keeper), { timeout: 20_000 }).toMatchObject({ done: 3, running: 0, waiting: 0 });
});

test("options that cannot be meant are refused", async () => {
  const office = await nodes.start("office", { keep });
  const code = "MESH_E_BAD_OPTION";
  await expect(office.work("sales", { group: "Fraud" }, () => {})).rejects.toMatchObject({ code });
  await expect(office.work("sales", { group: "a", parallel: 0 }, () => {})).rejects.toMatchObject({ code });
  await expect(office.work("sales", undefined as never, () => {})).rejects.toMatchObject({ code });
  await expect(office.work("sales", { group: "a" }, undefined as never)).rejects.toMatchObject({
    code: "MESH_E_BAD_ARGUMENT",
  });
});

test("one node at a time makes a topic of another one, and the next one goes on when it has ended", async () => {
  const office = await nodes.start("office", { keep: ["sales", "toys"] });
  const makers = [await nodes.start("maker"), await nodes.start("maker")];
  const made: string[] = [];
  for (const maker of makers)
    await maker.derive<{ number: number }>({ from: "sales", to: "toys" }, ({ json }) => {
      made.push(maker.name);
      return json();
    });
  await append(office, 5);
  await until(() => made.length === 5);
  expect(new Set(made)).toEqual(new Set([makers[0]!.name]));
  await makers[0]!.close();
  await append(office, 5);
  await until(() => made.length === 10);
  expect(made[9]).toBe(makers[1]!.name);
  const toys: number[] = [];
  for await (const { json } of office.read<{ number: number }>("toys")) if (toys.push(json().number) === 10) break;
  expect(toys).toEqual([0, 1, 2, 3, 4, 0, 1, 2, 3, 4]);
});

test("a keeper reads its log at most once for all who ask how long events wait for groups", async () => {
  const office = await nodes.start("office", { keep });
  await append(office, 30);
  for (const reader of ["one", "two", "three"])
    for await (const { done } of office.read("sales", { reader })) {
      await done();
      break;
    }
  const topics = keptTopicsOf(office);
  const reads = vi.spyOn((await topics.logOf(topics.keyOf("sales")))!, "read");
  const [figures] = await Promise.all([topics.figures(), topics.figures()]);
  expect(figures[0]!.groups!.map(({ waiting, oldestMs }) => [waiting, oldestMs! > 0])).toEqual(
    Array(3).fill([29, true]),
  );
  expect(reads).toHaveBeenCalledTimes(1);
  await topics.figures();
  expect(reads).toHaveBeenCalledTimes(1);
});

test("a named reader goes on after the last event that it has confirmed, on any node, and keepers know how far it is", async () => {
  const office = await nodes.start("office", { keep });
  await append(office, 5);
  const read = async (node: MeshNode, count: number, confirm: number) => {
    const numbers: number[] = [];
    for await (const { json, done } of node.read<{ number: number }>("sales", { reader: "billing", live: false })) {
      numbers.push(json().number);
      if (numbers.length === confirm) await done();
      if (numbers.length === count) break;
    }
    return numbers;
  };
  expect(await read(await nodes.start("script"), 4, 3)).toEqual([0, 1, 2, 3]);
  expect(await read(await nodes.start("script"), 4, 0)).toEqual([3, 4]);
  const [figures] = (await keptTopicsOf(office).figures())[0]!.groups!;
  expect(figures).toMatchObject({ name: "billing", kind: "reader", done: 3, waiting: 2, failed: 0 });
  expect(figures!.oldestMs).toBeGreaterThan(0);
  expect(await read(office, 2, 2)).toEqual([3, 4]);
  expect(await read(office, 1, 0)).toEqual([]);
  for await (const _ of office.read("sales", { reader: "new", last: 0, live: false }))
    expect.fail("it begins at the next one");
  await append(office, 1);
  expect((await office.read<{ number: number }>("sales", { reader: "new" }).next()).value.json()).toEqual({
    number: 0,
  });
  await expect(office.read("sales", { reader: "new", last: 3 }).next()).rejects.toMatchObject({
    code: "MESH_E_BAD_OPTION",
  });
  for await (const { done } of office.read("sales", { live: false })) {
    await expect(done()).rejects.toMatchObject({ code: "MESH_E_BAD_OPERATION" });
    break;
  }
});

test("a key that fails does not stop others, an event that expires while it waits never runs, and a group can begin anew", async () => {
  const office = await nodes.start("office", { keep });
  await office.appendAll(
    "sales",
    Array.from({ length: 11_000 }, (_, number) => number),
    { labels: () => ({ key: "berlin" }) },
  );
  await office.append("sales", "late", { key: "berlin", expiresMs: 1_500 });
  const expiredAtMs = Date.now() + 1_500;
  for (let number = 0; number < 5; number++) await office.append("sales", `lima ${number}`, { key: "lima" });
  const ran: string[] = [];
  let isRepaired = false;
  const handler = ({ key, text }: { key: string | undefined; text: () => string }) => {
    ran.push(text());
    if (key === "berlin" && !isRepaired) throw new Error("no tea");
  };
  const work = await office.work("sales", { group: "fraud" }, handler);
  await until(() => ran.includes("lima 4"));
  await until(() => Date.now() > expiredAtMs);
  isRepaired = true;
  await until(() => ran.includes("10999"));
  expect(ran).not.toContain("late");
  expect(ran.filter((text) => text === "10998")).toHaveLength(1);
  await work.close();
  const records = await office.table("mesh.groups.sales");
  await records.delete("group/fraud");
  ran.length = 0;
  await office.work("sales", { group: "fraud" }, handler);
  await until(() => ran.includes("lima 0"));
});
