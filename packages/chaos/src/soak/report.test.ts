import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { renderReport } from "./html/page.js";
import { buildReport } from "./report.js";
import { makePlaces } from "./schedule.js";
import { newSoakState, type SoakState } from "./state.js";

/**
 * `heap` holds one heap size per minute. This function adds the growth that JIT-compiled code causes. The rate of 1.5
 * MB per hour was measured in a soak test in which nodes kept joining and leaving.
 */
const compiling = (heap: number[]) => heap.map((bytes, minute) => bytes + (1.5e6 * minute) / 60);

const RESPAWN = { atMs: 1, how: "leave" as const, target: "a", successor: "b", detail: "", waitsMs: [20] };

/**
 * Returns the state of a one-hour soak without problems. Only the memory for compiled code grows, and no message or
 * node was lost.
 */
function goodSoak(further: Partial<SoakState> = {}, leaking?: string): SoakState {
  const state = newSoakState({
    command: "mesh soak --seed 42",
    commit: "0123456789ab",
    machine: { cpu: "<cpu>", cores: 2, ramBytes: 8e9, system: "Linux", node: "v20" },
    plan: {
      seed: 42,
      durationMs: 3_600_000,
      intervalMs: 20_000,
      churnMs: 10_000,
      faults: [{ name: "kill", endsProcess: true }],
    },
    plantedLeak: null,
    places: makePlaces(["mesh1", "mesh2"], new Map([["broker", 4]])),
  });
  const random = new Random(1, "report").next;
  const minutes = Array.from({ length: 60 }, (_, minute) => minute);
  for (const place of ["node 0", "node 3", "console"]) {
    const memory = (megabytes: number) =>
      minutes.map((minute) => 1e6 * (megabytes + 0.05 * random() + (place === leaking ? (4 * minute) / 60 : 0)));
    state.series[place] = {
      label: `mesh1.broker.${place}`,
      kind: place === "console" ? "console" : "node",
      parts: [
        {
          heapBytes: compiling(memory(9)),
          heapDataBytes: memory(9),
          externalBytes: memory(3),
          pssBytes: memory(24),
          rssBytes: memory(70),
        },
      ],
    };
  }
  for (const values of Object.values(state.totals)) values.push(...minutes.map(() => 1));
  state.parts.push({ startedAt: "2026-01-01T00:00:00.000Z", fromMs: 0, convergedMs: 5_000 });
  const messages = { sent: 100, acknowledged: 100, verified: 100, lost: 0, doubled: 0, unverifiable: 0, failed: {} };
  const waits = { deathWaitsMs: [3_900, 4_100], returnWaitsMs: [] };
  const faults = [
    {
      atMs: 20_000,
      fault: "kill",
      place: 1,
      target: "mesh1.broker.aaaaaa",
      passed: true,
      skipped: false,
      detail: "",
      ...waits,
    },
  ];
  const quiet = { settledMs: 1, compared: 100, differences: [] };
  return Object.assign(
    state,
    { status: "finished", elapsedMs: 3_600_000, messages, faults, quiet, respawns: [RESPAWN] },
    further,
  );
}

const checkOf = (state: SoakState, id: string) => buildReport(state).checks.find((check) => check.id === id);
const outcomeOf = (state: SoakState, id: string) => checkOf(state, id)?.outcome;

/** Changes the recorded values of one memory metric of one process, so that they grow by 4 MB per hour. */
function growing(state: SoakState, process: string, metric: string): SoakState {
  const part = state.series[process]!.parts[0]!;
  part[metric] = part[metric]!.map((bytes, minute) => (bytes ?? 0) + (4e6 * minute) / 60);
  return state;
}

test("a soak without problems passes every check", () => {
  expect(buildReport(goodSoak()).counts).toEqual({ passed: 11, failed: 0, skipped: 0 });
});

const kept = { process: "node 0", count: "handles", kind: "exact", before: 1, after: 2, returned: false } as const;

test.each([
  ["survivors learn of kills", { faults: [{ ...goodSoak().faults[0]!, deathWaitsMs: [3_900, 5_100] }] }],
  ["survivors learn of kills", { faults: [{ ...goodSoak().faults[0]!, deathWaitsMs: [3_900, null] }] }],
  ["false deaths", { falseDeaths: [{ atMs: 1, observer: "a", accused: "b" }] }],
  ["acknowledged messages lost", { messages: { ...goodSoak().messages, lost: 1 } }],
  ["messages doubled", { messages: { ...goodSoak().messages, doubled: 1 } }],
  ["return to the baseline", { quiet: { settledMs: 1, compared: 1, differences: [kept] } }],
  ["directories agree at the end", { disagreements: ["a lacks b"] }],
  ["directories agree at the end", { unexpectedEnds: ["it crashed"] }],
  ["survivors learn of leaves", { respawns: [{ ...RESPAWN, waitsMs: [null] }] }],
  ["respawns", { respawns: [{ ...RESPAWN, detail: "b is not known to c" }] }],
] satisfies [string, Partial<SoakState>][])("each problem fails exactly its own check: %s", (id, wrong) => {
  expect(outcomeOf(goodSoak(wrong), id)).toBe("failed");
  expect(buildReport(goodSoak(wrong)).counts.failed).toBe(1);
});

test("a leak fails the memory check, which names the node", () => {
  const report = buildReport(goodSoak({}, "node 3"));
  const check = report.checks.find(({ id }) => id === "memory leaks");
  expect(check?.outcome).toBe("failed");
  expect(check?.detail).toContain("mesh1.broker.node 3 heap without compiled code");
  expect(check?.detail).not.toContain("node 0");
});

