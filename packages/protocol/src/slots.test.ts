import { expect, test } from "vitest";
import { Slots } from "./slots.js";

test("a linked mesh of many nodes has a quarter of the slots, linked meshes together have half, and members have the rest", () => {
  const slots = new Slots({ perPeer: 10, total: 100 });
  /** How many of a hundred peers get a slot. */
  const enter = (linkedMesh?: string) => {
    const peers = Array.from({ length: 100 }, (_, at) => ({ peerId: `${linkedMesh} ${at}`, linkedMesh }));
    return peers.map((peer) => slots.take(peer)).filter((leave) => leave !== undefined);
  };
  const acme = enter("acme");
  expect(acme).toHaveLength(25);
  expect([enter("lima").length, enter("rome").length, enter().length]).toEqual([25, 0, 50]);
  // A second call of `leave` does not free another slot.
  for (const leave of [...acme, ...acme]) leave();
  expect([slots.taken, enter("rome").length]).toEqual([75, 25]);
});

test("one peer leaves slots to others", () => {
  const slots = new Slots({ perPeer: 10, total: 100 });
  expect([slots.take({ peerId: "a" }, 10) === undefined, slots.hasRoom({ peerId: "a" })]).toEqual([false, false]);
  expect([slots.hasRoom({ peerId: "b" }, 10), slots.hasRoom({ peerId: "b" }, 11)]).toEqual([true, false]);
});
