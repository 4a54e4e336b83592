import { Position, rangeWork } from "@meshwork/log";
import { expect, test } from "vitest";
import { KeySelection } from "./key-selection.js";
import { wholeBytesOf } from "./resumption.js";

test("a notice costs no more at the end of a long read than at its beginning", () => {
  const options = { key: "7", takesExcerpts: true, isSigned: () => true, bytesOf: wholeBytesOf };
  const selection = new KeySelection({ ...options, position: new Position() });
  const author = { writer: "ab".repeat(8), incarnation: "cd".repeat(6), origin: { from: 1, previous: undefined } };
  const costs = Array.from({ length: 200 }, (_, round) => {
    const before = rangeWork.steps;
    selection.leaveOut([{ ...author, first: 10 * round + 1, last: 10 * round + 9 }], 1);
    selection.takeNotice();
    return rangeWork.steps - before;
  });
  expect(costs.at(-1)).toBe(costs[5]);
});
