/** Tests what a keeper accepts from a node that pushes events, and what it sends to a reader with a key filter. */

import { MeshError } from "@meshwork/base";
import { encodeBatch, NO_HASH, Position, QUESTION, REAL_CLOCK } from "@meshwork/log";
import { openLog, SimulatedDisk } from "@meshwork/log/testing";
import { encodeEvent, encodeTopicRead } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { type Channel, readAnswer } from "./channel.js";
import { Deadlines } from "./deadlines.js";
import { GrowthBudget } from "./growth-budget.js";
import { OwnLosses } from "./own-losses.js";
import type { Replicator } from "./replicator.js";
import { TopicServer } from "./topic-server.js";

const KEYS = 1_000;
const hex = (n, digits) => n.toString(16).padStart(digits, "0");

/**
 * Pushes one event of each of these writers to a keeper, each event in a separate chunk. The keeper's log already has
 * events of `otherWriters` writers.
 */
async function given(ids: readonly string[], store: Replicator["store"], otherWriters = 0) {
  const log = await openLog(new SimulatedDisk());
  for (let n = 0; n < otherWriters; n++) log.seen.add(hex(n, 16), hex(1, 12), 1);
  const server = new TopicServer({
    options: { log, clock: { nowMs: () => 0 } },
    store,
    catchUp: { isComplete: true, wantedOf: (batches: unknown) => batches },
  } as unknown as Replicator);
  const head = {
    incarnation: "a1".repeat(6),
    origin: { from: 1, previous: undefined },
    timeMs: 0,
    first: 1,
    before: NO_HASH,
  };
  const marks: (number | undefined)[] = [];
  const channel: Channel = {
    write: () => undefined,
    end: () => {},
    destroy: () => {},
    wakeOnlyFor: (mark) => void marks.push(mark),
    read: async (take) => {
      for (const id of ids)
        await take(encodeBatch("sales", { ...head, id, events: [Buffer.from("tea")] }, () => new Uint8Array(64)).bytes);
      if (ids.length === 0) server.readLive();
    },
  };
  await server.acceptPush(channel, new Position(), "cc".repeat(32), (batches, keep) => keep(batches));
  return marks;
}

test("a writer that exceeds a limit does not keep out what follows on the same stream", async () => {
  const [greedy, other] = ["aa".repeat(32), "bb".repeat(32)];
  const stored: string[] = [];
  const giving = given([greedy, other], async ([batch]) => {
    if (batch?.id === greedy) return new MeshError("MESH_E_OVERLOADED", "too many branches");
    stored.push(batch!.id);
    return undefined;
  });
  await expect(giving).rejects.toThrow("too many branches");
  expect(stored).toEqual([other]);
});

test.each([
  [8_999, ["aa", "cc"]],
  [9_000, ["cc"]],
])("in a topic with %i writers, the pushing node cc adds the writers %j", async (writers, expected) => {
  const stored = [];
  const store = async (batches) => void stored.push(...batches.map(({ id }) => id.slice(0, 2)));
  await given(["aa".repeat(32), "cc".repeat(32)], store, writers);
  expect(stored).toEqual(expected);
});

test.each([
  ["branch", 100, 60],
  ["incarnation", 20_000, 3_600],
])("a peer may add a new %s %i times at once, and %i times an hour", async (by, atOnce, perHour) => {
  let nowMs = 0;
  const budget = new GrowthBudget({ nowMs: () => nowMs });
  const granted = (peer) => Array.from({ length: atOnce + 1 }, () => budget.forStream(peer)(by)).filter(Boolean).length;
  expect([granted("greedy"), granted("other")]).toEqual([atOnce, atOnce]);
  nowMs += 3_600_000;
  expect(granted("greedy")).toBe(perHour);
});

test.each([
  ["branch", 4, "too many branches", { from: 1, previous: undefined }],
  ["incarnation", 20_000, "too many restarts", { from: 2, previous: hex(1, 12) }],
])("a keeper refuses a new %s from a push that has added %i", async (by, count, why, origin) => {
  const log = await openLog(new SimulatedDisk(), { verify: () => true });
  const batchOf = (n, origin) =>
    encodeBatch(
      "sales",
      {
        id: "aa".repeat(32),
        incarnation: hex(n, 12),
        origin,
        first: origin.from,
        timeMs: 0,
        before: NO_HASH,
        events: [Buffer.from("tea")],
      },
      () => new Uint8Array(64),
    );
  await log.take([batchOf(1, { from: 1, previous: undefined })]);
  const pushing = given(["aa".repeat(32)], (_, isUrgent, mayGrow) => {
    for (let added = 0; added < count; added++) mayGrow(by);
    return log.take([batchOf(2, origin)], isUrgent, mayGrow);
  });
  await expect(pushing).rejects.toThrow(why);
});

test("only questions wake a keeper, until somebody reads live", async () => {
  expect(await given([], async () => undefined)).toEqual([QUESTION.readUInt32BE(), undefined]);
});

test("a reader that wants one of a thousand keys gets at most 2 % of the bytes, and hears what was left out", async () => {
  const log = await openLog(new SimulatedDisk());
  const value = Buffer.alloc(200, "x");
  const event = (n: number) => encodeEvent({ body: value, key: `berlin/${n % KEYS}` });
  await Promise.all(Array.from({ length: 20 * KEYS }, (_, n) => log.append(event(n))));
  const losses = new OwnLosses({ log, keeps: true }, new Deadlines(REAL_CLOCK));
  const server = new TopicServer({
    options: { log, network: {} },
    losses,
    clarify: async () => {},
  } as unknown as Replicator);
  const sent: Uint8Array[] = [];
  const channel: Channel = {
    write: (bytes) => void sent.push(bytes),
    end: () => {},
    destroy: () => {},
    read: () => new Promise(() => {}),
  };
  const after = new Uint8Array([1, 0]);
  const request = { topic: "sales", after, live: false, isKeeper: false, key: "berlin/7" };
  await server.read(channel, encodeTopicRead(request), new AbortController().signal);
  const bytes = Buffer.concat(sent);
  expect(bytes.length).toBeLessThan(0.02 * log.bytes);
  const position = new Position();
  let found = 0;
  await readAnswer(
    { ...channel, read: async (take) => void (await take(bytes)) },
    {
      seen: () => undefined,
      take: (batches) => {
        for (const { writer, incarnation, origin, first, last, bytes } of batches) {
          position.incarnations.learn(writer, incarnation, origin);
          position.add(writer, incarnation, first, last);
          if (bytes.includes("berlin/7")) found++;
        }
        return undefined;
      },
      leftOut: (events) => position.merge(events),
    },
  );
  expect([position.contains(log.seen), found >= 20]).toEqual([true, true]);
});
