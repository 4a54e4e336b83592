import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { REAL_CLOCK } from "./clock.js";
import { Serial } from "./serial.js";
import { sleep } from "./timers.js";

const WRITE_MS = 10;

beforeEach(() => void vi.useFakeTimers({ now: 0 }));
afterEach(() => void vi.useRealTimers());

async function finish<T>(work: Promise<T>): Promise<T> {
  await vi.runAllTimersAsync();
  return work;
}

test.each([
  { rule: "a single request starts a write at once", requests: [0], writes: [0], answers: ["stored at 10"] },
  {
    rule: "requests that arrive during a write wait for it, and share the next write",
    requests: [0, 3, 6],
    writes: [0, 10],
    answers: ["stored at 10", "stored at 20", "stored at 20"],
  },
  {
    rule: "a request during the second write causes a third write",
    requests: [0, 3, 13],
    writes: [0, 10, 20],
    answers: ["stored at 10", "stored at 20", "stored at 30"],
  },
  {
    rule: "a request after a pause gets its own write",
    requests: [0, 25],
    writes: [0, 25],
    answers: ["stored at 10", "stored at 35"],
  },
  {
    rule: "a failed write rejects all requests that share it, and the next write still runs",
    requests: [0, 3, 6, 13],
    failsAtMs: 10,
    writes: [0, 10, 20],
    answers: ["stored at 10", "failed at 20", "failed at 20", "stored at 30"],
  },
])("$rule", async ({ requests, failsAtMs, writes, answers }) => {
  const begunAtMs: number[] = [];
  const shared = new Serial(async () => {
    begunAtMs.push(Date.now());
    await sleep(REAL_CLOCK, WRITE_MS);
    if (begunAtMs.at(-1) === failsAtMs) throw new Error("the disk is full");
  });
  const request = async (atMs: number) => {
    await sleep(REAL_CLOCK, atMs);
    const outcome = await shared.request().then(
      () => "stored",
      () => "failed",
    );
    return `${outcome} at ${Date.now()}`;
  };
  expect(await finish(Promise.all(requests.map(request)))).toEqual(answers);
  expect(begunAtMs).toEqual(writes);
});

test("requests of the same turn share one write, which sees the last state", async () => {
  let state = 0;
  const stored: number[] = [];
  const shared = new Serial(async () => void stored.push(state));
  const change = () => {
    state++;
    return shared.request();
  };
  await Promise.all([change(), change(), change()]);
  expect(stored).toEqual([3]);
});

test("idle waits for the running write and the next one, and resolves although they fail", async () => {
  const shared = new Serial(() =>
    sleep(REAL_CLOCK, WRITE_MS).then(() => Promise.reject(new Error("the disk is full"))),
  );
  await shared.idle();
  shared.request().catch(() => {});
  await vi.advanceTimersByTimeAsync(1);
  shared.request().catch(() => {});
  expect(await finish(shared.idle().then(() => Date.now()))).toBe(2 * WRITE_MS);
});

test("other tasks wait in the same queue as the shared task", async () => {
  const serial = new Serial(() => sleep(REAL_CLOCK, WRITE_MS));
  const tasks = [serial.run(() => Date.now()), serial.request(), serial.run(() => Date.now())];
  expect(await finish(Promise.all(tasks))).toEqual([0, undefined, WRITE_MS]);
});
