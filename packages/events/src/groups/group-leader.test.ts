import { type Clock, Position } from "@meshwork/log";
import { expect, test, vi } from "vitest";
import { GroupLeader, type GroupState, type GroupTopic, type LeaderJob } from "./group-leader.js";
import { GroupMemory } from "./group-memory.js";

const clock: Clock = {
  nowMs: () => Date.now(),
  after: (ms, run) => {
    const timer = setTimeout(run, ms);
    return () => clearTimeout(timer);
  },
};
async function* nothing() {}
const empty: GroupTopic = {
  load: async () => ({ done: new Position(), again: new Position(), members: [] }),
  save: async () => {},
  read: nothing,
  readAgain: nothing,
  others: nothing,
  deadLetter: async () => {},
  isGone: () => false,
};
const lead = (topic: Partial<GroupTopic>, memory = new GroupMemory()) =>
  new GroupLeader({
    clock,
    wallClock: Date.now,
    soon: (run) => run(),
    memory,
    topic: { ...empty, ...topic },
    onEnd: (error) => expect.fail(String(error)),
  });

test("a program that does not come back after a restart of all nodes takes part no more", async () => {
  vi.useFakeTimers();
  const saved: GroupState[] = [];
  const members = [{ member: "old", node: "worker" }];
  const leader = lead({
    load: async () => ({ done: new Position(), again: new Position(), members }),
    save: async (state) => void saved.push(state),
  });
  await vi.advanceTimersByTimeAsync(9_000);
  expect(saved).toEqual([]);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(saved.map((state) => state.members)).toEqual([[]]);
  vi.useRealTimers();
  await leader.stop();
});

test("groups whose programs are slow share a limited memory, and a new group still gets events", async () => {
  const MIB = 1024 * 1024;
  const body = new Uint8Array(0);
  async function* endless(): AsyncGenerator<LeaderJob> {
    const event = { key: undefined, bytes: MIB, body, headers: [], timeMs: 0, isAgain: false };
    for (let n = 0; ; n++) yield { ...event, id: String(n), addTo: () => {}, isIn: () => false };
  }
  const memory = new GroupMemory();
  const leaders = Array.from({ length: 20 }, () => lead({ read: endless }, memory));
  await expect.poll(() => memory.bytes).toBeGreaterThanOrEqual(256 * MIB);
  const late = lead({ read: endless }, memory);
  await expect.poll(() => late.size).toBe(1);
  expect(memory.bytes).toBeLessThan(280 * MIB);
  await Promise.all([...leaders, late].map((leader) => leader.stop()));
  expect(memory.bytes).toBe(0);
});
