import { idOf } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { PendingHellos } from "../connections/peer-setup.js";
import type { LinkConnection } from "../link/link.js";

function pendingHellos(maxConnections: number, known: readonly number[] = []) {
  const refused: number[] = [];
  const pending = new PendingHellos({
    maxConnections,
    isKnown: (peerId) => known.some((number) => idOf(number) === peerId),
    refuse: ({ key }) => refused.push(key),
  });
  let key = 0;
  const link = (peer: number) => ({ key: ++key, remoteId: idOf(peer) }) as LinkConnection;
  return { pending, refused, link };
}

test("one peer may have two, and a place is free again after its hello", () => {
  const { pending, refused, link } = pendingHellos(8);
  const first = link(1);
  expect([first, link(1), link(1)].map((each) => pending.add(each))).toEqual([true, true, false]);
  expect([refused, pending.size]).toEqual([[3], 2]);
  pending.delete(first);
  // Deleting the same connection again must not free a second slot.
  pending.delete(first);
  expect([pending.add(link(1)), pending.add(link(1)), pending.size]).toEqual([true, false, 2]);
});

test("when all places are taken, the stranger that has been silent longest gives way, and no known peer", () => {
  const { pending, refused, link } = pendingHellos(3, [1, 2]);
  for (const peer of [1, 3, 4, 5, 2]) expect(pending.add(link(peer))).toBe(true);
  expect([refused, pending.size]).toEqual([[2, 3], 3]);
  expect(pending.add(link(1))).toBe(true);
  expect(refused).toEqual([2, 3, 4]);
  // All slots now belong to peers that this node knows. Such peers are never evicted, so the new connection is refused.
  expect(pending.add(link(6))).toBe(false);
  expect([refused, pending.size]).toEqual([[2, 3, 4, 7], 3]);
});

test("a thousand strangers keep no member out", () => {
  const { pending, refused, link } = pendingHellos(256, [7_000]);
  for (let peer = 0; peer < 1_000; peer++) pending.add(link(peer));
  expect(pending.add(link(7_000))).toBe(true);
  for (let peer = 1_000; peer < 2_000; peer++) pending.add(link(peer));
  expect([refused.includes(1_001), refused.length, pending.size]).toEqual([false, 1_745, 256]);
});
