import { expect, test } from "vitest";
import { MeshError } from "./errors.js";
import { PEER_LINES_PER_HOUR, problemKinds } from "./problem-kinds.js";
import { Problems } from "./problems.js";

const HOUR_MS = 3_600_000;
const words = { code: "MESH_E_DATA_DIR", severity: "warning", meaning: "", advice: "Look." } as const;
const { full, typo, deleted, forged, refused } = problemKinds({
  full: { ...words, policy: "condition", ends: "", severity: "error" },
  typo: { ...words, policy: "mistake" },
  deleted: { ...words, policy: "incident" },
  forged: { ...words, policy: "incident", linesPerHour: PEER_LINES_PER_HOUR },
  refused: { ...words, policy: "incident", severity: "note" },
});

function setUp() {
  let nowMs = 0;
  const timers = new Set<() => void>();
  const inBackground = (_, run) => timers.add(run) && (() => timers.delete(run));
  const lines: string[] = [];
  const clock = { nowMs: () => nowMs, wallMs: () => 5_000 + nowMs, inBackground };
  const problems = new Problems(clock, ({ text }) => lines.push(text));
  const pass = (hours) => {
    for (let hour = 0; hour < hours; hour++) {
      nowMs += HOUR_MS;
      for (const run of [...timers]) if (timers.delete(run)) run();
    }
  };
  return { problems, lines, pass, timers };
}

test("a condition is logged when it begins, daily, when it ends and when it returns", () => {
  const { problems, lines, pass } = setUp();
  for (let i = 0; i < 20; i++) problems.raise(full, "sales", `no room ${i}`);
  pass(48);
  expect(problems.list()).toMatchObject([{ kind: "full", subject: "sales", message: "no room 19", sinceMs: 5_000 }]);
  problems.clear(full, "sales");
  problems.clear(full, "sales");
  expect(problems.list()).toEqual([]);
  problems.raise(full, "sales", "no room");
  expect(lines).toEqual([
    "no room 0",
    "no room 19 (this has lasted for a day)",
    "no room 19 (this has lasted for 2 days)",
    "the problem full of sales has ended",
    "no room",
  ]);
});

test("a condition with a function lasts ends by itself, but not because its owner stops", () => {
  const { problems, lines, pass } = setUp();
  let isFull = true;
  const raise = () => problems.raise(full, "", "no room", { lasts: () => isFull });
  raise();
  pass(1);
  isFull = false;
  pass(1);
  expect(lines).toEqual(["no room", "the problem full has ended"]);
  raise();
  expect(problems.list()).toEqual([]);
  raise();
  problems.close();
  expect([problems.list().length, lines.at(-1)]).toEqual([1, "no room"]);
});

test("a problem is logged again when it grows, but not when it shrinks", () => {
  const { problems, lines } = setUp();
  for (const extent of [2, 2, 5, 3]) problems.raise(full, "", `${extent} lost`, { extent });
  expect(lines).toEqual(["2 lost", "5 lost"]);
});

test("a mistake is logged once, and needs no timer", () => {
  const { problems, lines, pass, timers } = setUp();
  problems.raise(typo, "kep", "unknown");
  expect(timers.size).toBe(0);
  pass(48);
  problems.raise(typo, "kep", "unknown");
  expect([lines, problems.list().length]).toEqual([["unknown"], 1]);
});

test("an incident is counted, and ends after a quiet hour", () => {
  const { problems, lines, pass, timers } = setUp();
  for (let i = 0; i < 150; i++) problems.raise(deleted, "sales", "gone");
  pass(1);
  expect([problems.list(), problems.size, timers.size]).toEqual([[], 0, 0]);
  problems.raise(deleted, "sales", "gone");
  expect(lines).toEqual(["gone", "gone (10 times so far)", "gone (100 times so far)", "gone"]);
});

test("a flood of one kind fills neither the log nor the memory, and hides no other kind", () => {
  const { problems, lines } = setUp();
  for (let i = 1; i <= 5_000; i++) problems.raise(forged, `peer ${i}`, `${i}`);
  problems.raise(full, "", "no room");
  const counted = [10, 100, 1_000].map((n) => `${n} (${n.toLocaleString("en")} warnings like this within an hour)`);
  expect(lines).toEqual(["1", "2", "3", ...counted, "no room"]);
  expect([problems.size, problems.list()[0].kind]).toEqual([1_001, "full"]);
});

test("a condition that got no line is logged in the next hour", () => {
  const { problems, lines, pass } = setUp();
  for (let i = 1; i <= 101; i++) problems.raise(full, `${i}`, `${i}`);
  expect(lines).toHaveLength(100);
  pass(1);
  expect(lines.slice(100)).toEqual(["101"]);
});

test("a note is logged but not listed", () => {
  const { problems, lines } = setUp();
  problems.raise(refused, "till", "wrong password");
  expect([lines, problems.list()]).toEqual([["wrong password"], []]);
});

test("a problem holds no token, no control character and no long string", () => {
  const { problems } = setUp();
  const text = `a\n\x1b[2Jb mesh_${"x".repeat(43)} ${"y".repeat(10_000)}`;
  problems.raise(full, text, text);
  const [{ subject, message }] = problems.list();
  for (const shown of [subject, message]) expect(shown).toMatch(/^a \[2Jb mesh_… y{400,2000}…$/);
  problems.clear(full, text);
  expect(problems.size).toBe(0);
});

test("an error keeps its code and its own hint", () => {
  const { problems } = setUp();
  problems.raise(full, "", new MeshError("MESH_E_ARCHIVE", "403", { summary: "no upload", hint: "check the key" }));
  expect(problems.list()).toMatchObject([{ code: "MESH_E_ARCHIVE", message: "no upload: 403; check the key" }]);
});

test("no timer outlives close", () => {
  const { problems, timers } = setUp();
  problems.raise(full, "a", "no room");
  problems.close();
  problems.raise(full, "b", "no room");
  expect(timers.size).toBe(0);
});
