import { Position, positionToText } from "@meshwork/log";
import { SimulatedDisk } from "@meshwork/log/testing";
import { encodeEvent } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import type { EventsHost } from "../host.js";
import { forgetConsumer, rewindConsumer } from "../programs/operator.js";
import { VirtualMesh, type VirtualNode } from "../testing/index.js";
import type { ReadEvent } from "../topics/reading/read-event.js";
import { appendTo } from "../topics/topic.js";
import { CursorFiles } from "./cursor-files.js";
import { GroupPosition } from "./group-position.js";
import { othersReadIncrements } from "./increments.js";
import { recordFromJson } from "./record-format.js";
import { RecordStore } from "./record-store.js";

const KEEP = { keep: ["sales"], fileBytes: 20_000 };
const KEY = "reader/billing";
const CHANGE = { topic: "sales", group: "billing", copies: 0 };
const INCARNATION = "0123456789ab";

/** Adds the next event of a writer. */
function advance(position: Position, number: number): Position {
  const writer = String(number).padStart(16, "0");
  position.incarnations.learn(writer, INCARNATION, { from: 1, previous: undefined });
  position.add(writer, INCARNATION, (position.endsOf(writer)[0]?.n ?? 0) + 1);
  return position;
}

function positionOf(writers: number): Position {
  const position = new Position();
  for (let number = 0; number < writers; number++) advance(position, number);
  return position;
}

async function open({ events }: VirtualNode, key = KEY) {
  const { clock, host } = events;
  const mayIncrement = () => othersReadIncrements(host);
  const store = new RecordStore({ records: events.topic("mesh.groups.sales"), key, clock, copies: 0, mayIncrement });
  return { store, known: await store.load() };
}

async function recordsOf({ events }: VirtualNode, key?: string): Promise<ReadEvent[]> {
  const all: ReadEvent[] = [];
  for await (const batch of events.topic("mesh.groups.sales").read({ key, from: "disk" })) all.push(...batch);
  return all;
}

test.each([300, 3_000])("a confirmation costs about what has changed, with %i writers", (writers) =>
  VirtualMesh.test(async (mesh) => {
    const { store } = await open(mesh.start("office", KEEP));
    const position = positionOf(writers);
    await store.save(position);
    let bytes = 0;
    for (let n = 0; n < 520; n++)
      bytes += await store.saveGroup({ position: new GroupPosition(advance(position, n % writers)) });
    expect(bytes / 520).toBeLessThan(500);
  }),
);

test("no confirmation is lost by compactions and power failures, also beside an idle reader", () =>
  VirtualMesh.test(async (mesh) => {
    let office = mesh.start("office", KEEP);
    const [position, idle] = [positionOf(300), positionOf(300)];
    const other = await open(office, "reader/idle");
    for (let n = 0; n < 10; n++) await other.store.save(advance(idle, n));
    let written = 0;
    for (let round = 0; round < 12; round++) {
      const { store } = await open(office);
      for (let left = 1 + mesh.random.int(100); left > 0; left--, written++)
        await store.save(advance(position, mesh.random.int(300)));
      await mesh.sleep(mesh.random.pick([0, 20_000]));
      office.crash({ losesPower: true });
      office = mesh.start("office");
      expect(positionToText((await open(office)).known!.done)).toBe(positionToText(position));
    }
    expect(positionToText((await open(office, "reader/idle")).known!.done)).toBe(positionToText(idle));
    expect((await recordsOf(office)).length).toBeLessThan(written / 2);
  }));

test("a reader that stops in order leaves a whole record, which is all that earlier versions read", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEP);
    const [{ store }, position] = [await open(office), positionOf(300)];
    for (let n = 0; n < 5; n++) await store.save(advance(position, n));
    expect(await recordsOf(office, KEY)).toHaveLength(1);
    await store.finish();
    const newest = (await office.table("mesh.groups.sales")).get(KEY);
    expect(positionToText(recordFromJson(newest, 0)!.position.rest)).toBe(positionToText(position));
  }));

test.each([
  ["deletion", (node: VirtualNode) => forgetConsumer(node, "reader", CHANGE)],
  ["rewind", (node: VirtualNode) => rewindConsumer(node, "reader", CHANGE, 0)],
])("the increments from before a %s do not count, and a late whole record does not replace it", (_, change) =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEP);
    const [{ store }, position] = [await open(office), positionOf(300)];
    for (let n = 0; n < 5; n++) await store.save(advance(position, n));
    await mesh.sleep(1_000);
    await change(office);
    await store.finish();
    const [changed, late] = (await recordsOf(office, KEY)).slice(-2);
    expect(late!.changedAtMs).toBeLessThan(changed!.changedAtMs);
    const next = await open(office);
    expect(next.known?.done.count ?? 0).toBe(0);
    await next.store.save(positionOf(1));
    expect((await open(office)).known!.done.count).toBe(1);
  }),
);

