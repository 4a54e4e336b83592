/**
 * Tests `checkArchive` on buckets after concurrent uploads and after repairs. The commands are tested in
 * tests/integration/archive.test.ts.
 */
import { addSpan, type Batch, encodeBatch, INCARNATION_BYTES, NO_HASH, Position } from "@meshwork/log";
import { beforeEach, expect, test } from "vitest";
import type { Bucket } from "./bucket.js";
import { type ArchiveReport, checkArchive } from "./check.js";
import { markerName, NO_PARENT } from "./names.js";
import { encodeObject } from "./object-format.js";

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
