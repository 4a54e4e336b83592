/**
 * Before a node is deleted, the console looks for keepers that have a copy of all the node's events. This file tests
 * that search with fake keepers, which read their answers from real logs.
 */
import { Duplex } from "node:stream";
import { decodePosition, encodePosition, joined, type Log, Position } from "@meshwork/log";
import { copyLog, openLog, SimulatedDisk, testId } from "@meshwork/log/testing";
import type { MeshNode } from "@meshwork/node";
import { decodeTopicRead, encodeTopicSeen } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { entryOf } from "../../test/fake-node.js";
import { keepersWith } from "./stored-topics.js";

const owner = entryOf("shop", "office", 1);

async function logWith(events: number, disk = new SimulatedDisk()): Promise<Log> {
  const log = await openLog(disk, { maxFileBytes: 200 });
  for (let n = 0; n < events; n++) await log.append(Buffer.from(`event ${n}`));
  return log;
}

async function everythingIn(log: Log): Promise<Position> {
  const events = new Position();
  for await (const _ of log.read(events));
  return events;
}

/** Returns a fake node whose directory lists `keepers`, and also `owner`, the node that is about to be deleted. */
function nodeBeside(keepers: readonly (Log | "silent")[]): Pick<MeshNode, "directory" | "openStream"> {
  const entries = keepers.map((_, index) => entryOf("shop", "office", index + 2));
  const keeping = [owner, ...entries].map((entry) => ({ ...entry, record: { ...entry.record, keeps: ["sales"] } }));
  const openStream: MeshNode["openStream"] = async (target, _, { body } = {}) => {
    const log = keepers[entries.findIndex(({ id }) => id === target)];
    if (log === "silent" || log === undefined) throw new Error("no answer");
    const known = decodePosition(decodeTopicRead(body as Uint8Array).after, log.seen.incarnations);
    const [position, deleted] = [log.seen, log.deleted].map((all) => encodePosition(all, Number.POSITIVE_INFINITY));
    const chunks = [encodeTopicSeen({ position: position!, deleted: deleted! })];
    for await (const batches of log.read(known)) chunks.push(joined(batches.map(({ bytes }) => bytes)));
    const write: Duplex["_write"] = (_, __, done) => done();
    return new Duplex({
      write,
      read: function () {
        this.push(chunks.shift() ?? null);
      },
    });
  };
  return { directory: { entries: () => keeping }, openStream } as unknown as MeshNode;
}

const ask = (events: Position, ...keepers: (Log | "silent")[]) =>
  keepersWith(nodeBeside(keepers), { mesh: "shop", topic: "sales", events }, owner.id);

test("a keeper counts if it has all events, whatever else it has", async () => {
  const stopped = await logWith(5);
  const [complete, behind] = [await logWith(0), await logWith(0)];
  await copyLog(stopped, behind);
  await stopped.append(Buffer.from("another"));
  await copyLog(stopped, complete);
  const other = await openLog(new SimulatedDisk(), { id: testId(9) });
  await other.append(Buffer.from("by somebody else"));
  await copyLog(other, complete);
  const events = await everythingIn(stopped);
  expect(events.count).toBe(6);
  expect(await ask(events, complete, behind, await logWith(0), "silent")).toEqual([entryOf("shop", "office", 2).name]);
});

test("a keeper that has deleted the oldest events does not have them", async () => {
  const stopped = await logWith(30);
  const keeper = await logWith(0);
  await copyLog(stopped, keeper);
  expect(await ask(await everythingIn(stopped), keeper)).toHaveLength(1);
  expect(await keeper.retention.trim(500)).toBeGreaterThan(0);
  expect(await ask(await everythingIn(stopped), keeper)).toEqual([]);
  // The keeper has deleted old events that the stopped node still has. Once the stopped node has deleted them too, the
  // keeper again has a copy of every event on the stopped node.
  await stopped.retention.trim(300);
  expect(await ask(await everythingIn(stopped), keeper)).toHaveLength(1);
});

test("a writer that has started anew since is still the same writer", async () => {
  const disk = new SimulatedDisk();
  const stopped = await logWith(0);
  await copyLog(await logWith(3, disk), stopped);
  for (let incarnation = 0; incarnation < 5; incarnation++) await logWith(1, disk);
  const keeper = await logWith(0);
  await copyLog(await logWith(1, disk), keeper);
  expect(await ask(await everythingIn(stopped), keeper)).toHaveLength(1);
});
