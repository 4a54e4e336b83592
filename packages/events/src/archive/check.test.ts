/**
 * Tests `checkArchive` on buckets after concurrent uploads and after repairs. The commands are tested in
 * tests/integration/archive.test.ts.
 */
import { addSpan, type Batch, encodeBatch, INCARNATION_BYTES, NO_HASH, Position } from "@meshwork/log";
import { testId, testSign, testVerify } from "@meshwork/log/testing";
import { Admission, signPass, signRules } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { beforeEach, expect, test } from "vitest";
import { ArchivedWriters } from "./archived-writers.js";
import type { Bucket } from "./bucket.js";
import { type ArchiveReport, acceptLoss, checkArchive, type KnownMesh } from "./check.js";
import { markerName, NO_PARENT } from "./names.js";
import { encodeObject } from "./object-format.js";
import { authorityIn } from "./owner-marker.js";

const key = "shop/sales";
const id = "ab".repeat(32);
const stored = new Map<string, Uint8Array>();
beforeEach(() => stored.clear());

const bucket: Bucket = {
  url: "memory",
  get: async (_, name) => stored.get(name),
  list: async (_, after) => {
    const names = [...stored.keys()].filter((name) => name > after).sort();
    return { nowMs: 0, objects: names.map((name) => ({ name, bytes: stored.get(name)!.length, storedAtMs: 0 })) };
  },
  put: () => expect.fail("a check must not write"),
  delete: () => expect.fail("a check must not delete"),
};

function batchOf(first: number, last: number): Batch {
  const events = Array.from({ length: last - first + 1 }, () => Buffer.from("tea"));
  const head = { id, incarnation: "cd".repeat(INCARNATION_BYTES), origin: { from: 1, previous: undefined } };
  return encodeBatch(key, { ...head, first, timeMs: 1, before: NO_HASH, events }, () => new Uint8Array(64));
}

function upTo(last: number): Position {
  const position = new Position();
  if (last > 0) addSpan(position, batchOf(1, last));
  return position;
}

/**
 * Stores the events from `first` to `last` in a new archive object that follows the object `previous`. Resolves with
 * the new object's name.
 */
async function upload(first: number, last: number, previous = `0-${NO_PARENT}`): Promise<string> {
  const [number, parent = ""] = previous.split("-");
  const head = { number: Number(number) + 1, parent, keeper: id, before: upTo(first - 1), after: upTo(last) };
  const { name, bytes } = await encodeObject({ ...head, passes: "", batches: batchOf(first, last).bytes });
  stored.set(name, bytes);
  return name;
}

const check = (onProgress = (): void => {}): Promise<ArchiveReport> =>
  checkArchive({ bucket, key, signedName: key, verify: () => true, signal: new AbortController().signal, onProgress });

test("a twin that the next object does not name is left out", async () => {
  await upload(1, 3);
  await upload(3, 4, await upload(1, 2));
  expect(await check()).toMatchObject({ objects: 2, events: 4, faults: [] });
});

test("a losing twin is a fault until the chain has its events", async () => {
  await upload(1, 5);
  const last = await upload(3, 4, await upload(1, 2));
  expect(await check()).toMatchObject({ events: 4, faults: [{ kind: "twin", number: 1 }] });
  await upload(5, 5, last);
  expect(await check()).toMatchObject({ events: 5, faults: [] });
});

test("a damaged object is no longer a fault when the next object repeats its events", async () => {
  const damaged = await upload(3, 4, await upload(1, 2));
  stored.set(damaged, Buffer.from("cut off"));
  expect(await check()).toMatchObject({ events: 2, faults: [{ kind: "damaged", number: 2 }] });
  await upload(3, 5, damaged);
  expect(await check()).toMatchObject({ events: 5, faults: [] });
});

test("a damaged object stays a fault until later objects have repeated all its events", async () => {
  const damaged = await upload(3, 6, await upload(1, 2));
  stored.set(damaged, Buffer.from("cut off"));
  const next = await upload(3, 3, damaged);
  expect(await check()).toMatchObject({ faults: [{ kind: "damaged", number: 2 }] });
  await upload(4, 6, next);
  expect(await check()).toMatchObject({ events: 6, faults: [] });
});

test("the events of an object that was repeated and then put back count once", async () => {
  const putBack = await upload(3, 4, await upload(1, 2));
  const { logBytes } = await check();
  await upload(3, 4, putBack);
  expect(await check()).toMatchObject({ events: 4, logBytes, faults: [] });
});

test("events that are missing between two consecutive objects are a gap", async () => {
  await upload(4, 5, await upload(1, 2));
  expect(await check()).toMatchObject({ events: 4, faults: [{ kind: "gap", number: 2 }] });
});

test("an object that expires during the check is not missing", async () => {
  const third = await upload(3, 3, await upload(2, 2, await upload(1, 1)));
  await upload(4, 4, third);
  const expire = (): void => void stored.set(markerName("expired", 3), new Uint8Array(0)).delete(third);
  expect(await check(expire)).toMatchObject({ events: 3, expiredObjects: 3, faults: [] });
});

const [ROOT, TILL, STRANGER] = [testId(1), testId(2), testId(3)];

interface Run {
  readonly id?: string;
  readonly first: number;
  readonly timeMs?: number;
  readonly passes?: string;
}

