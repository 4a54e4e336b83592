/**
 * Tests that the tables of several nodes converge when changes arrive late, twice and in any order. The nodes' clocks
 * differ by hours, and jump.
 */
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { VirtualMesh } from "../testing/index.js";
import type { Change } from "./change.js";
import { TableView } from "./table-view.js";

const HOUR_MS = 3_600_000;
const KEYS = ["tea", "milk", "salt"];
const LIMITS = { maxKeys: 1_000, maxBytes: 1e6 };

/** The virtual mesh's clock never advances here, so a `TableView` never saves its table to disk. */
const { host } = new VirtualMesh().start("till");
const newView = (wallMs = host.clock.wallMs, limits = LIMITS) =>
  new TableView({ ...host, clock: { ...host.clock, wallMs } }, "shop/prices", limits);
const contentOf = (view: TableView) => [...view.values].map(([key, { text }]) => [key, text]).sort();

test("every node has the same values in the end, and a change that knew of another one wins", async () => {
  for (let seed = 1; seed <= 200; seed++) {
    const random = new Random(seed, 0);
    let timeMs = 1e12;
    const skews = Array.from({ length: 4 }, () => random.intBetween(-2 * HOUR_MS, 2 * HOUR_MS));
    const views = skews.map((_, node) => newView(() => timeMs + skews[node]!));
    const waiting: Change[][] = views.map(() => []);
    /** Maps each change to the earlier changes of the same key that the changing node had seen by then. */
    const known = new Map<string, Set<string>>();
    const seen: Map<string, Set<string>>[] = views.map(() => new Map(KEYS.map((key) => [key, new Set()])));
    const take = (node: number, change: Change) => {
      views[node]!.apply(change, 1);
      const ids = seen[node]!.get(change.key)!;
      for (const id of [change.id, ...known.get(change.id)!]) ids.add(id);
    };
    const changes: Change[] = [];
    for (let step = 0; step < 60; step++) {
      timeMs += random.intBetween(0, 3);
      const node = random.intBetween(0, views.length - 1);
      if (random.chance(0.1)) skews[node] = random.intBetween(-2 * HOUR_MS, 2 * HOUR_MS);
      if (random.chance(0.5)) {
        const key = random.pick(KEYS);
        await views[node]!.change(key, async (changedAtMs) => {
          const change = { key, changedAtMs, id: `${node}/${step}`, text: random.chance(0.2) ? undefined : `${step}` };
          known.set(change.id, new Set(seen[node]!.get(key)));
          changes.push(change);
          take(node, change);
          for (const [other, queue] of waiting.entries()) if (other !== node) queue.push(change);
        });
        continue;
      }
      const queue = waiting[node]!;
      const next = queue.length > 0 ? queue[random.intBetween(0, queue.length - 1)]! : undefined;
      if (next !== undefined) take(node, next);
    }
    for (const [node, queue] of waiting.entries()) for (const change of queue.reverse()) take(node, change);
    for (const view of views) expect(contentOf(view), `seed ${seed}`).toEqual(contentOf(views[0]!));
    for (const key of KEYS) {
      const all = changes.filter((change) => change.key === key);
      const overruled = new Set(all.flatMap(({ id }) => [...known.get(id)!]));
      const last = all.filter(({ id }) => !overruled.has(id)).map(({ text }) => text);
      if (all.length > 0) expect(last, `seed ${seed}, ${key}`).toContain(views[0]!.values.get(key)?.text);
    }
  }
});

test("the later call wins if a node changes a key twice at the same time", async () => {
  const view = newView(() => 5);
  const times: number[] = [];
  const change = (n: number) =>
    view.change("tea", async (changedAtMs) => {
      await undefined;
      times.push(changedAtMs);
      view.apply({ key: "tea", changedAtMs, id: `a/${n}`, text: `${n}` }, 1);
    });
  await Promise.all([change(9), change(10)]);
  expect(view.values.get("tea")?.text).toBe("10");
  expect(new Set(times).size).toBe(2);
});

test("of two events of one writer with the same time, the one with the higher number wins", () => {
  for (const order of [
    [9, 10],
    [10, 9],
  ]) {
    const view = newView();
    for (const n of order) view.apply({ key: "tea", changedAtMs: 1, id: `a/b/${n}`, text: `${n}` }, 1);
    expect(view.values.get("tea")?.text).toBe("10");
  }
});

test("a table above a limit fails instead of lacking values, and old deletions are forgotten", () => {
  const view = newView(undefined, { maxKeys: 2, maxBytes: 100 });
  for (let n = 0; n < 9; n++) view.apply({ key: `k${n}`, changedAtMs: 1, id: "a", text: undefined }, 0);
  expect(view.size).toBe(2);
  for (const key of ["a", "b"]) view.apply({ key, changedAtMs: 1, id: "a", text: "1" }, 40);
  expect(view.values.size).toBe(2);
  view.apply({ key: "c", changedAtMs: 1, id: "a", text: "1" }, 1);
  for (const use of [() => view.values, () => view.check()]) expect(use).toThrow("more than 2 keys");
  expect([view.size, view.restore({ key: "a", changedAtMs: 9, id: "a", text: "1" }, 1)]).toEqual([0, false]);
});
