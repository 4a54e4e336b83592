/** Tests that a suite that fails in any way never counts as passed. `.ci/run` and `npm run test:full` rely on this. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { countsOf, excerpt, runSuite } from "../../scripts/lib/run-suite.mjs";

test.each([
  ["a sum", "12 passed, 3 failed, 1 skipped", 1, { passed: 12, failed: 3, skipped: 1 }],
  ["a sum without skips", "12 passed, 0 failed", 0, { passed: 12, failed: 0, skipped: 0 }],
  ["a sum, and a bad end that it does not own up to", "12 passed, 0 failed", 1, { passed: 12, failed: 1, skipped: 0 }],
  ["no sum, a good end", "done", 0, { passed: 1, failed: 0, skipped: 0 }],
  ["no sum, a bad end", "oops", 2, { passed: 0, failed: 1, skipped: 0 }],
  ["a sum in the middle of a line", "so 1 passed, 0 failed or not", 2, { passed: 0, failed: 1, skipped: 0 }],
])("%s", (_, line, code, counts) => {
  expect(countsOf(line, code)).toEqual(counts);
});

test("a suite's output is kept, its last line on standard output counts, and a program that is missing fails", async () => {
  const program =
    'console.error("why"); console.log("2 passed, 1 failed"); console.error("late"); process.exitCode = 1';
  const result = await runSuite({ name: "self-test", command: [process.execPath, "-e", program] });
  expect(result).toMatchObject({ passed: 2, failed: 1, skipped: 0 });
  expect(readFileSync(result.log, "utf8").split("\n").sort()).toEqual(["", "2 passed, 1 failed", "late", "why"]);
  expect(excerpt(result.log)).toContain("why");
  expect(await runSuite({ name: "self-test", command: ["no-such-program"] })).toMatchObject({ passed: 0, failed: 1 });
});
