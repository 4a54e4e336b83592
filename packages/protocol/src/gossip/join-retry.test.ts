import { describe, expect, test } from "vitest";
import { idOf as peer } from "../testing/ids.js";
import { gossipConfig } from "./config.js";
import type { GossipInput, GossipOutput } from "./events.js";
import { Contacts, JoinRetry } from "./join-retry.js";
import { TopicState } from "./topic-state.js";

test("if all passive peers are dead, a retry asks known contacts that the passive view had no room for", () => {
  const [neighbor, ...named] = [1, 2, 3, 4].map(peer) as [string, ...string[]];
  const state = new TopicState({
    self: peer(0xffff),
    config: gossipConfig({ passiveViewCapacity: 1 }),
    random: () => 0.5,
    ownData: undefined,
    connectMs: () => 0,
    roleOf: () => "member",
    hash: () => new Uint8Array(32),
    rttMs: () => undefined,
  });
  const handle = (input: GossipInput) => {
    const out: GossipOutput[] = [];
    state.handle(input, 0, out);
    return out;
  };
  handle({ kind: "message", from: neighbor, message: { kind: "neighbor", priority: "high", data: undefined } });
  const nodes = named.map((id) => ({ id, data: undefined }));
  handle({ kind: "message", from: neighbor, message: { kind: "shuffle-reply", nodes } });
  const lost = [neighbor, ...named].flatMap((id) => handle({ kind: "peer-lost", peer: id }));
  expect([state.swarm.active.size, state.swarm.passive.size]).toEqual([0, 0]);
  const retry = lost.find((output) => output.kind === "schedule" && output.timer.kind === "join-retry");
  if (retry?.kind !== "schedule") throw new Error("no retry");
  const sent = handle({ kind: "timer", timer: retry.timer }).flatMap((output) =>
    output.kind === "send" ? [output] : [],
  );
  expect(sent.map(({ message }) => message.kind)).toEqual(["join", "join", "join", "neighbor"]);
  expect([neighbor, ...named]).toContain(sent.at(-1)?.to);
});

describe("join retry", () => {
  const machine = (random: () => number) => {
    const retry = new JoinRetry(gossipConfig(), random);
    /**
     * Calls `retry.evaluate`, and returns the delay and the id (`token`) of the timer that this call sets. Returns
     * undefined if it sets no timer.
     */
    const evaluate = (neighbors: number) => {
      const out: GossipOutput[] = [];
      retry.evaluate(neighbors, out);
      const first = out[0];
      if (first?.kind !== "schedule" || first.timer.kind !== "join-retry") return undefined;
      return { afterMs: first.afterMs, token: first.timer.token };
    };
    return { retry, evaluate };
  };

  test("retries 1, 3 and 7 s after the first Join, then every 30 s", () => {
    const { retry, evaluate } = machine(() => 0.5);
    retry.contacts.addSeed(peer(1));
    const delaysMs: number[] = [];
    for (let attempt = 0; attempt < 6; attempt++) {
      const timer = evaluate(0)!;
      expect(evaluate(0)).toBeUndefined(); // the timer is already armed
      delaysMs.push(timer.afterMs);
      expect(retry.fire(timer.token)).toEqual([peer(1)]);
    }
    expect(delaysMs).toEqual([1_000, 2_000, 4_000, 30_000, 30_000, 30_000]);
  });

  test("jitter is ± 20 %", () => {
    for (const [random, delayMs] of [
      [0, 800],
      [0.999_999, 1_200],
    ] as const) {
      const { retry, evaluate } = machine(() => random);
      retry.contacts.addSeed(peer(1));
      expect(evaluate(0)?.afterMs).toBeCloseTo(delayMs, 0);
    }
  });

  test("needs contacts, and a neighbour disarms the timer and resets the back-off", () => {
    const { retry, evaluate } = machine(() => 0.5);
    expect(evaluate(0)).toBeUndefined();
    retry.contacts.addKnown(peer(1));
    expect(evaluate(1)).toBeUndefined();
    for (let attempt = 0; attempt < 4; attempt++) retry.fire(evaluate(0)!.token);
    const late = evaluate(0)!;
    expect(late.afterMs).toBe(30_000);
    evaluate(1);
    expect(retry.fire(late.token)).toEqual([]);
    const next = evaluate(0)!;
    expect(next.afterMs).toBe(1_000);
    expect(retry.fire(late.token)).toEqual([]); // the timer dates from an earlier period without neighbours
    expect(retry.fire(next.token)).toEqual([peer(1)]);
  });
});

describe("contacts", () => {
  test("rotates through all contacts, with one seed first", () => {
    const contacts = new Contacts(64);
    contacts.addSeed(peer(1));
    for (const known of [11, 12, 13, 14, 15]) contacts.addKnown(peer(known));
    const asked = [contacts.next(3), contacts.next(3), contacts.next(3)];
    expect(asked.map((each) => each[0])).toEqual([peer(1), peer(1), peer(1)]);
    expect(new Set(asked.flat()).size).toBe(6);
  });

  test("works with only seeds or only known peers", () => {
    const seeds = new Contacts(64);
    for (const seed of [1, 2, 3, 4]) seeds.addSeed(peer(seed));
    expect(new Set([...seeds.next(3), ...seeds.next(3)]).size).toBe(4);
    const known = new Contacts(64);
    known.addKnown(peer(9));
    expect(known.next(3)).toEqual([peer(9)]);
    expect(new Contacts(64).next(3)).toEqual([]);
  });

  test("at the bound, drops the oldest known peer before the oldest seed", () => {
    const contacts = new Contacts(3);
    contacts.addSeed(peer(1));
    for (const known of [11, 12, 13]) contacts.addKnown(peer(known));
    expect([contacts.size, contacts.next(3)]).toEqual([3, [peer(1), peer(12), peer(13)]]);
    for (const seed of [2, 3, 4]) contacts.addSeed(peer(seed));
    contacts.addKnown(peer(14));
    expect([contacts.size, contacts.next(3).sort()]).toEqual([3, [peer(2), peer(3), peer(4)]]);
    contacts.forgetKnown(peer(2)); // `forgetKnown` keeps seeds
    expect(contacts.size).toBe(3);
  });
});

test("an observer as the only neighbour does not keep a member from joining again", () => {
  const [self, observer, member] = [1, 2, 3].map(peer) as [string, string, string];
  const state = new TopicState({
    self,
    config: gossipConfig(),
    random: () => 0.5,
    hash: () => new Uint8Array(32),
    ownData: undefined,
    rttMs: () => 5,
    connectMs: () => 0,
    roleOf: (id) => (id === observer ? "observer" : "member"),
  });
  const hand = (input: GossipInput) => {
    const out: GossipOutput[] = [];
    state.handle(input, 0, out);
    return out;
  };
  hand({ kind: "join", peers: [member] });
  for (const from of [observer, member])
    hand({ kind: "message", from, message: { kind: "neighbor", priority: "high", data: undefined } });
  const out = hand({ kind: "peer-lost", peer: member });
  expect(out.some((output) => output.kind === "schedule" && output.timer.kind === "join-retry")).toBe(true);
});
