import { MeshError } from "@meshwork/base";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { verifyEnvelope } from "../wire/envelope.js";
import { compareVersions } from "../wire/version-order.js";
import { compareOwn, OwnRecord } from "./own-record.js";
import { testId, testRecord, testSigned } from "./testing/records.js";
import { testSigner, testVerify } from "./testing/signatures.js";

const SELF = testId(1);
const NONCE = "00".repeat(8);
const MINUTE_MS = 60_000;

interface Process {
  readonly startedAtMs?: number;
  readonly bootNonce?: string;
  readonly generation?: number;
  readonly relayUrl?: () => string;
  readonly neighbors?: readonly string[];
}

/** Simulates one run of the node `SELF`. `kept` stands for the content of the node's identity file. */
function start({ startedAtMs = 1_000, bootNonce = NONCE, generation = 1, relayUrl, neighbors = [] }: Process = {}) {
  const kept = { generation };
  const unpublished: unknown[] = [];
  const own = new OwnRecord({
    id: SELF,
    mesh: "mesh1",
    bootNonce,
    generation,
    sign: testSigner(SELF),
    random: () => 0.5,
    nextGeneration: (atLeast) => {
      kept.generation = Math.max(kept.generation + 1, atLeast);
      return kept.generation;
    },
    describe: () => ({
      ...testRecord({ startedAtMs, neighbors }),
      ...(relayUrl === undefined ? {} : { relayUrl: relayUrl() }),
    }),
    unpublishable: (error) => unpublished.push(error),
  });
  return { own, kept, unpublished };
}

const another = (overrides: Parameters<typeof testRecord>[0] = {}) =>
  testRecord({ id: SELF, bootNonce: "ff".repeat(8), ...overrides });

test("A node publishes nothing before its boot and after its leave", () => {
  const { own } = start();
  expect([own.publish("alive", 0), own.nextAtMs, own.sequence]).toEqual([undefined, Number.POSITIVE_INFINITY, 0]);
  const signed = own.boot(0)!;
  expect(verifyEnvelope(signed, testVerify)).toBe(true);
  expect(signed.record).toMatchObject({ id: SELF, mesh: "mesh1", generation: 1, sequence: 1, status: "alive" });
  expect(own.leave(1)?.record).toMatchObject({ sequence: 2, status: "leaving", neighbors: [] });
  for (const late of [own.publish("alive", 2), own.boot(2), own.leave(2)]) expect(late).toBeUndefined();
  expect([own.isPublishing, own.nextAtMs]).toEqual([false, Number.POSITIVE_INFINITY]);
});

test("A new record declares the neighbours if most of them have changed since the last one", () => {
  const ids = ["a", "b", "c", "d", "e"].map((digit) => digit.repeat(64));
  const isDeclaredAnew = (now: readonly string[]) => {
    const { own } = start({ neighbors: ids.slice(0, 3) });
    own.boot(0);
    own.publication.live(10_000);
    own.publish("alive", 0);
    own.neighborsChanged(new Set(now), 0);
    return own.nextAtMs < 2 * MINUTE_MS;
  };
  expect(isDeclaredAnew(ids.slice(1, 4))).toBe(false);
  expect(isDeclaredAnew(ids.slice(2))).toBe(true);
  expect(isDeclaredAnew([])).toBe(false);
});

test("A version is never used twice, whatever happens", () => {
  const version = fc.record({ generation: fc.nat(14), sequence: fc.oneof(fc.nat(50), fc.nat(5_000)) });
  const step = fc.oneof(
    { weight: 4, arbitrary: fc.constant("publish" as const) },
    version.map((exceed) => ({ exceed })),
    fc.nat(12).map((conflict) => ({ conflict })),
  );
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.boolean(), step), { minLength: 10, maxLength: 80 }), (script) => {
      let isTooLong = false;
      const { own, kept } = start({ relayUrl: () => "r".repeat(isTooLong ? 9_999 : 0) });
      let last = own.boot(0)!.record;
      for (const [isLong, what] of script) {
        isTooLong = isLong;
        if (what !== "publish" && "exceed" in what) own.exceed(what.exceed, 0);
        else if (what !== "publish") own.conflict(what.conflict, another(), 0);
        const signed = own.publish("alive", 0);
        if (signed === undefined) continue;
        expect(compareVersions(signed.record, last)).toBeGreaterThan(0);
        last = signed.record;
      }
      // The current generation must be stored, so that a restart gets a higher generation than this process has used.
      expect(kept.generation).toBe(own.generation);
    }),
  );
});

