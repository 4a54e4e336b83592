import { Shares } from "@meshwork/base";
import { VirtualClock } from "@meshwork/log/testing";
import { encodeEvent } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { Repeats, requestHeaderOf } from "./repeats.js";
import type { Progress } from "./request-progress.js";

const name = { client: "till", name: "order 1" };
const body = Buffer.from("tea");

test("the names of events that come back after a restored backup are known again", async () => {
  let [onRestored, events] = [() => {}, [] as Uint8Array[]];
  const shares = new Shares();
  const repeats = new Repeats({ shares, clock: { nowMs: () => 0, wallMs: () => 0 }, report: expect.fail });
  const topic = {
    key: "m/sales",
    keptOwnEvents: async () => ({ areLacking: false }),
    mayRegainOwnEvents: async () => false,
    onOwnEventsRestored: (listener: () => void) => {
      onRestored = listener;
      return () => {};
    },
    deletedRequests: async () => [],
    lastAbsentOwnEvent: async () => 0,
    async *ownEvents() {
      for (const [n, event] of events.entries()) yield { name: { incarnation: "a", n: n + 1 }, event };
    },
  };
  const linesOf = () => repeats.inTurn(topic, name, shares.own, async ({ lines }: Progress) => lines);
  expect(await linesOf()).toBe(0);
  events = [encodeEvent({ headers: { "idempotency-key": requestHeaderOf(name) }, body })];
  onRestored();
  expect(await linesOf()).toBe(1);
});

test("all waiting requests know the names of events that come back during the search", async () => {
  let [onRestored, events] = [() => {}, [] as Uint8Array[]];
  const shares = new Shares();
  const repeats = new Repeats({ shares, clock: { nowMs: () => 0, wallMs: () => 0 }, report: expect.fail });
  const topic = {
    key: "m/sales",
    onOwnEventsRestored: (listener: () => void) => {
      onRestored = listener;
      return () => {};
    },
    deletedRequests: async () => [],
    lastAbsentOwnEvent: async () => 0,
    async *ownEvents() {
      for (const event of events) yield { name: { incarnation: "a", n: 1 }, event };
    },
    keptOwnEvents: async () => ({ areLacking: false }),
    mayRegainOwnEvents: async () => {
      events = [encodeEvent({ headers: { "idempotency-key": requestHeaderOf(name) }, body })];
      onRestored();
      return false;
    },
  };
  const linesOf = () => repeats.inTurn(topic, name, shares.own, async ({ lines }: Progress) => lines);
  expect(await Promise.all([linesOf(), linesOf()])).toEqual([1, 1]);
});

test("a node is unsure of idempotency keys until its absent event is a week old", async () => {
  const [shares, warnings, dayMs] = [new Shares(), [] as string[], 86_400_000];
  let nowMs = 7 * dayMs;
  const repeats = new Repeats({
    shares,
    clock: { nowMs: () => nowMs, wallMs: () => nowMs },
    report: ({ kind }) => warnings.push(kind),
  });
  const topic = {
    key: "m/sales",
    keptOwnEvents: async () => ({ areLacking: false }),
    mayRegainOwnEvents: async () => false,
    onOwnEventsRestored: () => () => {},
    deletedRequests: async () => [],
    lastAbsentOwnEvent: async () => 1,
    async *ownEvents() {
      yield { name: { incarnation: "a", n: 2 }, timeMs: dayMs, event: encodeEvent({ body }) };
    },
  };
  const isUnsureOf = (key: string) =>
    repeats.inTurn(topic, { ...name, name: key }, shares.own, async (it: Progress) => it.mayBeDuplicate);
  expect(await isUnsureOf("early")).toBe(true);
  nowMs += dayMs;
  expect([await isUnsureOf("early"), await isUnsureOf("late"), warnings.length]).toEqual([true, false, 1]);
});

test("one client's names do not push out those of another, in the same topic or by using many topics", async () => {
  const shares = new Shares();
  const repeats = new Repeats({ shares, clock: { nowMs: () => 0, wallMs: () => 0 }, report: expect.fail });
  const topic = (key: string) => ({
    key,
    keptOwnEvents: async () => ({ areLacking: false }),
    mayRegainOwnEvents: async () => false,
    onOwnEventsRestored: () => () => {},
    deletedRequests: async () => [],
    lastAbsentOwnEvent: async () => 0,
    async *ownEvents() {},
  });
  const progressOf = (key: string, request = name) => repeats.inTurn(topic(key), request, shares.own, async (it) => it);
  const first = await progressOf("m/sales");
  for (let n = 0; n < 10_100; n++) await progressOf("m/sales", { client: "greedy", name: `${n}` });
  for (let n = 0; n < 1_100; n++) await progressOf(`m/other${n}`, { client: "greedy", name: "x" });
  expect(await progressOf("m/sales")).toBe(first);
  expect(repeats.size).toBe(1_001);
  repeats.close();
  await new VirtualClock().run(0);
  expect(shares.sizes()["pool.stored"]).toBe(0);
});
