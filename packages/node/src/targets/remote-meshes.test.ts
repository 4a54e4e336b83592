/**
 * Tests how `RemoteMeshes` finds and dials nodes of other meshes. The nodes are fakes, whose answers each test
 * controls.
 */
import { MeshError } from "@meshwork/base";
import { formatSeed, type Seed } from "@meshwork/protocol";
import { idOf } from "@meshwork/protocol/testing";
import type { ConnectOptions, PeerInfo, Transport } from "@meshwork/transport";
import { afterEach, expect, test, vi } from "vitest";
import type { RemoteDirectoryEntry, RequestOptions } from "../api/types.js";
import { type MemberFilter, matchesFilter } from "../directory/remote-directory.js";
import { PeerLiveness, SILENT_MS } from "../mesh/peer-liveness.js";
import type { Callee } from "../messages/calls.js";
import { RemoteMeshes, type RemoteMeshesOptions } from "./remote-meshes.js";

const MINUTE_MS = 60_000;

const entryOf = (number: number, more: Partial<RemoteDirectoryEntry> = {}): RemoteDirectoryEntry => ({
  id: idOf(number),
  name: "",
  mesh: "market",
  type: "broker",
  addresses: [`10.0.0.${number}:4000`],
  ageMs: 0,
  state: "alive",
  ...more,
});

const seedOf = (number: number): Seed => ({ id: idOf(number), address: `10.0.0.${number}:4000` });

/** Creates a fake mesh that calls itself "market". The node under test knows that mesh as "shop". */
function shop(members: readonly RemoteDirectoryEntry[], contacts: readonly number[] = [1], backbone?: string) {
  /** The ids of the members that were queried. */
  const asked: string[] = [];
  /** The meshes that became reachable because one of their nodes called the node under test. */
  const reachable: string[] = [];
  /** All nodes that were dialled, whether for a search or for a call. */
  const dialled: string[] = [];
  /** The nodes that fail, each with the function that runs instead of connecting or answering. */
  const failing = new Map<string, (signal?: AbortSignal) => Promise<never>>();
  /** When each connected node was last heard. */
  const connected = new Map<string, number>();
  const clock = { nowMs: 0 };
  vi.spyOn(performance, "now").mockImplementation(() => realNow() + clock.nowMs);
  vi.spyOn(Math, "random").mockReturnValue(0);
  const meshes = new Map([["shop", contacts.map(seedOf)]]);
  const peer = (id: string) => ({ id, hello: { mesh: "market", name: `market.broker.${id.slice(0, 6)}` } }) as PeerInfo;
  const transport = {
    learnAddresses: () => {},
    peer,
    isConnected: (id: string) => connected.has(id),
    disconnect: (id: string) => connected.delete(id),
    connect: async (id: string, options: ConnectOptions) => {
      expect(options.forCalls).toBe(true);
      dialled.push(id);
      await failing.get(id)?.();
      connected.set(id, clock.nowMs);
      return peer(id);
    },
    lastHeardMs: () => undefined,
  };
  const liveness = new PeerLiveness(transport as unknown as Transport);
  vi.spyOn(liveness, "isAlive").mockImplementation(async (id) => {
    if (clock.nowMs - (connected.get(id) ?? 0) < SILENT_MS) return true;
    const answers = failing.get(id)?.() ?? Promise.resolve();
    return answers.then(
      () => connected.set(id, clock.nowMs) !== undefined,
      () => false,
    );
  });
  const calls = {
    request: async (find: () => Promise<Callee>, _: string, filter: MemberFilter, { signal }: RequestOptions) => {
      const { id } = await Promise.race([find(), silence(signal)]);
      asked.push(id);
      await failing.get(id)?.(signal);
      return { body: JSON.stringify(members.filter((member) => matchesFilter(member, filter))) };
    },
  };
  const links = { contacts: () => new Map(), of: () => ({ links: [], backbone: backbone && { name: backbone } }) };
  const remote = new RemoteMeshes({
    options: { mesh: "office", contacts: meshes },
    swarms: [{ mesh: "office", role: "member" }],
    admissions: { links },
    transport,
    liveness,
    calls,
    answersAt: async () => true,
  } as unknown as RemoteMeshesOptions);
  remote.onReachable = (mesh) => reachable.push(mesh);
  return { remote, asked, reachable, dialled, failing, connected, clock, meshes };
}
const realNow = performance.now.bind(performance);
afterEach(() => void vi.restoreAllMocks());

const failure = (code: "MESH_E_UNREACHABLE" | "MESH_E_NOT_ADMITTED") => () =>
  Promise.reject(new MeshError(code, "it says no"));
