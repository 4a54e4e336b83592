import { VirtualClock } from "@meshwork/log/testing";
import { expect, test } from "vitest";
import { SharedWrite } from "./shared-write.js";

const WRITE_MS = 10;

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
  const clock = new VirtualClock();
  const begunAtMs: number[] = [];
  const shared = new SharedWrite(async () => {
    begunAtMs.push(clock.nowMs());
    await clock.sleep(WRITE_MS);
    if (begunAtMs.at(-1) === failsAtMs) throw new Error("the disk is full");
  });
  const request = async (atMs: number) => {
    await clock.sleep(atMs);
    const outcome = await shared.request().then(
      () => "stored",
      () => "failed",
    );
    return `${outcome} at ${clock.nowMs()}`;
  };
  expect(await clock.runUntil(Promise.all(requests.map(request)), 100)).toEqual(answers);
  expect(begunAtMs).toEqual(writes);
});

test("requests of the same turn share one write, which sees the last state", async () => {
  let state = 0;
  const stored: number[] = [];
  const shared = new SharedWrite(async () => void stored.push(state));
  const change = () => {
    state++;
    return shared.request();
  };
  await Promise.all([change(), change(), change()]);
  expect(stored).toEqual([3]);
});

test("idle waits for the running write and the next one, and resolves although they fail", async () => {
  const clock = new VirtualClock();
  const shared = new SharedWrite(() => clock.sleep(WRITE_MS).then(() => Promise.reject(new Error("the disk is full"))));
  await shared.idle();
  shared.request().catch(() => {});
  await clock.run(1);
  shared.request().catch(() => {});
  await clock.runUntil(shared.idle(), 100);
  expect(clock.nowMs()).toBe(2 * WRITE_MS);
});
