/** Tests what a keeper accepts from a node that pushes events, and what it sends to a reader with a key filter. */

import { encodeBatch, NO_HASH, Position, QUESTION } from "@meshwork/log";
import { openLog, SimulatedDisk } from "@meshwork/log/testing";
import { encodeEvent, encodeTopicRead, MeshError } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { type Channel, readAnswer } from "./channel.js";
import type { Replicator } from "./replicator.js";
import { TopicServer } from "./topic-server.js";

const KEYS = 1_000;

/** Pushes one event of each of these writers to a keeper, each event in a separate chunk. */
async function given(ids: readonly string[], store: Replicator["store"]) {
  const log = await openLog(new SimulatedDisk());
  const server = new TopicServer({
    options: { log },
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

test("only questions wake a keeper, until somebody reads live", async () => {
  expect(await given([], async () => undefined)).toEqual([QUESTION.readUInt32BE(), undefined]);
});

test("a reader that wants one of a thousand keys gets at most 2 % of the bytes, and hears what was left out", async () => {
  const log = await openLog(new SimulatedDisk());
  const value = Buffer.alloc(200, "x");
  const event = (n: number) => encodeEvent({ body: value, key: `berlin/${n % KEYS}` });
  await Promise.all(Array.from({ length: 20 * KEYS }, (_, n) => log.append(event(n))));
  const server = new TopicServer({ options: { log }, clarify: async () => {} } as unknown as Replicator);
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
