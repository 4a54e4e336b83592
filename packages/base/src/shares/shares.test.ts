import { expect, test } from "vitest";
import type { Hold } from "./hold.js";
import { POOLS, type PoolName } from "./pools.js";
import type { Share } from "./share.js";
import { clientUser, peerUser, Shares } from "./shares.js";

const MIB = 2 ** 20;
const small = () => new Shares({ memoryBytes: 512 * MIB });

function takeAll(share: Share, pool: PoolName, amount = 1): number {
  let taken = 0;
  while (share.tryHold(pool, amount) !== undefined) taken += amount;
  return taken;
}

test("each user leaves as much free as it holds", () => {
  const shares = new Shares();
  const taken = ["a", "b", "c"].map((name) => takeAll(shares.open(clientUser(name)), "httpTables"));
  expect(taken).toEqual([64, 32, 16]);
});

test("all shares of a user draw on one account, and a refusal names the user and the pool", () => {
  const shares = new Shares();
  takeAll(shares.open(clientUser("page")), "httpStreams");
  expect(() => shares.open(clientUser("page")).hold("httpStreams")).toThrow(
    /the client page .* pool httpStreams, 2048/,
  );
  expect(shares.overflows()).toEqual({ "pool.httpStreams": 2 });
});

test("an ordinary user gets memory while a hundred others hold all that they can", () => {
  const shares = small();
  for (let n = 0; n < 100; n++) shares.open(clientUser(`${n}`)).tryHold("memory", 8 * MIB);
  for (let n = 0; n < 10; n++) takeAll(shares.open(peerUser(`${n}`)), "memory", 64 * 1024);
  expect(shares.open(clientUser("ordinary")).tryHold("memory", MIB)).toBeDefined();
  expect(shares.sizes()["pool.memory"]).toBeLessThanOrEqual(96 * MIB);
});

test("one linked mesh gets a quarter of a total, and all of them half", () => {
  const shares = new Shares();
  const ofMesh = (mesh: string) =>
    Array.from({ length: 50 }, (_, n) => takeAll(shares.open(peerUser(`${mesh}${n}`, mesh)), "byteStreams"));
  const taken = ["lima", "oslo", "rome"].map((mesh) => ofMesh(mesh).reduce((sum, each) => sum + each));
  expect(taken).toEqual([512, 512, 0]);
});

test.each(Object.keys(POOLS) as PoolName[])(
  "closing a share gives back all of %s, but not what its account holds",
  (pool) => {
    const shares = small();
    const start = shares.sizes();
    const share = shares.open(clientUser("a"));
    const [own, lasting] = [share.hold(pool), share.account.count(pool, 1)];
    share.close();
    own.set(5);
    expect(shares.sizes()[`pool.${pool}`]).toBe(1);
    lasting.release();
    lasting.release();
    expect(shares.sizes()).toEqual(start);
  },
);

test("a user's largest connection gives way to its smaller ones, and those of other users stay", () => {
  const shares = small();
  const ended: string[] = [];
  const open = (user: string, bytes: number) => {
    const share = shares.open(clientUser(user));
    share.count("memory", bytes);
    share.mayGiveWay(() => ended.push(`${user} ${bytes / MIB}`));
  };
  open("other", 20 * MIB);
  open("page", 4 * MIB);
  open("page", 18 * MIB);
  shares.open(clientUser("page")).hold("memory", 2 * MIB);
  expect(ended).toEqual(["page 18"]);
});

test("if a connection leaves memory behind when it gives way, the next one gives way too", () => {
  const shares = small();
  const [other, largest] = [shares.open(clientUser("hub")), shares.open(clientUser("hub"))];
  other.count("memory", 20 * MIB);
  other.mayGiveWay(() => {});
  largest.count("memory", 24 * MIB);
  largest.mayGiveWay(() => largest.account.count("memory", 16 * MIB));
  expect(largest.makeRoom()).toBe(false);
  expect(shares.sizes()["pool.memory"]).toBe(16 * MIB);
});

test("a stalled connection gives way before a larger one that works", () => {
  const shares = small();
  const ended: string[] = [];
  for (const [name, bytes] of [
    ["stalled", 4 * MIB],
    ["working", 18 * MIB],
    ["small", 9 * MIB],
  ] as const) {
    const share = shares.open(clientUser("hub"));
    share.count("memory", bytes);
    share.mayGiveWay(
      () => ended.push(name),
      () => name === "stalled",
    );
  }
  shares.open(clientUser("hub")).hold("memory", 2 * MIB);
  expect(ended).toEqual(["stalled"]);
});

test("an object counts once for a user, until its last share forgets it", () => {
  const shares = small();
  const [one, other, message] = [shares.open(clientUser("a")), shares.open(clientUser("a")), {}];
  for (const share of [one, other]) share.countOnce(message, MIB);
  one.close();
  expect(shares.sizes()["pool.memory"]).toBe(MIB);
  other.forgetObjects();
  expect(shares.sizes()["pool.memory"]).toBe(0);
});

test("work waits for room in its order, other users pass, and a closed share waits no longer", async () => {
  const shares = small();
  const [share, gone] = [shares.open(clientUser("a")), shares.open(clientUser("a"))];
  const first = share.queue("diskQueue", 100 * MIB) as Hold;
  const begun: string[] = [];
  const wait = (name: string, by: Share) => (by.queue("diskQueue", MIB) as Promise<Hold>).then(() => begun.push(name));
  const waits = [wait("second", share), wait("gone", gone), wait("third", share)];
  expect(shares.open(clientUser("b")).queue("diskQueue", MIB)).toHaveProperty("amount", MIB);
  gone.close();
  first.release();
  await Promise.all(waits);
  expect(begun).toEqual(["gone", "second", "third"]);
});

test("a node that is short of memory hands out less, and still has something for a modest user", () => {
  const shares = small();
  const greedy = shares.open(clientUser("greedy"));
  takeAll(greedy, "memory", MIB);
  shares.scale(1 / 8);
  expect(takeAll(shares.open(clientUser("modest")), "memory", MIB)).toBe(2 * MIB);
  greedy.close();
  expect(takeAll(shares.open(clientUser("greedy")), "memory", MIB)).toBe(3 * MIB);
  shares.scale(1);
  expect(takeAll(shares.open(clientUser("greedy")), "memory", MIB)).toBe(28 * MIB);
});
