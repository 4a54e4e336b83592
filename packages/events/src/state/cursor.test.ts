/** Runs the same tests of `Cursor` against its two stores, `RecordStore` and `CursorFiles`. */
import { Incarnations, Position, positionToText } from "@meshwork/log";
import { SimulatedDisk } from "@meshwork/log/testing";
import { groupsTopicOf } from "@meshwork/protocol";
import { Random } from "@meshwork/protocol/testing";
import { describe, expect, test } from "vitest";
import { VirtualMesh } from "../testing/index.js";
import { Cursor, type CursorStore } from "./cursor.js";
import { CursorFiles } from "./cursor-files.js";
import { RecordStore } from "./record-store.js";
import { recordKey } from "./records.js";

const NAME = { client: "till", topic: "shop/sales", name: "billing" };
const INCARNATION = "0123456789ab";

/** Returns the position with these ranges of events. "a1-3 b2-2" names events 1 to 3 of writer a, and event 2 of b. */
function positionOf(ranges: string): Position {
  const position = new Position(new Incarnations());
  for (const [, letter, first, last] of ranges.matchAll(/([a-f])(\d+)-(\d+)/g))
    addEvents(position, letter!.repeat(16), Number(first), Number(last));
  return position;
}

function addEvents(position: Position, writer: string, first: number, last: number): void {
  position.incarnations.learn(writer, INCARNATION, { from: 1, previous: undefined });
  position.add(writer, INCARNATION, first, last);
}

const textOf = (position: Position | undefined) => position && positionToText(position);
const expectPosition = (position: Position | undefined, ranges: string) =>
  expect(textOf(position)).toBe(textOf(positionOf(ranges)));

interface Opened {
  readonly store: CursorStore;
  /** The position is undefined if the store has no cursor. */
  readonly position: Position | undefined;
}

interface Machine {
  /** Simulates a power failure if a process is running, and then opens the store in a new process. */
  restart(): Promise<Opened>;
  setFull(isFull: boolean): void;
}

function withRecords(mesh: VirtualMesh, name: string, copies: number): Machine {
  mesh.start("office", { keep: ["sales"] });
  const machine = mesh.machine(name);
  return {
    restart: async () => {
      machine.node?.crash({ losesPower: true });
      // Set the wall clock back at each restart, to test that a cursor that is saved later still replaces the cursor
      // saved before.
      machine.clockErrorMs -= 60_000;
      const { events } = mesh.start(name);
      const records = events.topic(groupsTopicOf("sales"));
      const store = new RecordStore({ records, key: recordKey("reader", NAME.name), clock: events.clock, copies });
      return { store, position: (await store.load())?.done };
    },
    setFull: (isFull) => machine.drive.setFull(isFull),
  };
}

async function openFiles(disk: SimulatedDisk): Promise<Opened> {
  const [found] = (await CursorFiles.loadAll(disk)).cursors;
  return { store: found?.files ?? new CursorFiles(disk, NAME), position: found?.position };
}

function withFiles(mesh: VirtualMesh): Machine {
  let disk = new SimulatedDisk(mesh.random.fork());
  return {
    restart: () => {
      disk = disk.crash();
      return openFiles(disk);
    },
    setFull: (isFull) => {
      disk.capacityBytes = isFull ? 0 : Number.POSITIVE_INFINITY;
    },
  };
}

async function openCursor(machine: Machine): Promise<Cursor> {
  const { store, position } = await machine.restart();
  return new Cursor(store, position);
}