/** Stores one object for each run of two events. Like a keeper, it claims only the events that it uploads. */
async function uploadRuns(...runs: readonly Run[]): Promise<void> {
  const after = new Position();
  let parent = NO_PARENT;
  for (const [at, { id = TILL, first, timeMs = 60_000, passes = "" }] of runs.entries()) {
    const head = { id, incarnation: "cd".repeat(INCARNATION_BYTES), origin: { from: 1, previous: undefined } };
    const events = [Buffer.from("tea"), Buffer.from("cake")];
    const batch = encodeBatch(key, { ...head, first, timeMs, before: NO_HASH, events }, testSign(id));
    const before = after.copy();
    addSpan(after, batch);
    const content = { number: at + 1, parent, keeper: id, before, after, passes, batches: batch.bytes };
    const { name, bytes } = await encodeObject(content);
    stored.set(name, bytes);
    parent = name.split("-")[1]!;
  }
}

function passOf(id: string, type: string, authority = ROOT): string {
  const root = authority.slice(0, 16);
  const pass = { role: "member", types: [type], season: 0, issuer: root, root, issuedAtS: 0 } as const;
  return `${id} ${Buffer.from(signPass(pass, { mesh: "shop", id }, testSign(authority)).bytes).toString("base64")} \n`;
}

function knownMesh(): KnownMesh {
  const writers = new Admission({ mesh: "shop", root: ROOT, verify: testVerify });
  const rules = [{ topic: "sales", writers: ["till"] }];
  writers.offer(signRules({ mesh: "shop", root: ROOT, serial: 1, rules }, testSign(ROOT)).bytes);
  return { owner: { root: ROOT }, writers, passes: [] };
}

const place = { bucket, key, signal: new AbortController().signal };
const checkFor = (known?: KnownMesh): Promise<ArchiveReport> =>
  checkArchive({ ...place, signedName: key, verify: testVerify, known, onProgress: () => {} });

test.each<[string, Run[], number[]]>([
  ["between a writer's events", [{ first: 1 }, { first: 7 }], [2]],
  ["before a new writer's events", [{ first: 1 }, { id: STRANGER, first: 7 }], [2]],
  ["that a later object fills", [{ first: 1 }, { first: 5 }, { first: 3 }], []],
  [
    "from the time before the archive",
    [
      { first: 7, timeMs: 0 },
      { id: STRANGER, first: 7, timeMs: 0 },
    ],
    [],
  ],
])("a gap %s", async (_, runs, numbers) => {
  await uploadRuns(...runs);
  expect((await checkFor()).faults).toMatchObject(numbers.map((number) => ({ kind: "hole", number })));
});

test("an accepted hole hides no damage of the next object, and an expired hole is no fault", async () => {
  await uploadRuns({ first: 1 }, { first: 7 }, { first: 9 });
  const put: Bucket["put"] = async (_, name, body) => void stored.set(name, body);
  await acceptLoss({ ...place, bucket: { ...bucket, put } }, (await checkFor()).faults);
  expect((await checkFor()).faults).toMatchObject([{ message: expect.stringContaining("4 events"), isAccepted: true }]);
  stored.set([...stored.keys()][1]!, Buffer.from("cut off"));
  expect((await checkFor()).faults).toContainEqual(expect.objectContaining({ kind: "damaged", isAccepted: false }));
  stored.set(markerName("expired", 2), new Uint8Array(0));
  expect((await checkFor()).faults).toEqual([]);
});

test.each([
  ["no pass", "", "pass"],
  ["a pass of another authority", passOf(STRANGER, "till", testId(9)), "pass"],
  ["another writer's pass", passOf(TILL, "till").replace(TILL, STRANGER), "pass"],
  ["a pass of a type that may not write", passOf(STRANGER, "desk"), "right"],
])("the events of a writer with %s are left out", async (_, passes, kind) => {
  await uploadRuns({ first: 1, passes: passOf(TILL, "till") }, { id: STRANGER, first: 1, passes }, { first: 3 });
  expect(await checkFor(knownMesh())).toMatchObject({ events: 4, writers: 1, faults: [{ kind, number: 2 }] });
});

test("a pass in a later object counts, and the marker names the authority if nothing else does", async () => {
  await uploadRuns({ first: 1 }, { id: STRANGER, first: 1 }, { first: 3, passes: passOf(TILL, "till") });
  stored.set(`owner-0000000001-${ROOT}`, new Uint8Array(0));
  expect(await checkFor()).toMatchObject({ events: 4, verified: "passes", faults: [{ kind: "pass", number: 2 }] });
});

test("the archive of another authority yields no events", async () => {
  await uploadRuns({ first: 1, passes: passOf(TILL, "till", testId(9)) });
  expect(await checkFor(knownMesh())).toMatchObject({ events: 0, faults: [{ kind: "owner" }] });
});

test("damaged lines of passes throw nothing", () => {
  const [random, writers] = [new Random(1, "passes"), new ArchivedWriters(key, knownMesh().writers!)];
  for (let round = 0; round < 500; round++) {
    const bytes = Buffer.from(passOf(TILL, "till").trim().concat(" ", "QUJD"));
    bytes[random.int(bytes.length)] = random.int(128);
    const lines = [bytes.toString("latin1", 0, random.intBetween(60, 2 * bytes.length))];
    writers.learn(lines);
    authorityIn(lines);
  }
});

test("a linked mesh's topic can be checked although it is named like a dead-letter topic", () => {
  expect(new ArchivedWriters("shop/@acme/orders.payment.failed", knownMesh().writers!).hasPasses).toBe(false);
});
