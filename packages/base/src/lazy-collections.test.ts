import { expect, test } from "vitest";
import { LazyMap, LazySet } from "./lazy-collections.js";

test("the first entry of a lazy map does not appear in other maps", () => {
  const [used, other] = [new LazyMap<string, number>(), new LazyMap<string, number>()];
  used.set("tea", 1);
  other.clear();
  expect([other.delete("tea"), other.has("tea"), other.size, [...other]]).toEqual([false, false, 0, []]);
  expect([used.get("tea"), [...used.keys()], [...used.values()], [...used]]).toEqual([1, ["tea"], [1], [["tea", 1]]]);
});

test("the first value of a lazy set does not appear in other sets", () => {
  const [used, other] = [new LazySet<string>(), new LazySet<string>()];
  used.add("tea");
  other.clear();
  expect([other.delete("tea"), other.has("tea"), other.size, [...other]]).toEqual([false, false, 0, []]);
  expect([used.has("tea"), used.size, [...used]]).toEqual([true, 1, ["tea"]]);
});
