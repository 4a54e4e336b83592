import { keyMatcher } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { TopicIndex } from "./topic-index.js";

test("the candidates include each matching name once, and no name that was removed", () => {
  const random = new Random(1, "index");
  const pathOf = (levels: string[]) => Array.from({ length: random.intBetween(1, 11) }, () => random.pick(levels));
  const [index, names] = [new TopicIndex(), new Set<string>()];
  for (let round = 0; round < 2_000; round++) {
    const name = pathOf(["a", "a", "a", ""]).join("/");
    if (names.delete(name)) index.remove(name);
    else index.add([...names.add(name)].at(-1)!);
    const filter = [...pathOf(["a", "+"]), ...(random.chance(0.4) ? ["#"] : [])].join("/");
    const found = [...index.candidates(filter)].filter(keyMatcher(filter));
    expect(found.sort()).toEqual([...names].filter(keyMatcher(filter)).sort());
  }
});

test("a filter for one device does not visit the other devices", () => {
  const index = new TopicIndex();
  for (let n = 0; n < 10_000; n++) index.add(`zigbee/${n}/state`);
  expect([...index.candidates("zigbee/7/#")].length).toBeLessThan(5);
});
