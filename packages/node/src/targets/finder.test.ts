/** Tests which targets `Finder` looks up in this node's own directories, and which it searches for in other meshes. */
import type { Transport } from "@meshwork/transport";
import { expect, test } from "vitest";
import type { Target } from "../api/types.js";
import { Directories } from "../directory/directories.js";
import type { MemberFilter } from "../directory/remote-directory.js";
import { declareDead, directoryOf, idOf } from "../testing/directory.js";
import type { RemoteMeshes } from "./remote-meshes.js";
import { Finder } from "./requests.js";

function finder() {
  const machine = directoryOf("office", [1, 2, 3]);
  declareDead(machine, 1, [2, 3], 1_000);
  const directories = new Directories("n", idOf(0), new Map([["office", machine]]));
  for (const change of machine.takeChanges()) directories.changed(change);
  const searches: unknown[] = [];
  const found = { id: idOf(9), name: "shop.broker.000000", mesh: "shop", type: "broker" };
  const remote = {
    select: async (mesh: string, { type, id, tags }: MemberFilter) => {
      searches.push([mesh, type, id, tags]);
      return found;
    },
    byId: async (id: string) => {
      searches.push(id);
      return id === found.id ? found : undefined;
    },
    another: () => found,
    forget: () => {},
  };
  const transport = {
    isConnected: () => true,
    peer: () => undefined,
    learnAddresses: () => {},
  } as unknown as Transport;
  const own = new Finder(directories, remote as unknown as RemoteMeshes, transport, () => undefined);
  const find = async (target: Target) => own.find(target, { operation: "x", timeoutMs: 60_000, signal: undefined });
  return { find, searches };
}

test("members of this node's meshes are found without a search", async () => {
  const { find, searches } = finder();
  for (const target of [
    idOf(2),
    { id: idOf(2) },
    `office.broker.${idOf(2).slice(0, 6)}`,
    { type: "broker" },
    { mesh: "Office" },
  ])
    expect((await find(target)).name).toMatch(/^office\./);
  expect(searches).toEqual([]);
});

test("names and selections of other meshes, and unknown ids, are searched for there", async () => {
  const { find, searches } = finder();
  const targets = [
    "Shop.broker.12ab",
    { mesh: "shop", type: "Broker" },
    { mesh: "shop", tags: { zone: "a" } },
    idOf(9),
  ];
  for (const target of targets) expect((await find(target)).id).toBe(idOf(9));
  expect(searches).toEqual([
    ["shop", "broker", "12ab", undefined],
    ["shop", "broker", undefined, undefined],
    ["shop", undefined, undefined, { zone: "a" }],
    idOf(9),
  ]);
});

test("a member that has died is not searched for elsewhere", async () => {
  const { find, searches } = finder();
  await expect(find(idOf(1))).rejects.toMatchObject({ code: "MESH_E_UNKNOWN_NAME" });
  await expect(find({ type: "nobody" })).rejects.toMatchObject({ code: "MESH_E_NO_CANDIDATE" });
  await expect(find(null as never)).rejects.toMatchObject({ code: "MESH_E_BAD_ARGUMENT" });
  expect(searches).toEqual([]);
});
