import { rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { groupsTopicOf } from "@meshwork/protocol";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { MeshNode, TopicEvent } from "../api/types.js";
import { keptTopicsOf } from "../runtime/of-node.js";
import { MemoryNodes } from "../testing/memory-nodes.js";
import { DerivedTopics } from "./derived-topics.js";

interface Sale {
  readonly n: number;
  readonly group?: string;
}

let nodes: MemoryNodes;
beforeEach(() => {
  nodes = new MemoryNodes();
});
afterEach(() => nodes.close());

const keep = ["sales", "toys"];
const toys = ({ json }: TopicEvent<Sale>) => (json().group === "toys" ? json() : undefined);
const sale = (n: number): Sale => ({ n, group: n % 3 === 0 ? "toys" : "food" });

async function read(node: MeshNode, topic: string, count?: number): Promise<TopicEvent<Sale>[]> {
  const events: TopicEvent<Sale>[] = [];
  for await (const event of node.read<Sale>(topic, { live: count !== undefined })) {
    events.push(event);
    if (events.length === count) break;
  }
  return events;
}
/** How often this keeper has noted how far `toys` is. */
async function noted(node: MeshNode): Promise<number> {
  let notes = 0;
  const options = { live: false, key: "$meshwork/derived/m/sales" };
  for await (const _ of keptTopicsOf(node).read(groupsTopicOf("toys"), options, { includeExpired: true })) notes++;
  return notes;
}
const numbers = (events: readonly TopicEvent<Sale>[]) => events.map(({ json }) => json().n);

test("results come once and in order, with the keys and headers of their events, also after a restart", async () => {
  const dataDir = join(nodes.directory, "office");
  let office = await nodes.start("office", { keep, dataDir });
  for (let n = 1; n <= 6; n++)
    await office.append("sales", sale(n), { key: `berlin/${n}`, headers: { currency: "EUR" }, expiresMs: 60_000 });
  const derived = await office.derive<Sale>({ from: "sales", to: "toys" }, toys);
  const events = await read(office, "toys", 2);
  expect(numbers(events)).toEqual([3, 6]);
  expect(events[0]).toMatchObject({ key: "berlin/3", headers: { currency: "EUR" } });
  await derived.close();
  await office.append("sales", sale(9));
  await office.close();
  office = await nodes.start("office", { keep, dataDir, seeds: [] });
  const seen: number[] = [];
  await office.derive<Sale>({ from: "sales", to: "toys" }, async (event) => {
    seen.push(event.json().n);
    return toys(event);
  });
  await office.append("sales", sale(12));
  expect(numbers(await read(office, "toys", 4))).toEqual([3, 6, 9, 12]);
  expect(seen).toEqual([9, 12]);
  expect(await read(office, "toys")).toHaveLength(4);
});

test("a node that has lost its disk, and one that takes over, go on where the topic is", async () => {
  const office = await nodes.start("office", { keep });
  let turn = new AbortController();
  let asked = 0;
  let takeOver = () => {};
  const isOver = new Promise<void>((resolve) => {
    takeOver = resolve;
  });
  const alone = async () => {
    const request = ++asked;
    if (request > 1) await isOver;
    // The first node asks again when it has lost its turn, and never gets another one.
    if (request > 2) await new Promise(() => {});
    return turn.signal;
  };
  const open = (node: MeshNode) => {
    const derived = new DerivedTopics({ node: node.name, topics: keptTopicsOf(node), alone });
    return { derived, topic: derived.open<Sale>({ from: "sales", to: "toys" }, toys) };
  };
  const append = async (first: number, last: number) => {
    for (let n = first; n <= last; n++) await office.append("sales", sale(n));
  };
  await append(1, 9);
  const [one, other] = [await nodes.start("one"), await nodes.start("other")];
  const first = open(one);
  await first.topic;
  expect(numbers(await read(office, "toys", 3))).toEqual([3, 6, 9]);
  const second = open(other);
  await expect.poll(() => asked).toBe(2);
  turn.abort();
  await append(10, 15);
  turn = new AbortController();
  takeOver();
  await second.topic;
  expect(numbers(await read(office, "toys", 5))).toEqual([3, 6, 9, 12, 15]);
  await Promise.all([first.derived.close(), second.derived.close()]);
  await append(16, 18);
  const without = await nodes.start("without");
  await without.derive<Sale>({ from: "sales", to: "toys" }, toys);
  expect(numbers(await read(office, "toys", 6))).toEqual([3, 6, 9, 12, 15, 18]);
});

test("limits of the topic may delete all results, and none comes again", async () => {
  const limited = { sales: {}, toys: { bytes: 8 * 1024 ** 2 } };
  const office = await nodes.start("office", { keep: limited });
  const results = async () => (await read(office, "toys")).filter(({ key }) => key === undefined);
  const fill = async () => {
    for (let n = 0; n < 20; n++) await office.append("toys", Buffer.alloc(1_000_000), { key: "other" });
    await expect.poll(results).toEqual([]);
  };
  let isOver = new AbortController();
  const open = async () => {
    const turns = [isOver.signal];
    // One that was killed never gets another turn.
    const alone = () => new Promise<AbortSignal>((resolve) => turns.splice(0).forEach(resolve));
    const derived = new DerivedTopics({ node: "m", topics: keptTopicsOf(office), alone });
    await derived.open<Sale>({ from: "sales", to: "toys" }, toys);
    return derived;
  };
  for (let n = 1; n <= 6; n++) await office.append("sales", sale(n));
  const closed = await open();
  expect(numbers(await read(office, "toys", 2))).toEqual([3, 6]);
  await closed.close();
  await fill();
  const before = await noted(office);
  const killed = await open();
  await office.append("sales", sale(9));
  for await (const { key, json } of office.read<Sale>("toys")) if (key === undefined && json().n === 9) break;
  await expect.poll(() => noted(office)).toBeGreaterThan(before);
  isOver.abort();
  await fill();
  isOver = new AbortController();
  const last = await open();
  await office.append("sales", sale(12));
  for await (const { key, json } of office.read<Sale>("toys")) if (key === undefined && json().n === 12) break;
  expect(numbers(await results())).toEqual([12]);
  await Promise.all([killed.close(), last.close()]);
});

test("results that the only keeper has lost are made again", async () => {
  const dataDir = join(nodes.directory, "office");
  let office = await nodes.start("office", { keep, dataDir });
  for (let n = 1; n <= 6; n++) await office.append("sales", sale(n));
  await office.derive<Sale>({ from: "sales", to: "toys" }, toys);
  expect(numbers(await read(office, "toys", 2))).toEqual([3, 6]);
  await office.close();
  rmSync(join(dataDir, "topics/m/toys"), { recursive: true });
  office = await nodes.start("office", { keep, dataDir, seeds: [] });
  await office.append("toys", sale(0));
  await office.derive<Sale>({ from: "sales", to: "toys" }, toys);
  expect(numbers(await read(office, "toys", 3))).toEqual([0, 3, 6]);
});

test("an event whose result fails is tried again before all later ones", async () => {
  const warnings = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const office = await nodes.start("office", { keep });
  for (let n = 1; n <= 3; n++) await office.append("sales", sale(n));
  const tries: number[] = [];
  const failures = [
    () => Promise.reject(new Error("no database")),
    () => Buffer.alloc(1024 * 1024),
    () => ({ later: Promise.resolve() }),
  ];
  await office.derive<Sale>({ from: "sales", to: "toys" }, ({ json }) => {
    tries.push(json().n);
    return (json().n === 2 && failures.pop()?.()) || json();
  });
  expect(numbers(await read(office, "toys", 3))).toEqual([1, 2, 3]);
  expect(tries).toEqual([1, 2, 2, 2, 2, 3]);
  expect(warnings.mock.calls.map(([text]) => text)).toEqual([expect.stringContaining("m/toys waits for the result")]);
  warnings.mockRestore();
});

test("topics that are made of each other get each event once", async () => {
  const office = await nodes.start("office", { keep });
  await office.append("sales", sale(1));
  await office.append("toys", sale(2));
  await office.derive<Sale>({ from: "sales", to: "toys" }, ({ json }) => json());
  await office.derive<Sale>({ from: "toys", to: "sales" }, ({ json }) => json());
  expect(numbers(await read(office, "sales", 2))).toEqual([1, 2]);
  await office.append("sales", sale(3));
  expect(numbers(await read(office, "toys", 3))).toEqual([2, 1, 3]);
  await office.append("toys", sale(4));
  expect(numbers(await read(office, "sales", 4))).toEqual([1, 2, 3, 4]);
  expect(await read(office, "toys")).toHaveLength(4);
});

test("a topic that is made of a table is a table, also with other keys", async () => {
  const office = await nodes.start("office", { keep });
  const source = await office.table<Sale>("sales");
  const derived = await office.derive<Sale>(
    { from: "sales", to: "toys", labels: ({ key }) => ({ key: key!.toUpperCase() }) },
    ({ json }) => ({ n: json().n + 1 }),
  );
  await source.set("a", { n: 1 });
  await source.set("b", { n: 2 });
  await source.delete("a");
  await read(office, "toys", 3);
  await derived.close();
  expect([...(await office.table<Sale>("toys"))]).toEqual([["B", { n: 3 }]]);
  await expect(office.append("toys", "", { key: "$meshwork/derived/m/sales" })).rejects.toThrow("$meshwork");
});

test("a topic is refused that cannot be derived, and a signal ends one that waits", async () => {
  const office = await nodes.start("office", { keep });
  const result = () => undefined;
  const derived = await office.derive({ from: "sales", to: "toys" }, result);
  await expect(office.derive({ from: "sales", to: "toys" }, result)).rejects.toThrow("already derives m/toys");
  await expect(office.derive({ from: "toys", to: "toys" }, result)).rejects.toThrow("of itself");
  await expect(office.derive({ from: "sales", to: "other" }, undefined as never)).rejects.toThrow("a function");
  expect(office.stats().sizes).toMatchObject({ derivedTopics: 1 });
  await derived.close();
  const end = new AbortController();
  const waiting = office.derive({ from: "sales", to: "nowhere", signal: end.signal }, result);
  end.abort(new Error("enough"));
  await expect(waiting).rejects.toThrow("enough");
  const other = office.derive({ from: "sales", to: "nowhere" }, result);
  const closed = expect(other).rejects.toMatchObject({ code: "MESH_E_CLOSED" });
  await office.close();
  await closed;
  expect(office.stats().sizes).toMatchObject({ derivedTopics: 0 });
});

test("a topic that is refused for its long name, and one that waits for its first keeper", async () => {
  const office = await nodes.start("office", { keep: ["sales"] });
  const long = { from: "sales", to: "t".repeat(50) };
  await expect(office.derive(long, () => undefined)).rejects.toMatchObject({ code: "MESH_E_BAD_OPTION" });
  await office.append("sales", sale(3));
  let isReady = false;
  const derived = office.derive<Sale>({ from: "sales", to: "toys" }, toys).then(() => {
    isReady = true;
  });
  await sleep(6_000);
  expect(isReady).toBe(false);
  const shop = await nodes.start("shop", { keep: ["toys"] });
  await derived;
  expect(numbers(await read(shop, "toys", 1))).toEqual([3]);
});
