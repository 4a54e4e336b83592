/**
 * Tests how HyParView repairs one-sided relations, in which only one of two nodes lists the other as a neighbour. Also
 * tests how it protects certain neighbours from being evicted from the active view. The simulator's `gossip.test.ts`
 * tests whole swarms.
 */
import fc from "fast-check";
import { expect, test } from "vitest";
import { idOf as peer } from "../testing/ids.js";
import { Random } from "../testing/random.js";
import { type GossipConfig, gossipConfig } from "./config.js";
import type { GossipOutput } from "./events.js";
import { HyParView, type SwarmInput } from "./hyparview.js";

const MINUTE_MS = 60_000;

test("repair sends one request to a neighbour, two to a peer that may hold the link alone, and a Disconnect if all places are taken", () => {
  const words = (outputs: readonly GossipOutput[]) =>
    outputs.map((output) => {
      if (output.kind !== "send") return output.kind;
      const { message } = output;
      return message.kind === "neighbor" ? `neighbor ${message.priority}` : message.kind;
    });
  const { feed, contact } = machine();
  feed({ kind: "own-data", data: undefined }, 0);
  expect(words(feed({ kind: "repair", peer: peer(9) }, 0))).toEqual(["neighbor high", "neighbor high"]);
  for (let number = 1; number <= 4; number++) contact(peer(number), 0);
  // Each `repair` sends peer 1 a Neighbor request, even if the previous request is still unanswered.
  expect(words(feed({ kind: "repair", peer: peer(1) }, 0))).toEqual(["neighbor low"]);
  expect(words(feed({ kind: "repair", peer: peer(1) }, 0))).toEqual(["neighbor low"]);
  expect(words(feed({ kind: "repair", peer: peer(9) }, 0))).toEqual(["neighbor low", "neighbor low"]);
  contact(peer(5), 0);
  const goodbye = ["shuffle-reply", "disconnect", "disconnect-peer"];
  expect(words(feed({ kind: "repair", peer: peer(9) }, 0))).toEqual(goodbye);
  expect(words(feed({ kind: "repair", peer: peer(0xffff) }, 0))).toEqual([]);
});

function machine(config: Partial<GossipConfig> = {}, seed = 1) {
  const random = new Random(seed).next;
  const swarm = new HyParView({
    self: peer(0xffff),
    config: gossipConfig(config),
    random,
    ownData: undefined,
    connectMs: () => 0,
    roleOf: () => "member",
  });
  const feed = (input: SwarmInput, nowMs: number) => {
    const out: GossipOutput[] = [];
    swarm.handle(input, nowMs, out);
    return out;
  };
  const contact = (id: string, nowMs: number) => {
    feed({ kind: "join", peer: id, protectMs: MINUTE_MS }, nowMs);
    feed({ kind: "message", from: id, message: { kind: "neighbor", priority: "high", data: undefined } }, nowMs);
  };
  /** Lets a new peer join and returns the neighbours that were evicted for it. */
  const evict = (id: string, nowMs: number) =>
    feed({ kind: "message", from: id, message: { kind: "join", data: undefined } }, nowMs).flatMap((output) => {
      return output.kind === "neighbor-down" ? [output.peer] : [];
    });
  return { swarm, feed, contact, evict };
}

test("other peers cannot evict a healing contact within one minute", () => {
  fc.assert(
    fc.property(fc.array(fc.nat(2_000), { minLength: 30, maxLength: 200 }), fc.nat(), (gapsMs, seed) => {
      const { swarm, contact, evict } = machine({}, seed);
      const contacts = new Map<string, number>();
      let nowMs = 0;
      for (const [number, gapMs] of gapsMs.entries()) {
        nowMs += gapMs;
        // The test protects at most two peers at a time, so that an active view of five always has an unprotected peer
        // to evict.
        const lately = [...contacts.values()].filter((atMs) => nowMs - atMs < MINUTE_MS);
        if (number % 11 === 0 && lately.length < 2) {
          contact(peer(0x1_000 + number), nowMs);
          if (swarm.active.has(peer(0x1_000 + number))) contacts.set(peer(0x1_000 + number), nowMs);
        }
        for (const gone of evict(peer(number + 1), nowMs)) {
          const sinceMs = contacts.get(gone);
          if (sinceMs !== undefined) expect(nowMs - sinceMs).toBeGreaterThanOrEqual(MINUTE_MS);
          contacts.delete(gone);
        }
      }
      // The peers in `contacts` are protected from eviction only for a minute, so they can be evicted now.
      for (let number = 0; number < 400; number++) evict(peer(0x8_000 + number), nowMs + MINUTE_MS);
      expect([...swarm.active].filter((id) => contacts.has(id))).toEqual([]);
      expect(swarm.sizes().protectedContacts).toBe(0);
    }),
  );
});

test("if all neighbours are protected, one of them is evicted", () => {
  const { swarm, contact, evict } = machine();
  for (let number = 1; number <= 5; number++) contact(peer(number), 0);
  expect([1, 2, 3, 4, 5].map(peer)).toEqual([...swarm.active]);
  const [gone, ...more] = evict(peer(6), 1_000);
  expect([1, 2, 3, 4, 5].map(peer)).toContain(gone);
  expect(more).toEqual([]);
  // Peer 6 is now the only neighbour that is not protected from eviction.
  expect(evict(peer(7), 1_000)).toEqual([peer(6)]);
});

test("at most eight contacts are protected, and expired protections make room for new ones", () => {
  const { swarm, contact, evict } = machine({ activeViewCapacity: 12 });
  for (let number = 1; number <= 12; number++) contact(peer(number), 0);
  expect(swarm.sizes().protectedContacts).toBe(8);
  const gone = new Set<string>();
  for (let number = 100; number < 400; number++) for (const id of evict(peer(number), 1_000)) gone.add(id);
  expect([1, 2, 3, 4, 5, 6, 7, 8].map(peer).filter((id) => gone.has(id))).toEqual([]);
  expect([9, 10, 11, 12].map(peer).every((id) => gone.has(id))).toBe(true);
  // `contact` adds a neighbour that is protected from eviction for a minute. By now, the earlier protections have
  // expired. This call must remove them itself, without relying on an eviction to do so.
  contact(peer(0x99), MINUTE_MS);
  expect(swarm.sizes().protectedContacts).toBe(1);
  for (let number = 400; number < 900; number++) {
    expect(evict(peer(number), MINUTE_MS + 1_000)).not.toContain(peer(0x99));
  }
});

test("protection does not keep a contact that is dropped, leaves or is lost", () => {
  const ends: SwarmInput[] = [
    { kind: "drop", peer: peer(1) },
    { kind: "peer-lost", peer: peer(1) },
    { kind: "message", from: peer(1), message: { kind: "disconnect", alive: false } },
  ];
  for (const input of ends) {
    const { swarm, feed, contact } = machine();
    contact(peer(1), 0);
    feed(input, 1_000);
    expect(swarm.active.has(peer(1))).toBe(false);
  }
});
