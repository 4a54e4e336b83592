import { expect, test } from "vitest";
import { problemListOf, withoutDetails } from "./problem-list.js";
import type { OpenProblem } from "./problems.js";

const problemOf = (kind: string, severity: OpenProblem["severity"], sinceMs: number): OpenProblem => ({
  ...{ kind, severity, sinceMs, policy: "condition", code: "MESH_E_DATA_DIR", meaning: "It fails.", advice: "Look." },
  ...{ subject: `secret ${sinceMs}`, message: "secret ".repeat(280) },
});
const flood = Array.from({ length: 1_000 }, (_, n) => problemOf("lost", "error", n));
const list = problemListOf([...flood, problemOf("expires", "warning", 2_000)]);

test("a flood of one kind is counted, and neither fills the list nor hides another kind", () => {
  expect(JSON.stringify(list).length).toBeLessThan(16_500);
  expect(list.counts).toEqual({ error: { lost: 1_000 }, warning: { expires: 1 } });
  expect(list.open.length + list.leftOut).toBe(1_001);
  expect([list.open[0], list.open.at(-1)?.kind]).toEqual([flood[0], "expires"]);
});

test("a list without details keeps the kinds and the counts", () => {
  const hidden = withoutDetails(list);
  expect(hidden).toMatchObject({ open: [{ kind: "lost" }, { kind: "expires" }], leftOut: 999, counts: list.counts });
  expect(JSON.stringify(hidden)).not.toContain("secret");
});