test("the increments of a group carry its parked keys, its retries and its running jobs", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEP);
    const { store } = await open(office, "group/ship");
    const slow = { done: positionOf(300), behind: 1 };
    const position = new GroupPosition(advance(positionOf(300), 7), [["slow", slow]]);
    const state = { position, skipped: positionOf(300), again: new Position(), members: [{ name: "a", node: "b" }] };
    await store.saveGroup(state);
    advance(position.rest, 8);
    advance(slow.done, 9);
    advance(state.again, 1);
    slow.behind = 2;
    expect(await store.saveGroup({ ...state, running: 3 })).toBeLessThan(400);
    const { known } = await open(office, "group/ship");
    expect(known).toMatchObject({ running: 3, members: state.members, skipped: { count: 300 }, again: { count: 1 } });
    expect(known!.position.behind).toBe(2);
    for (const key of [undefined, "slow"])
      expect(positionToText(known!.position.of(key))).toBe(positionToText(position.of(key)));
  }));

test("a reader of which a keeper has only increments is not taken for a new one", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEP);
    const body = Buffer.from(JSON.stringify({ begun: 1, done: positionToText(positionOf(1)) }));
    await appendTo(office.events.topic("mesh.groups.sales"), encodeEvent({ key: `${KEY}/3`, body }));
    expect((await open(office)).known?.done.count).toBe(0);
  }));

test.each([
  ["a keeper", { type: "office", record: { keeps: ["sales"] } }, false],
  ["a node of the same type", { type: "desk", record: {} }, false],
  ["a node of another type", { type: "truck", record: {} }, true],
])("%s of an earlier version decides whether records have to be whole", (_, entry, expected) => {
  const host = { self: { type: "desk" }, members: { entries: () => [entry] } } as unknown as EventsHost;
  expect(othersReadIncrements(host)).toBe(expected);
});

test("files take increments, and a crash at any moment loses no stored one", async () => {
  const name = { client: "till", topic: "shop/sales", name: "billing" };
  for (let operations = 0; operations < 150; operations++) {
    const disk = new SimulatedDisk(new Random(1, operations));
    const [files, position] = [new CursorFiles(disk, name), positionOf(100)];
    await files.save(position);
    disk.crashAfter = operations;
    let stored = position.count;
    try {
      for (let n = 0; n < 200; n++, stored++) await files.save(advance(position, n % 100));
    } catch {
      // The simulated crash makes a write fail. The test now checks what the disk still holds.
    }
    const [found] = (await CursorFiles.loadAll(disk.crash())).cursors;
    expect([stored, stored + 1]).toContain(found!.position.count);
  }
  const disk = new SimulatedDisk(new Random(1));
  const [files, position] = [new CursorFiles(disk, name), positionOf(300)];
  for (let n = 0; n < 10; n++) await files.save(advance(position, n));
  expect(await disk.list()).toHaveLength(1);
  await files.finish();
  expect(await disk.list()).toHaveLength(2);
});

const withParked = (keys: number, rest: number, each: number) =>
  new GroupPosition(
    positionOf(rest),
    Array.from({ length: keys }, (_, n) => [`${n}`, { done: positionOf(each), behind: 1 }]),
  );

test.each([
  [
    "a group keeps all keys that a leader can park",
    "group/g",
    [
      [64, 250, 240],
      [64, 251, 241],
    ],
    64,
    241,
  ],
  ["a reader has no parked keys", KEY, [[1, 3, 2]], 0, 2],
  ["too many parked keys are left out", "group/g", [[500, 3, 2]], 0, 2],
  ["too heavy parked keys are left out", "group/g", [[64, 600, 2]], 0, 2],
  [
    "the keys of one record do not multiply the writers of another",
    "group/g",
    [
      [1, 601, 600],
      [64, 3, 2],
    ],
    0,
    600,
  ],
] as const)("%s, and the events that are done for all keys stay done", (_, key, records, parked, done) =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEP);
    const { store } = await open(office, key);
    for (const [keys, rest, each] of records) await store.saveGroup({ position: withParked(keys, rest, each) });
    const { known } = await open(office, key);
    expect([known!.position.parked.size, known!.done.count]).toEqual([parked, done]);
  }),
);
