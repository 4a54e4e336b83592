/**
 * Tests that `.ci/run` skips a suite only if the suite has passed before, and none of its input files has changed since
 * then.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { stampOf } from "../../scripts/lib/passed-suites.mjs";
import { CI_SUITES } from "../../scripts/lib/suites.mjs";
import { removeLeftovers, temporaryDirectory } from "../kit/leftovers.mjs";

afterAll(removeLeftovers);

const COMMIT = "-c user.name=test -c user.email=test@example.org commit --no-gpg-sign -m test".split(" ");
const suite = { name: "install", command: [], inputs: ["src", ":!*.test.ts"] };

function passedCheckout() {
  const places = { checkout: temporaryDirectory(), stamps: temporaryDirectory() };
  mkdirSync(join(places.checkout, "src"));
  const at = (path: string) => join(places.checkout, path);
  writeFileSync(at("src/a.ts"), "a");
  for (const args of [["init"], ["add", "."]]) execFileSync("git", args, { cwd: places.checkout, stdio: "ignore" });
  expect(stampOf(suite, places).hasPassed).toBe(false);
  stampOf(suite, places).markPassed();
  return { places, at };
}

test.each<[string, (at: (path: string) => string) => void, boolean]>([
  ["nothing has changed", () => {}, true],
  ["another file has changed", (at) => writeFileSync(at("README.md"), "b"), true],
  ["an excluded file has changed", (at) => writeFileSync(at("src/a.test.ts"), "b"), true],
  ["an input has changed", (at) => writeFileSync(at("src/a.ts"), "b"), false],
  ["an input is new", (at) => writeFileSync(at("src/b.ts"), ""), false],
  ["an input is gone", (at) => rmSync(at("src/a.ts")), false],
  ["an input has another name", (at) => renameSync(at("src/a.ts"), at("src/b.ts")), false],
  ["the inputs were committed since", (at) => void execFileSync("git", COMMIT, { cwd: at(".") }), false],
])("whether the last pass counts if %s", (_, change, hasPassed) => {
  const { places, at } = passedCheckout();
  change(at);
  expect(stampOf(suite, places).hasPassed).toBe(hasPassed);
});

test("a pass does not count for an input that changed while the suite ran", () => {
  const { places, at } = passedCheckout();
  const stamp = stampOf(suite, places);
  writeFileSync(at("src/a.ts"), "b");
  stamp.markPassed();
  expect(stampOf(suite, places).hasPassed).toBe(false);
});

test("a suite without inputs always runs", () => {
  const { places } = passedCheckout();
  stampOf({ name: "test", command: [] }, places).markPassed();
  expect(stampOf({ name: "test", command: [] }, places).hasPassed).toBe(false);
});

test("each input of a suite names files that exist", () => {
  const inputs = CI_SUITES.flatMap(({ inputs = [] }) => inputs.filter((input) => !input.startsWith(":!")));
  expect(inputs.filter((input) => execFileSync("git", ["ls-files", input]).length === 0)).toEqual([]);
});
