import type { MeshNode } from "@meshwork/node";
import type { DirectoryEntry, NodeRecord } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { linkSeeds } from "./link-seeds.js";

const member = (id: string, record: Partial<NodeRecord>) =>
  ({ id, record: { addresses: ["192.0.2.1:4711"], admitsGuests: true, startedAtMs: 0, ...record } }) as DirectoryEntry;

test("a mesh names members that guests can reach: those with a relay first, then the oldest", () => {
  const entries = [
    member("earlier version", { admitsGuests: undefined as never }),
    member("local", { addresses: ["127.0.0.1:4711"] }),
    member("young", { startedAtMs: 9 }),
    member("old", { startedAtMs: 1 }),
    member("relay", { startedAtMs: 9, servesRelay: true, relayUrl: "https://relay.example/" }),
    member("no address", { addresses: [] }),
  ];
  const node = { directory: { entries: () => entries } } as unknown as MeshNode;
  expect(linkSeeds(node, "lima")).toEqual([
    { id: "relay", address: "192.0.2.1:4711", relay: "https://relay.example/" },
    { id: "old", address: "192.0.2.1:4711" },
  ]);
});
