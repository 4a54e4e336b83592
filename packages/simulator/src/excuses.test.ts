import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Cases, type Guarantee, PromiseSummary } from "./excuses.js";

const PAGE = readFileSync(join(import.meta.dirname, "../../../docs/reference/guarantees.md"), "utf8");
const idOf = (line: string) => / <!-- ([a-z/-]+) -->$/.exec(line)?.[1];
const IDS = PAGE.split("\n").flatMap((line) => idOf(line) ?? []);

test("each promise and each exception in the manual has an id of its own", () => {
  for (const section of PAGE.split("\n### ").slice(1)) {
    const [heading, promise = "", ...lines] = section.split("\n");
    expect(idOf(promise) ?? "", heading).toMatch(/^[a-z-]+$/);
    for (const line of lines.filter((each) => each.startsWith("- ")))
      expect(idOf(line) ?? "", line).toMatch(new RegExp(`^${idOf(promise)}/[a-z-]+$`));
  }
  expect(IDS.filter((id, at) => IDS.indexOf(id) !== at)).toEqual([]);
});

test("each id that a simulation names is in the manual", () => {
  const named = readdirSync(import.meta.dirname, { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".ts"))
    .map((path) => readFileSync(join(import.meta.dirname, path), "utf8"))
    .flatMap((source) => [...source.matchAll(/\b(?:promise|exception): "(.*?)"/g)].map(([, id]) => id!));
  expect(named).toContain("job-once/split");
  expect(named.filter((id) => !IDS.includes(id))).toEqual([]);
});

const ONCE: Guarantee<string> = {
  promise: "job-once",
  excuses: [
    { exception: "job-once/split", applies: (cause) => cause === "split" },
    { exception: "job-once/record-limit", applies: (cause) => cause === "big", problem: "full", raisedBy: () => "a" },
  ],
};

test("an exception that promises a warning excuses nothing until the right machine has warned", () => {
  const cases = new Cases();
  cases.raised("a", "other");
  cases.raised("b", "full");
  expect(cases.violates(ONCE, "big", true)).toBe(true);
  cases.raised("a", "full");
  expect(cases.violates(ONCE, "big", true)).toBe(false);
  expect(cases.violates(ONCE, "none", true)).toBe(true);
});

test("the summary counts the runs with faults apart, and shows an excuse that no run has used", () => {
  const [calm, wild, summary] = [new Cases(), new Cases(), new PromiseSummary()];
  for (const cases of [calm, wild]) expect(cases.violates(ONCE, "none", false)).toBe(false);
  for (const isBroken of [true, false, false]) wild.violates(ONCE, "split", isBroken);
  summary.add({ promises: calm.counts, faults: {} });
  summary.add({ promises: wild.counts, faults: { split: 1 } });
  expect(summary.judgedShare("job-once")).toBe(0.25);
  expect(summary.lines()).toEqual([
    "job-once: judged 2 of 5 (40 %); in runs with faults 1 of 4 (25 %)",
    "  excused by job-once/split: 3 (3 in runs with faults), of which 1 broke the promise",
    "  excused by job-once/record-limit: 0 (0 in runs with faults), of which 0 broke the promise",
  ]);
});