test.each([
  ["its next sequence is above the named one", { generation: 3, sequence: 41 }, { generation: 3, sequence: 42 }],
  ["an older version changes nothing", { generation: 2, sequence: 99 }, { generation: 3, sequence: 2 }],
  [
    "a later start, which it has forgotten, is exceeded",
    { generation: 7, sequence: 2 },
    { generation: 8, sequence: 1 },
  ],
  [
    "more records than it can have published are exceeded",
    { generation: 3, sequence: 1e9 },
    { generation: 4, sequence: 1 },
  ],
])("A node that is held for dead publishes at once: %s", (_, named, next) => {
  const { own } = start({ generation: 3 });
  own.boot(0);
  own.exceed(named, MINUTE_MS / 4);
  expect(own.nextAtMs).toBe(MINUTE_MS / 4);
  expect(own.publish("alive", MINUTE_MS / 4)?.record).toMatchObject(next);
});

test("A record that is too large is reported, and the next one gets another version", () => {
  let length = 0;
  const { own, unpublished } = start({ relayUrl: () => "r".repeat(length) });
  own.boot(0);
  length = 9_999;
  expect(own.publish("alive", 1)).toBeUndefined();
  expect(unpublished).toEqual([expect.any(MeshError)]);
  length = 0;
  expect(own.publish("alive", 2)?.record.sequence).toBe(3);
});

describe("Two processes with one identity", () => {
  test("The node takes the next generation", () => {
    const { own, kept } = start({ generation: 3 });
    own.boot(0);
    expect(own.conflict(8, another({ generation: 7 }), 0)).toBe(false);
    expect(own.publish("alive", 0)?.record).toMatchObject({ generation: 8, sequence: 1 });
    expect(kept.generation).toBe(8);
  });

  test("Exactly one of them stops after repeated conflicts: the one that started later", () => {
    const process = fc.record({
      startedAtMs: fc.nat(3),
      bootNonce: fc.nat(7).map((digit) => `0${digit}`.repeat(8)),
    });
    fc.assert(
      fc.property(process, process, fc.array(fc.nat(25_000), { minLength: 2, maxLength: 2 }), (first, second, gaps) => {
        fc.pre(first.bootNonce !== second.bootNonce);
        const processes = [start(first), start(second)];
        const stops = [0, 0];
        let nowMs = 0;
        for (const [round, gapMs] of [0, ...gaps].entries()) {
          nowMs += gapMs;
          for (const [index, { own }] of processes.entries()) {
            const other = another({ ...(index === 0 ? second : first), generation: 1 + round });
            if (own.conflict(2 + round, other, nowMs)) stops[index]!++;
          }
        }
        const orderMs = first.startedAtMs - second.startedAtMs;
        const isFirstLater = orderMs === 0 ? first.bootNonce > second.bootNonce : orderMs > 0;
        expect(stops).toEqual(isFirstLater ? [1, 0] : [0, 1]);
      }),
    );
  });

  test("After an old backup returned, the last record of the former process stops nobody, however many neighbours tell it", () => {
    const { own } = start({ startedAtMs: 9_999 });
    own.boot(0);
    for (let times = 0; times < 9; times++)
      expect(own.conflict(8, another({ generation: 7, startedAtMs: 1 }), times)).toBe(false);
    expect(own.publish("alive", 9)?.record).toMatchObject({ generation: 8, sequence: 1 });
  });

  test("Rare conflicts and echoes of the own records stop nobody", () => {
    const { own } = start({ startedAtMs: 9_999 });
    for (let round = 0; round < 9; round++) {
      expect(own.conflict(2 + round, another({ startedAtMs: 1 }), round * MINUTE_MS)).toBe(false);
    }
    for (let round = 20; round < 29; round++) {
      const echo = another({ startedAtMs: 1, bootNonce: NONCE });
      expect(own.conflict(round, echo, 20 * MINUTE_MS)).toBe(false);
    }
  });

  const own = testSigned({ id: SELF, generation: 3, sequence: 5, bootNonce: NONCE });
  const claim = (overrides: Parameters<typeof testSigned>[0]) =>
    testSigned({ id: SELF, generation: 3, sequence: 5, bootNonce: NONCE, ...overrides });
  test.each([
    ["its last record", {}, "duplicate"],
    ["one of its earlier records", { sequence: 4 }, "older"],
    ["a record of an earlier start", { generation: 2, sequence: 9, bootNonce: "ff".repeat(8) }, "older"],
    ["a record that it has not published", { version: "9.9.9" }, "self-conflict"],
    ["another process in its generation", { sequence: 1, bootNonce: "ff".repeat(8) }, "self-conflict"],
    ["another process in a later generation", { generation: 9, bootNonce: "ff".repeat(8) }, "self-conflict"],
  ])("The node recognises %s", (_, overrides, kind) => {
    const outcome = compareOwn(claim(overrides), own);
    expect(outcome.kind).toBe(kind);
    if (outcome.kind === "self-conflict") {
      expect(outcome.generation).toBeGreaterThan(Math.max(own.record.generation, claim(overrides).record.generation));
    }
  });
});