const silence = (signal?: AbortSignal) =>
  new Promise<never>((_, reject) => signal?.addEventListener("abort", () => reject(signal.reason)));

test("a member is asked once a minute, and the node has the name that this node uses for its mesh", async () => {
  const { remote, asked, clock } = shop([entryOf(1, { type: "registry" }), entryOf(2)]);
  const found = await remote.select("shop", { type: "broker" });
  expect(found).toEqual({ id: idOf(2), mesh: "shop", type: "broker", name: `shop.broker.${idOf(2).slice(0, 6)}` });
  clock.nowMs = MINUTE_MS - 20_000;
  await remote.select("shop", { type: "broker" });
  expect(asked).toEqual([idOf(1)]);
  const own = { mesh: "office", as: "member" };
  const other = { mesh: "shop", as: "contact", contacts: [formatSeed(seedOf(1))], lastCallAgeMs: expect.any(Number) };
  expect(remote.callable()).toEqual([own, other]);
  clock.nowMs = MINUTE_MS;
  await remote.select("shop", { type: "broker" });
  expect(asked.length).toBe(2);
});

test("callers that want the same at the same time share one search", async () => {
  const { remote, asked } = shop([entryOf(2)]);
  await Promise.all(Array.from({ length: 50 }, () => remote.select("shop", { type: "broker" })));
  expect(asked.length).toBe(1);
  expect(remote.sizes()).toEqual({ remoteAnswers: 1, remoteSearches: 0, remoteMeshes: 1 });
});

test("if a contact is silent or fails, the next one is asked, and later searches begin with the one that answered", async () => {
  const { remote, asked, dialled, failing } = shop([entryOf(4)], [1, 2, 3]);
  failing.set(idOf(1), silence);
  failing.set(idOf(2), failure("MESH_E_UNREACHABLE"));
  await remote.select("shop", { type: "broker" });
  expect(dialled).toEqual([1, 2, 3, 4].map(idOf));
  await remote.select("shop", {});
  expect(asked).toEqual([3, 3].map(idOf));
});

test("a node that refuses or cannot be reached is forgotten, and the next one is dialled", async () => {
  const { remote, dialled, failing } = shop([entryOf(2), entryOf(3), entryOf(4)]);
  failing.set(idOf(2), failure("MESH_E_NOT_ADMITTED"));
  failing.set(idOf(3), failure("MESH_E_UNREACHABLE"));
  expect((await remote.select("shop", {})).id).toBe(idOf(4));
  expect((await remote.select("shop", {})).id).toBe(idOf(4));
  expect(dialled).toEqual([1, 2, 3, 4].map(idOf));
});

test("an old connection is checked before a call, because nobody tells this node that a process was killed", async () => {
  const { remote, dialled, failing, clock } = shop([entryOf(2), entryOf(3)]);
  expect((await remote.select("shop", {})).id).toBe(idOf(2));
  clock.nowMs = 10_000;
  expect((await remote.select("shop", {})).id).toBe(idOf(2));
  clock.nowMs = 20_000;
  failing.set(idOf(2), failure("MESH_E_UNREACHABLE"));
  expect((await remote.select("shop", {})).id).toBe(idOf(3));
  expect(dialled).toEqual([1, 2, 3].map(idOf));
});

test("if all nodes of an answer have failed, a member is asked again, also once the contacts are gone", async () => {
  const members = [entryOf(2)];
  const { remote, dialled, failing, connected } = shop(members);
  await remote.select("shop", {});
  members.push(entryOf(3));
  connected.clear();
  failing.set(idOf(1), failure("MESH_E_UNREACHABLE"));
  remote.forget(idOf(2));
  expect((await remote.select("shop", { id: idOf(3) })).id).toBe(idOf(3));
  expect(dialled.slice(2)).toEqual([1, 2, 3].map(idOf));
});

test("of the whole directory that earlier versions send, only live members of the mesh count, and at most eight are kept", async () => {
  const others = [entryOf(2, { state: "dead" }), entryOf(3, { mesh: "office" }), entryOf(4, { type: "registry" })];
  const { remote } = shop([...others, ...Array.from({ length: 20 }, (_, index) => entryOf(10 + index))]);
  const found = new Set<string>();
  for (let node = await remote.select("shop", { type: "broker" }); ; ) {
    found.add(node.id);
    const next = remote.another("shop", { type: "broker" }, found);
    if (next === undefined) break;
    node = next;
  }
  expect([...found]).toEqual(Array.from({ length: 8 }, (_, index) => idOf(10 + index)));
});