describe.each([
  ["a record at a keeper", (mesh: VirtualMesh) => withRecords(mesh, "office", 0)],
  ["a record of a node that is not a keeper", (mesh: VirtualMesh) => withRecords(mesh, "till", 1)],
  ["a pair of files", withFiles],
])("a cursor in %s", (_, machineIn) => {
  const run = (body: (machine: Machine, mesh: VirtualMesh) => Promise<void>) =>
    VirtualMesh.test((mesh) => body(machineIn(mesh), mesh));

  test.each([
    ["a later confirmation moves the position on", ["a1-2", "a1-5"], "a1-5"],
    ["an earlier confirmation does not move the position back", ["a1-5", "a1-2"], "a1-5"],
    ["the confirmations of several writers add up", ["a1-2", "b1-3"], "a1-2 b1-3"],
    ["a gap stays open", ["a1-2", "a5-6"], "a1-2 a5-6"],
    ["a confirmation can close a gap", ["a1-2 a5-6", "a3-4"], "a1-6"],
    ["an empty confirmation changes nothing", ["a1-2", ""], "a1-2"],
  ])("rule 1: %s, also across restarts", (_, confirmations, expected) =>
    run(async (machine) => {
      for (const ranges of confirmations) await (await openCursor(machine)).confirm(positionOf(ranges));
      expectPosition((await machine.restart()).position, expected);
    }),
  );

  test("rule 1: a reset removes the cursor, and a later confirmation does not bring the old position back", () =>
    run(async (machine) => {
      const cursor = await openCursor(machine);
      for (const ranges of ["a1-4", "a1-5"]) await cursor.confirm(positionOf(ranges));
      await cursor.reset();
      expectPosition(cursor.position, "");
      await cursor.confirm(positionOf("b1-1"));
      const again = await openCursor(machine);
      expectPosition(again.position, "b1-1");
      await again.reset();
      expect((await machine.restart()).position).toBeUndefined();
      await (await openCursor(machine)).confirm(positionOf("c1-1"));
      expectPosition((await machine.restart()).position, "c1-1");
    }));

  test("rule 1: a reset also counts if a confirmation follows before it is stored", () =>
    run(async (machine) => {
      const cursor = await openCursor(machine);
      await Promise.all([cursor.confirm(positionOf("a1-4")), cursor.confirm(positionOf("a1-5"))]);
      await Promise.all([cursor.confirm(positionOf("a1-6")), cursor.reset(), cursor.confirm(positionOf("b1-1"))]);
      expectPosition((await machine.restart()).position, "b1-1");
    }));

  test("rule 2: one write runs at a time, and confirmations that arrive meanwhile share the next write", () =>
    run(async (machine, mesh) => {
      const { store } = await machine.restart();
      const steps: string[] = [];
      const save = async (position: Position) => {
        steps.push(`begins ${position.count}`);
        await mesh.sleep(10);
        await store.save(position);
        steps.push(`ends ${position.count}`);
      };
      const cursor = new Cursor({ save, remove: () => store.remove() });
      for (const ranges of ["a1-1", "a1-2", "a1-3"]) {
        void cursor.confirm(positionOf(ranges));
        expectPosition(cursor.position, ranges);
        await mesh.sleep(1);
      }
      await cursor.idle();
      expect(steps).toEqual(["begins 1", "ends 1", "begins 3", "ends 3"]);
      expectPosition((await machine.restart()).position, "a1-3");
    }));

  test("rule 3: a power failure right after confirm has resolved does not lose the position", () =>
    run(async (machine) => {
      let cursor = await openCursor(machine);
      for (let n = 1; n <= 5; n++) {
        await cursor.confirm(positionOf(`a1-${n}`));
        cursor = await openCursor(machine);
        expectPosition(cursor.position, `a1-${n}`);
      }
    }));

  test("rule 3: confirm rejects if the disk is full, and the next write also stores that confirmation", () =>
    run(async (machine) => {
      const cursor = await openCursor(machine);
      await cursor.confirm(positionOf("a1-1"));
      machine.setFull(true);
      await expect(cursor.confirm(positionOf("b1-1"))).rejects.toThrow();
      machine.setFull(false);
      await cursor.confirm(positionOf("c1-1"));
      expectPosition((await machine.restart()).position, "a1-1 b1-1 c1-1");
    }));
});

test("a crash at any operation of a write leaves the old or the new position in the files", async () => {
  // Each position is stored as a line that is longer than a disk sector, so a crash can leave the line partly written.
  const positionAt = (n: number) => {
    const position = new Position();
    for (let writer = 0; writer < 40; writer++) addEvents(position, String(writer).padStart(16, "0"), 1, n);
    return position;
  };
  // A cursor is stored in two files. The first two writes create these files, and each later write replaces one of
  // them.
  for (let write = 1; write <= 4; write++) {
    const allowed = [write === 1 ? undefined : textOf(positionAt(write - 1)), textOf(positionAt(write))];
    for (let seed = 1; seed <= 5; seed++) {
      for (let operations = 0, isStored = false; !isStored; operations++) {
        const what = `write ${write}, seed ${seed}, crash after ${operations} operations`;
        const disk = new SimulatedDisk(new Random(seed, operations));
        const cursor = new Cursor(new CursorFiles(disk, NAME));
        for (let n = 1; n < write; n++) await cursor.confirm(positionAt(n));
        disk.crashAfter = operations;
        isStored = await cursor.confirm(positionAt(write)).then(
          () => true,
          () => false,
        );
        expect(isStored && operations === 0, what).toBe(false);
        const survivor = disk.crash();
        const { store, position } = await openFiles(survivor);
        expect(isStored ? allowed.slice(1) : allowed, what).toContain(textOf(position));
        await new Cursor(store, position).confirm(positionAt(9));
        expect(textOf((await openFiles(survivor.crash())).position), what).toBe(textOf(positionAt(9)));
      }
    }
  }
});

test("a damaged file falls back to the other file, and a cursor without a whole file counts as lost", async () => {
  const disk = new SimulatedDisk(new Random(1));
  const cursor = new Cursor(new CursorFiles(disk, NAME));
  for (const ranges of ["a1-1", "a1-2"]) await cursor.confirm(positionOf(ranges));
  const [older, newer] = await disk.list();
  disk.damage(newer!, 20);
  expectPosition((await openFiles(disk)).position, "a1-1");
  expect((await CursorFiles.loadAll(disk)).lost).toBe(0);
  disk.damage(older!, 20);
  const { cursors, lost } = await CursorFiles.loadAll(disk);
  expect([cursors, lost > 0]).toEqual([[], true]);
});
