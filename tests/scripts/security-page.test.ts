/**
 * Tests that the limits in docs/security.md match the values in the code, and that each promise on that page has tests.
 */
import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { BURST_SECONDS, REQUESTS_PER_SECOND, SHARE } from "../../packages/console/src/http/rate-limit.js";
import { limitsTable } from "./limits-table.js";
import { TESTS_OF_PROMISES } from "./security-promises.js";

const fileOf = (path: string) => fileURLToPath(new URL(`../../${path}`, import.meta.url));
const page = readFileSync(fileOf("docs/security.md"), "utf8");

const rate = (kind: keyof typeof SHARE) => (SHARE[kind] * REQUESTS_PER_SECOND).toLocaleString("en");

test("the limits have the values of the code", async () => {
  await expect(page.replace(/^\| resource .*\n(\|.*\n)*/m, limitsTable)).toMatchFileSnapshot(
    fileOf("docs/security.md"),
  );
  const rates = `${rate("read")} reads, ${rate("page")} files of its page, ${rate("act")} actions, ${rate("intake")} batches of telemetry`;
  expect(page).toContain(
    `${rates} and ${rate("refused")} rejected requests a second, and allows bursts of ${BURST_SECONDS} times as many`,
  );
});

test("each promise has tests, and these exist", () => {
  const promises = [...page.matchAll(/^- \*\*(.+?):?\*\*/gm)].map(([, promise]) => promise);
  expect(Object.keys(TESTS_OF_PROMISES)).toEqual(promises);
  for (const [promise, tests] of Object.entries(TESTS_OF_PROMISES)) {
    expect([promise, tests.length > 0]).toEqual([promise, true]);
    for (const [path, title] of tests) {
      const source = existsSync(fileOf(path)) ? readFileSync(fileOf(path), "utf8") : "no such file";
      expect([path, source.includes(title) ? title : source.slice(0, 80)]).toEqual([path, title]);
    }
  }
});
