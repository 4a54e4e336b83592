import { expect, test } from "vitest";
import type { EventsHost, Members } from "../host.js";
import { isMemberGone, newMemberName } from "./election.js";

const membersWith = (generation: number) =>
  ({
    byId: (id: string) => (id === "worker" ? { record: { generation } } : undefined),
    hasDeparted: (id: string) => id === "dead",
  }) as unknown as Members;

/** Returns the name that a member gets on a node of this generation. */
const memberName = (generation: number) =>
  newMemberName({
    self: { id: "worker" },
    members: membersWith(generation),
    random: { bytes: (length: number) => new Uint8Array(length) },
  } as unknown as EventsHost);

test("a member is gone when its node has restarted, or is known to be dead", () => {
  const isGone = (node: string, generation: number) =>
    isMemberGone(membersWith(3), { node, member: memberName(generation) });
  expect([isGone("worker", 2), isGone("worker", 3), isGone("worker", 4)]).toEqual([true, false, false]);
  // An unknown node may only be cut off.
  expect([isGone("dead", 1), isGone("unknown", 1)]).toEqual([true, false]);
});
