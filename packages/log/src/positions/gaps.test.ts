import { Random } from "@meshwork/protocol/testing";
import fc from "fast-check";
import { expect, test } from "vitest";
import { Gaps } from "./gaps.js";
import { countOf, intersect, type Ranges, subtract, unite } from "./ranges.js";

test("gaps behave like a list of ranges, and a change leaves the earlier sets as they were", () => {
  fc.assert(
    fc.property(fc.nat(), (seed) => {
      const random = new Random(seed);
      const someRange = () => {
        const first = random.intBetween(1, 400);
        return [first, first + random.int(random.chance(0.97) ? 3 : 150)] as const;
      };
      const initial = unite(Array.from({ length: random.int(60) }, someRange), []);
      const versions: [Gaps, Ranges][] = [[Gaps.of(initial), initial]];
      for (let step = 0; step < 150; step++) {
        const [gaps, model] = versions.at(-1)!;
        const range = someRange();
        if (random.chance(0.5)) versions.push([gaps.with(...range), unite(model, [range])]);
        else versions.push([gaps.without(...range), subtract(model, [range])]);
      }
      for (const [gaps, model] of versions) {
        const [first, last] = someRange();
        const found = [gaps.ranges(), gaps.ranges(first, last), gaps.around(first)];
        const around = model.find(([from, to]) => from <= first && first <= to);
        expect(JSON.stringify(found)).toBe(JSON.stringify([model, intersect(model, [[first, last]]), around]));
        const counts = [model.length, countOf(model), countOf(intersect(model, [[1, last]]))];
        expect([gaps.length, gaps.count, gaps.countUpTo(last)]).toEqual(counts);
      }
    }),
  );
});

test("two sets are equal if they have the same gaps, however they were built", () => {
  const built = Gaps.NONE.with(8, 9).with(2, 2).with(4, 5);
  const same = Gaps.NONE.with(2, 9).without(3, 3).without(6, 7);
  const shifted = Gaps.NONE.with(2, 3).with(5, 5).with(8, 9);
  expect([same, shifted, Gaps.NONE].map((other) => built.equals(other))).toEqual([true, false, false]);
});
