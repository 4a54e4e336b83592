import { describe, expect, test } from "vitest";
import type { IndirectReply } from "../wire/probe.js";
import { Examination } from "./examination.js";
import { testId } from "./testing/records.js";

const [PEER, HELPER] = [1, 2].map(testId) as [string, string];
const HELD = { generation: 2, sequence: 5 };
const SIGNATURE = new Uint8Array(64);
const MANY_TICKS = 200;
const unreached = (version = HELD) => ({ outcome: "unreached", ...version, signature: SIGNATURE }) as const;

interface Course {
  /**
   * The answers of another member that was asked to probe the suspect. The keys are tick numbers, and each answer
   * arrives just before its tick.
   */
  readonly answers?: Readonly<Record<number, IndirectReply>>;
  readonly isProven?: boolean;
}

/**
 * Runs an `Examination`, which decides whether a suspected member is dead, until it has a verdict. The examining node
 * never hears from the suspected member directly.
 */
function examine({ answers = {}, isProven = false }: Course) {
  const examination = new Examination(PEER, 0);
  const rounds: number[] = [];
  for (let tick = 0; tick < MANY_TICKS; tick++) {
    const answer = answers[tick];
    if (answer !== undefined) examination.answered(HELPER, answer, HELD);
    if (examination.tick().asks) rounds.push(tick);
    const verdict = examination.verdict(false, isProven);
    if (verdict !== undefined) return { verdict, tick, rounds };
  }
  return { verdict: undefined, tick: MANY_TICKS, rounds };
}

test("A suspect that gives a sign of life is alive, whatever others say", () => {
  const examination = new Examination(PEER, 0);
  examination.answered(HELPER, unreached(), HELD);
  for (let tick = 0; tick < MANY_TICKS; tick++) examination.tick();
  expect(examination.verdict(true, true)).toBe("alive");
});

test.each<[string, Course, string | undefined]>([
  ["without a witness stays undecided", {}, undefined],
  ["with a witness is dead", { answers: { 4: unreached() } }, "dead"],
  ["that needs no witness is dead", { isProven: true }, "dead"],
  ["with a witness to a newer version is dead", { answers: { 4: unreached({ generation: 2, sequence: 6 }) } }, "dead"],
  [
    "with a witness to an older version stays undecided",
    { answers: { 4: unreached({ ...HELD, sequence: 4 }) } },
    undefined,
  ],
  [
    "with a witness to another start stays undecided",
    { answers: { 4: unreached({ ...HELD, generation: 3 }) } },
    undefined,
  ],
  ["whose helper declined stays undecided", { answers: { 4: { outcome: "declined" } } }, undefined],
  [
    "that another member has just reached has a broken link",
    { answers: { 9: { outcome: "reached", heardAgoMs: 0 } } },
    "link-broken",
  ],
])("A silent suspect %s", (_, course, verdict) => {
  expect(examine(course).verdict).toBe(verdict);
});

test("A sign of life elsewhere voids the testimony from before, and the silence begins anew", () => {
  const early = examine({ answers: { 3: unreached() } });
  const reached = { outcome: "reached", heardAgoMs: 0 } as const;
  expect(examine({ answers: { 1: unreached(), 2: reached } }).verdict).toBeUndefined();
  const later = examine({ answers: { 1: unreached(), 2: reached, 8: unreached() } });
  expect(later.verdict).toBe("dead");
  expect(later.tick).toBeGreaterThan(early.tick);
});

test("If another member reached the suspect, others are asked once more before the verdict", () => {
  const reached = { outcome: "reached", heardAgoMs: 0 } as const;
  const { verdict, tick, rounds } = examine({ answers: { 4: reached, 8: unreached() } });
  expect(verdict).toBe("dead");
  expect(rounds).toHaveLength(examine({ answers: { 4: unreached() } }).rounds.length + 1);
  expect(rounds.at(-1)).toBeLessThan(tick);
});

test("A sign of life elsewhere from before the examination changes nothing", () => {
  const longAgo = { outcome: "reached", heardAgoMs: 60_000 } as const;
  expect(examine({ answers: { 3: unreached(), 4: longAgo } })).toEqual(examine({ answers: { 3: unreached() } }));
});

describe("The course of an examination", () => {
  test("A suspect is pinged before others are asked", () => {
    expect(new Examination(PEER, 0).tick()).toEqual({ pings: true, asks: false });
  });

  test("Rounds get rarer while no witness is found, but never end", () => {
    const { rounds } = examine({});
    const gaps = rounds.slice(1).map((tick, index) => tick - rounds[index]!);
    expect(gaps.at(-1)).toBeGreaterThan(3 * gaps[0]!);
    expect(gaps.at(-1)).toBeLessThan(MANY_TICKS / 4);
  });
});