test("finds a node by the start or the whole of its id, and never guesses", async () => {
  const twins = [entryOf(2, { id: `aaaaaa1${"0".repeat(57)}` }), entryOf(3, { id: `aaaaaa2${"0".repeat(57)}` })];
  const { remote } = shop([...twins, entryOf(4)]);
  expect((await remote.select("shop", { type: "broker", id: "aaaaaa1" })).id).toBe(twins[0]!.id);
  const ambiguous = expect.objectContaining({ code: "MESH_E_AMBIGUOUS_NAME" });
  await expect(remote.select("shop", { type: "broker", id: "aaaaaa" })).rejects.toEqual(ambiguous);
  expect((await remote.byId(idOf(4)))?.name).toMatch(/^shop\.broker\./);
  expect(await remote.byId(idOf(5))).toBeUndefined();
});

test("an error names similar meshes, the members that did not answer, or the refusal", async () => {
  const { remote, failing } = shop([], [1, 2]);
  const error = (code: string, detail: RegExp) =>
    expect.objectContaining({ code, message: expect.stringMatching(detail) });
  await expect(remote.select("shpo", {})).rejects.toEqual(error("MESH_E_UNKNOWN_MESH", /did you mean shop/));
  await expect(remote.select("shop", {})).rejects.toEqual(error("MESH_E_NO_CANDIDATE", /shop/));
  for (const number of [1, 2]) failing.set(idOf(number), failure("MESH_E_UNREACHABLE"));
  const both = /10\.0\.0\.1:4000 \(it says no\), 10\.0\.0\.2:4000 \(it says no\)/;
  await expect(remote.select("shop", {})).rejects.toEqual(error("MESH_E_UNREACHABLE", both));
  failing.set(idOf(2), failure("MESH_E_NOT_ADMITTED"));
  await expect(remote.select("shop", {})).rejects.toEqual(error("MESH_E_NOT_ADMITTED", /it says no/));
});

test("an error tells that the link code of a linked mesh had no address", async () => {
  await expect(shop([], []).remote.select("shop", { type: "broker" })).rejects.toMatchObject({
    code: "MESH_E_UNREACHABLE",
    detail: expect.stringContaining("the link code of shop had no address"),
  });
});

test("without a contact, the last 16 callers are asked, and with one the last two before it", async () => {
  const { remote, dialled, reachable, failing, connected, meshes } = shop([entryOf(2)], []);
  for (let number = 1; number <= 20; number++) expect(remote.called("shop", seedOf(number))).toBe(true);
  expect(reachable).toEqual(["shop"]);
  for (let number = 1; number <= 20; number++) failing.set(idOf(number), failure("MESH_E_UNREACHABLE"));
  await expect(remote.find("shop", {})).rejects.toThrow("no known node");
  expect(dialled.splice(0)).toEqual(Array.from({ length: 16 }, (_, index) => idOf(20 - index)));
  failing.delete(idOf(20));
  expect(await remote.byId(idOf(20))).toMatchObject({ mesh: "shop" });
  meshes.set("shop", [seedOf(30)]);
  expect(remote.called("shop", seedOf(30))).toBe(false);
  expect(remote.called("unknown", seedOf(1))).toBe(false);
  dialled.length = 0;
  connected.clear();
  failing.set(idOf(20), failure("MESH_E_UNREACHABLE"));
  await remote.find("shop", {});
  expect(dialled).toEqual([20, 19, 30].map(idOf));
});

test("answers are bounded, and a mesh without contacts is forgotten", async () => {
  const { remote, meshes } = shop(Array.from({ length: 300 }, (_, index) => entryOf(10 + index)));
  for (let index = 0; index < 300; index++) await remote.select("shop", { id: idOf(10 + index) });
  expect(remote.sizes().remoteAnswers).toBe(256);
  meshes.delete("shop");
  await expect(remote.select("shop", {})).rejects.toMatchObject({ code: "MESH_E_UNKNOWN_MESH" });
  expect(remote.callable()).toEqual([{ mesh: "office", as: "member" }]);
});

test("a call by id counts, and a mesh whose link has ended is not one of the backbone", async () => {
  const { remote, clock, meshes } = shop([entryOf(2)], [1], "hub");
  await remote.byId(idOf(1));
  clock.nowMs = 50_000;
  expect(remote.callable()[1]).toMatchObject({ mesh: "shop", lastCallAgeMs: expect.closeTo(50_000, -3) });
  meshes.delete("shop");
  expect(remote.callable()).toEqual([{ mesh: "office", as: "member" }]);
});
