import fc from "fast-check";
import { expect, test } from "vitest";
import { RangeSet } from "./range-set.js";
import { countOf, missingFrom } from "./ranges.js";

test("a range set contains each added number once, in any order", () => {
  fc.assert(
    fc.property(fc.array(fc.integer({ min: 1, max: 40 })), (numbers) => {
      const set = new RangeSet();
      const plain = new Set<number>();
      for (const number of numbers) {
        expect(set.add(number)).toBe(!plain.has(number));
        plain.add(number);
      }
      expect(set.size).toBe(plain.size);
      expect(countOf(set.ranges())).toBe(plain.size);
      const all = [[1, 40]] as const;
      expect(missingFrom(all, set.ranges())).toEqual(
        Array.from({ length: 40 }, (_, index) => index + 1).filter((number) => !plain.has(number)),
      );
      for (const [index, [first]] of set.ranges().entries()) if (index > 0) expect(first).toBeGreaterThan(1);
    }),
  );
});
