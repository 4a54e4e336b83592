import { type Log, Position } from "@meshwork/log";
import { openLog, SimulatedDisk } from "@meshwork/log/testing";
import { Random } from "@meshwork/protocol/testing";
import { expect, test, vi } from "vitest";
import { OldestEvents } from "./oldest-events.js";

/** Returns a log in which event `n` was written at `n` ms. */
async function logOf(count: number): Promise<Log> {
  let now = 1;
  const log = await openLog(new SimulatedDisk(new Random(1)), { maxFileBytes: 2_000, now: () => now });
  for (; now <= count; now++) await log.append(Buffer.from("x"));
  return log;
}

/** Returns a group that has processed all events of the log except for the numbers in `events`. */
function lacking(log: Log, id: string, events: readonly number[]) {
  const [writer = ""] = log.seen.writers;
  const done = log.seen.copy();
  for (const n of events) done.remove(writer, log.seen.endsOf(writer)[0]!.incarnation, n, n);
  return { id, done, isOpen: events.length > 0 };
}

test("the search finds each group's oldest event, and resumes there when the group has done that event", async () => {
  const log = await logOf(200);
  const oldest = new OldestEvents();
  const read = vi.spyOn(log, "read");
  const timesOf = async (groups: Readonly<Record<string, readonly number[]>>) => {
    read.mockClear();
    const found = await oldest.of(
      log,
      Object.entries(groups).map(([id, events]) => lacking(log, id, events)),
    );
    return Object.fromEntries([...found].map(([id, { timeMs }]) => [id, timeMs]));
  };
  expect(await timesOf({ a: [3, 150], b: [5], c: [190, 200], d: [] })).toEqual({ a: 3, b: 5, c: 190 });
  expect(await timesOf({ a: [3], b: [5, 6], c: [190], d: [] })).toEqual({ a: 3, b: 5, c: 190 });
  expect(read).not.toHaveBeenCalled();
  expect(await timesOf({ a: [150], b: [6], c: [200], d: [1] })).toEqual({ a: 150, b: 6, c: 200, d: 1 });
  expect(await timesOf({ a: [], b: [7], c: [], new: [2, 4] })).toEqual({ b: 7, new: 2 });
  expect(await timesOf({ a: [199], b: [8], c: [200] })).toEqual({ a: 199, b: 8, c: 200 });
});

test("an event that the log has deleted is not the oldest any more", async () => {
  const log = await logOf(200);
  const oldest = new OldestEvents();
  const group = { id: "a", done: new Position(), isOpen: true };
  expect((await oldest.of(log, [group])).get("a")?.timeMs).toBe(1);
  await log.retention.trim(log.bytes / 2);
  const first = log.deleted.count + 1;
  expect(first).toBeGreaterThan(1);
  expect((await oldest.of(log, [group])).get("a")?.timeMs).toBe(first);
});