test("retained buffers are a leak even if the heap does not grow", () => {
  const check = checkOf(growing(goodSoak(), "node 3", "externalBytes"), "memory leaks");
  expect(check?.outcome).toBe("failed");
  expect(check?.detail).toMatch(/^mesh1\.broker\.node 3 external memory 4\.\d+ MB\/h/);
});

test("excused growth above the limit is reported with its reason and the command for a longer run", () => {
  const state = growing(goodSoak(), "node 3", "pssBytes");
  const detail = checkOf(state, "memory leaks")?.detail;
  expect(outcomeOf(state, "memory leaks")).toBe("skipped");
  expect(detail).toMatch(
    /inconclusive in 1 of 12 series\. Above the limit but excused, because memory outside the heap .* minute 240: mesh1\.broker\.node 3 PSS \d/,
  );
  expect(detail).toContain("mesh soak --continue DIR --duration 6h");
  expect(buildReport(state, "out/soak/42").checks.some((one) => one.detail.includes("--continue out/soak/42 "))).toBe(
    true,
  );
  growing(state, "node 0", "heapDataBytes");
  expect(checkOf(state, "memory leaks")?.detail).toMatch(/node 0 heap .*excused.*node 3 PSS/);
});

test("a soak without readings of external memory is judged by the other metrics", () => {
  const state = goodSoak();
  for (const { parts } of Object.values(state.series)) delete parts[0]!.externalBytes;
  expect(checkOf(state, "memory leaks")).toMatchObject({
    outcome: "passed",
    detail: expect.stringContaining("9 series"),
  });
  expect(renderReport(buildReport(state))).not.toContain("External memory (buffers)");
});

test("parts of a soak without the heap metric are ignored", () => {
  const state = goodSoak();
  state.parts.push({ startedAt: "2026-01-01T02:00:00.000Z", fromMs: 3_600_000, convergedMs: 5_000 });
  for (const { parts } of Object.values(state.series)) {
    const { heapDataBytes: _, ...older } = parts[0]!;
    parts.unshift(older);
  }
  expect(outcomeOf(state, "memory leaks")).toBe("passed");
  expect(renderReport(buildReport(state))).toContain("</html>");
  for (const { parts } of Object.values(state.series)) parts.pop();
  expect(outcomeOf(state, "memory leaks")).toBe("skipped");
});

test("a planted leak must be found in the right node", () => {
  const planted = { plantedLeak: { place: 3, bytesPerHour: 4e6 } };
  expect(outcomeOf(goodSoak(planted, "node 3"), "the planted leak")).toBe("passed");
  expect(outcomeOf(goodSoak(planted, "node 0"), "the planted leak")).toBe("failed");
  expect(outcomeOf(goodSoak(planted), "the planted leak")).toBe("failed");
});

test("a planted leak fails no other check, but a second leak does", () => {
  const planted = { plantedLeak: { place: 3, bytesPerHour: 4e6 } };
  expect(buildReport(goodSoak(planted, "node 3")).counts).toEqual({ passed: 12, failed: 0, skipped: 0 });
  const both = growing(goodSoak(planted, "node 3"), "node 0", "heapDataBytes");
  expect(outcomeOf(both, "memory leaks")).toBe("failed");
  expect(checkOf(both, "memory leaks")?.detail).not.toContain("node 3");
});

test("the message check reports acknowledged, verified and lost messages", () => {
  const messages = { ...goodSoak().messages, verified: 97, unverifiable: 2, lost: 1 };
  const check = checkOf(goodSoak({ messages, lostMessages: ["a → b #4"] }), "acknowledged messages lost");
  expect(check?.detail).toContain("100 acknowledged, 97 verified at their receivers, 1 lost (a → b #4)");
});

test("events that are lost or read twice fail the soak; older soaks counted none", () => {
  const events = { ...goodSoak().messages, verified: 99, lost: 1, doubled: 2 };
  const wrong = goodSoak({ events, lostEvents: ["a → mesh1 #4"] });
  expect(checkOf(wrong, "confirmed events lost")?.detail).toContain("99 read, 1 lost (a → mesh1 #4)");
  expect(outcomeOf(wrong, "confirmed events lost")).toBe("failed");
  expect(outcomeOf(wrong, "events read twice")).toBe("failed");
  expect(outcomeOf(goodSoak({ events: goodSoak().messages }), "confirmed events lost")).toBe("passed");
  expect(checkOf(goodSoak(), "confirmed events lost")).toBeUndefined();
});

test("a stopped soak skips the baseline check unless an earlier part found a leak", () => {
  const stopped = { status: "stopped" } as const;
  expect(outcomeOf(goodSoak(stopped), "return to the baseline")).toBe("skipped");
  const quiet = { settledMs: 1, compared: 1, differences: [kept] };
  expect(outcomeOf(goodSoak({ ...stopped, quiet }), "return to the baseline")).toBe("failed");
});

test("a stopped soak has a report that lists the skipped checks", () => {
  const state = newSoakState({ ...goodSoak(), plantedLeak: null });
  state.status = "stopped";
  const { counts, checks } = buildReport(state);
  expect(counts.failed).toBe(0);
  expect(checks.filter(({ outcome }) => outcome === "skipped").map(({ id }) => id)).toEqual([
    "survivors learn of kills",
    "survivors learn of leaves",
    "acknowledged messages lost",
    "messages doubled",
    "return to the baseline",
    "directories agree at the end",
    "ran its whole time",
  ]);
  expect(renderReport(buildReport(state))).toContain("</html>");
});

test("the page loads no external resources, has no scripts and escapes text", () => {
  const page = renderReport(buildReport(goodSoak()));
  expect(page).not.toMatch(/<script|<link|<img|https?:|@import|url\(/);
  expect(page).toContain("&lt;cpu&gt;");
  expect(page.match(/<svg/g)?.length).toBeGreaterThanOrEqual(8);
});
