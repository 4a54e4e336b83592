import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import type { Change } from "./change.js";
import { ChangeList, type HeldChange, heldChange } from "./packed-changes.js";
import { PackedValues } from "./packed-values.js";

const idOf = (writer: number, n: number) => `${String(writer).repeat(64)}/0123456789ab/${n}`;
const fieldsOf = (change?: Change) => change && [change.key, change.changedAtMs, change.id, change.text];
const changeOf = (key: string, n: number, text = `${n}`.padEnd(200)) =>
  heldChange({ key, changedAtMs: n, id: idOf(1, n), text }, text.length);

test("packed values behave like a Map, also for loops and lists that began before further changes", () => {
  for (let seed = 1; seed <= 10; seed++) {
    const random = new Random(seed);
    const [values, model] = [new PackedValues(seed), new Map<string, HeldChange>()];
    let loops = [values.keys(), model.keys()] as const;
    let lists = { packed: new ChangeList(), model: [] as Change[] };
    for (let n = 1; n <= 3_000; n++) {
      const key = `${random.pick(["k", "k", "ü€😀", "\ud800"])}${random.int(100)}`;
      const text = `"${random.pick(["x", "€", "😀"]).repeat(random.pick([0, 10, 200, 200, 4_000, 5_000]))}"`;
      const id = random.chance(0.05) ? "a/b/1" : idOf(random.int(3), 2 ** 40 + n);
      const change = heldChange({ key, changedAtMs: n, id, text }, text.length);
      const isDeletion = random.chance(n % 1_000 < 500 ? 0.1 : 0.95);
      for (const map of [values, model]) void (isDeletion ? map.delete(key) : map.set(key, change));
      expect(fieldsOf(values.get(key))).toEqual(fieldsOf(model.get(key)));
      if (n % 5 > 0) continue;
      const next = loops[1].next();
      expect(loops[0].next()).toEqual(next);
      if (next.done) loops = [values.keys(), model.keys()];
      if (n % 500 > 0) continue;
      expect([...lists.packed].map(fieldsOf)).toEqual(lists.model.map(fieldsOf));
      lists = { packed: new ChangeList(values.values()), model: [...model.values()] };
      expect(values.size).toBe(model.size);
    }
  }
});

test("the slabs stay near the size of the values, however the values change", () => {
  const [random, values] = [new Random(1), new PackedValues(1)];
  for (let n = 1; n <= 5_000; n++) values.set(`k${n}`, changeOf(`k${n}`, n));
  const filled = values.slabBytes;
  expect(filled / 5_000).toBeLessThan(260);
  for (let n = 1; n <= 30_000; n++) {
    const key = `k${random.chance(0.5) ? 1 : 1 + random.int(5_000)}`;
    values.set(key, changeOf(key, n));
  }
  expect(values.slabBytes).toBeLessThan(1.45 * filled);
  for (let n = 2; n <= 5_000; n++) values.delete(`k${n}`);
  expect(values.slabBytes).toBeLessThanOrEqual(2 * 64 * 1024);
});
