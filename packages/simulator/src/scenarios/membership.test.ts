/**
 * Runs every case of the membership scenario briefly, in small meshes. `membership.full.test.ts` and `npm run sim --
 * membership` use larger meshes.
 */
import { describe, expect, test } from "vitest";
import { Histogram } from "../measure/histogram.js";
import { type CaseResult, type MembershipOptions, runMembership } from "./membership.js";

function run(options: Omit<MembershipOptions, "seed">): readonly CaseResult[] {
  const { cases } = runMembership({ seed: 1, ...options });
  for (const found of cases) {
    expect(found).toMatchObject({ falseDeaths: [], falseExpiries: 0, divergent: 0, components: 1 });
  }
  return cases;
}

describe("A death", () => {
  test.each<[string, Omit<MembershipOptions, "seed" | "cases">]>([
    ["two nodes", { nodes: 2 }],
    ["three nodes", { nodes: 3 }],
    ["nine nodes and two observers", { nodes: 9, observers: 2 }],
    ["18 nodes", { nodes: 18 }],
  ])("is known everywhere within 5 s: %s", (_, options) => {
    const [found] = run({ ...options, cases: ["crash"] });
    const times = Histogram.of(found!.everywhereMs);
    expect(times.count).toBeGreaterThanOrEqual(10);
    expect(times.quantileMs(1)).toBeLessThanOrEqual(5_000);
    expect(Math.max(...found!.floodsPerDeath)).toBeLessThanOrEqual(5);
  });

  test("of many nodes at once is known everywhere within a minute", () => {
    const [found] = run({ nodes: 18, cases: ["mass-crash"] });
    const times = Histogram.of(found!.everywhereMs);
    expect(times.count).toBeGreaterThanOrEqual(5);
    expect(times.quantileMs(1)).toBeLessThanOrEqual(60_000);
  });
});

test("A mesh that was split heals within 30 s", () => {
  for (const found of run({ nodes: 18, cases: ["split-half", "split-one"] })) {
    expect(found.marks).toBeGreaterThan(0);
    expect(Histogram.of(found.healedMs).quantileMs(1)).toBeLessThanOrEqual(30_000);
  }
});

test("A newcomer soon knows the whole mesh, and the mesh knows the newcomer", () => {
  const [found] = run({ nodes: 18, cases: ["newcomer"] });
  expect(Histogram.of(found!.completeMs).quantileMs(1)).toBeLessThanOrEqual(1_000);
  expect(Histogram.of(found!.knownMs).quantileMs(1)).toBeLessThanOrEqual(5_000);
});

test("Loss, jitter and short freezes cause suspicions, but no deaths", () => {
  const found = run({ nodes: 9, cases: ["ordinary-network", "bad-network"], networkMs: 600_000 });
  expect(found.map(({ mistakes }) => mistakes)).toEqual([0, 0]);
  expect(found[1]?.freezes).toBeGreaterThan(50);
  expect(found[1]?.suspicions).toBeGreaterThan(0);
});

test("An idle mesh sends less than 1,000 bytes per node and second, and loses nobody", () => {
  const [found] = run({ nodes: 18, cases: ["idle"] });
  expect(found?.bytesPerNodeSecond).toBeLessThan(1_000);
  expect(found?.marks).toBe(0);
});
