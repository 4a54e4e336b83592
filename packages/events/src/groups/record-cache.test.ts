import { Shares, SMALL_MACHINE_BYTES } from "@meshwork/base";
import { KEEPERS_WORD } from "@meshwork/log";
import { expect, test } from "vitest";
import type { ReadEvent } from "../topics/reading/read-event.js";
import { MAX_DELETED, RecordAccounts, RecordCache } from "./record-cache.js";

const LIGHT = { begun: 1, done: "" };
const HEAVY = { ...LIGHT, members: [["m".repeat(500_000), "node"]] };

/** Builds an event that stores `record` under `key`. If `record` is omitted, the event deletes the key. */
function eventOf(id: string, key: string, record?: object): ReadEvent {
  const body = new Uint8Array(1);
  return { key, from: { id }, body, labels: record && { body }, json: () => record, time: 2, changedAtMs: 2 } as never;
}

function start() {
  const shares = new Shares({ memoryBytes: SMALL_MACHINE_BYTES });
  return { stored: shares.pool("stored"), cache: new RecordCache(KEEPERS_WORD, new RecordAccounts(shares)) };
}

test("the records of one writer take half of its share, and leave room for other writers", async () => {
  const { stored, cache } = start();
  await cache.add([eventOf("greedy", "group/grows", LIGHT)]);
  await cache.add(Array.from({ length: 100 }, (_, n) => eventOf("greedy", `reader/r${n}`, HEAVY)));
  expect(cache.size).toBeLessThan(40);
  expect(stored.taken / 2 ** 20).toBeCloseTo(32, -1);
  await cache.add([eventOf("greedy", "group/grows", HEAVY), eventOf("till", "reader/billing", HEAVY)]);
  expect(cache.get("group/grows")).toBeUndefined();
  expect(cache.get("reader/billing")).toBeDefined();
  cache.close();
  expect(stored.taken).toBe(0);
});

test("a deletion frees the record's memory, and only the newest deletions are remembered", async () => {
  const { stored, cache } = start();
  await cache.add([eventOf("till", "reader/r0", HEAVY), eventOf("office", "reader/r0")]);
  expect(stored.taken).toBe(0);
  await cache.add(Array.from({ length: MAX_DELETED }, (_, n) => eventOf("till", `reader/r${n + 1}`)));
  await cache.add([eventOf("till", "reader/r0", LIGHT), eventOf("till", "reader/r1", LIGHT)]);
  expect(await cache.flatMap((key) => [key])).toEqual(["reader/r0"]);
});
