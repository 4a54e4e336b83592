/**
 * Tests the failover of a request to another mesh. The first node that is tried is unreachable, and the second node has
 * no pass for that mesh.
 */
import { MeshError } from "@meshwork/base";
import { expect, test, vi } from "vitest";
import type { PeerLiveness } from "../mesh/peer-liveness.js";
import type { Calls } from "../messages/calls.js";
import { type Finder, Requests } from "./requests.js";

test("the next node of a selection gets the request only after it has proven its mesh", async () => {
  const [gone, stranger, member] = ["gone", "stranger", "member"].map((id) => ({ id, name: id }));
  const asked: string[] = [];
  const calls = {
    traced: (...[, , , , work]: unknown[]) => (work as (call: object) => Promise<unknown>)({}),
    ask: async ({ id }: { id: string }) => {
      asked.push(id);
      if (id === "gone") throw new MeshError("MESH_E_UNREACHABLE", id);
      return `reply of ${id}`;
    },
  };
  const finder = {
    find: () => gone,
    another: (_: unknown, tried: ReadonlySet<string>) => [stranger, member].find((node) => !tried.has(node!.id)),
    reach: vi.fn(async ({ id }: { id: string }) => {
      if (id === "stranger") throw new MeshError("MESH_E_OTHER_AUTHORITY", id);
    }),
  };
  const liveness = { isSilent: () => false } as unknown as PeerLiveness;
  const requests = new Requests("m", calls as unknown as Calls, finder as unknown as Finder, liveness);
  expect(await requests.request({ mesh: "shop" }, "who", "")).toBe("reply of member");
  expect(asked).toEqual(["gone", "member"]);
});
