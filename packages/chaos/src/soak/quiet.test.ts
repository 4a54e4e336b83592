import { expect, test } from "vitest";
import { mergeReturns } from "./quiet.js";
import type { BaselineReturn } from "./state.js";

test("a leak at the end of a soak stays reported after the soak was continued", () => {
  const kept = { process: "node 0", count: "handles", kind: "exact", before: 1, after: 2, returned: false } as const;
  const first: BaselineReturn = { settledMs: 340, compared: 10, differences: [kept] };
  const second: BaselineReturn = { settledMs: 30, compared: 12, differences: [] };
  expect(mergeReturns(null, second)).toBe(second);
  expect(mergeReturns(first, second)).toEqual({ settledMs: 340, compared: 22, differences: [kept] });
});
