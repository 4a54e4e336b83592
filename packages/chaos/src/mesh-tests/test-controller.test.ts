/**
 * Tests the controller of test runs with a fake process. The controller must allow one run at a time, and report the
 * run's progress and end.
 */
import { expect, test } from "vitest";
import { MESH_TESTS } from "./index.js";
import { type StartTests, TestController, type TestMessage } from "./test-controller.js";

/** Creates a fake test process. The test decides which messages it sends and when it ends. */
function fakeProcess() {
  const orders: Parameters<StartTests>[0][] = [];
  let say: (message: TestMessage) => void = () => {};
  let end: (reason: string | undefined) => void = () => {};
  let stops = 0;
  const start: StartTests = (order, onMessage) => {
    orders.push(order);
    say = onMessage;
    const ended = new Promise<string | undefined>((resolve) => {
      end = resolve;
    });
    return {
      ended,
      stop: () => {
        stops += 1;
        end("SIGTERM");
      },
    };
  };
  return {
    start,
    orders,
    say: (message: TestMessage) => say(message),
    end: (reason?: string) => end(reason),
    stops: () => stops,
  };
}

const settled = () => new Promise((resolve) => setImmediate(resolve));
const result = (name: string, outcome: "passed" | "failed") => ({ name, outcome, detail: "", reasons: [], tookMs: 5 });

test("a run shows its progress and ends with its counts; no second run starts meanwhile", async () => {
  const fake = fakeProcess();
  const controller = new TestController(fake.start);
  expect(controller.start(["unknown-tag", "framer-truncation"], 7)).toMatchObject({
    id: 1,
    state: "running",
    current: null,
  });
  expect(fake.orders).toEqual([{ tests: ["framer-truncation", "unknown-tag"], seed: 7 }]);
  expect(controller.start([])).toBeUndefined();
  fake.say({ kind: "started", test: "framer-truncation" });
  for (let line = 0; line < 20; line++) fake.say({ kind: "progress", test: "framer-truncation", text: `${line}` });
  expect(controller.run(1)?.current).toMatchObject({ test: "framer-truncation", expectedMs: 500 });
  expect(controller.run(1)?.current?.progress).toEqual(["12", "13", "14", "15", "16", "17", "18", "19"]);
  fake.say({ kind: "result", result: result("framer-truncation", "passed") });
  fake.say({ kind: "result", result: result("unknown-tag", "failed") });
  fake.say({ kind: "done" });
  fake.end();
  await settled();
  expect(controller.runs()).toMatchObject([
    { state: "done", current: null, counts: { passed: 1, failed: 1 }, error: null },
  ]);
  expect(controller.start([])?.tests).toEqual(MESH_TESTS.map(({ name }) => name));
});

test("a run fails if its process ends early, and is stopped if the process was told to end", async () => {
  const fake = fakeProcess();
  const controller = new TestController(fake.start);
  controller.start(["unknown-tag"]);
  fake.end("exit code 1");
  await settled();
  expect(controller.run(1)).toMatchObject({ state: "failed", error: "exit code 1" });
  controller.start(["unknown-tag"]);
  expect(await controller.stop(2)).toMatchObject({ state: "stopped", error: null });
  expect([fake.stops(), await controller.stop(3)]).toEqual([1, undefined]);
  controller.start(["unknown-tag"]);
  await controller.close();
  expect([fake.stops(), controller.run(3)?.state]).toEqual([2, "stopped"]);
});

test("each message, start, stop and end counts as a change; reading does not", async () => {
  const fake = fakeProcess();
  const controller = new TestController(fake.start);
  let counted = controller.changes();
  const grows = async (what: string, happens: () => unknown) => {
    await happens();
    expect([what, controller.changes() > counted]).toEqual([what, true]);
    counted = controller.changes();
  };
  await grows("start", () => controller.start(["unknown-tag"]));
  await grows("started", () => fake.say({ kind: "started", test: "unknown-tag" }));
  await grows("progress", () => fake.say({ kind: "progress", test: "unknown-tag", text: "line" }));
  await grows("result", () => fake.say({ kind: "result", result: result("unknown-tag", "passed") }));
  await grows("end", async () => {
    fake.end();
    await settled();
  });
  expect([controller.runs().length, controller.run(1)?.state, controller.tests().length > 0]).toEqual([
    1,
    "done",
    true,
  ]);
  await controller.stop(1);
  expect(controller.changes()).toBe(counted);
  controller.start(["unknown-tag"]);
  counted = controller.changes();
  const stopped = controller.stop(2);
  expect([controller.run(2)?.state, controller.changes() > counted]).toEqual(["stopping", true]);
  counted = controller.changes();
  await stopped;
  expect([controller.run(2)?.state, controller.changes() > counted]).toEqual(["stopped", true]);
});

test("only the last twenty runs are kept, and unknown test names are reported", async () => {
  const fake = fakeProcess();
  const controller = new TestController(fake.start);
  for (let count = 0; count < 25; count++) {
    controller.start(["unknown-tag"]);
    fake.end();
    await settled();
  }
  expect([controller.sizes(), controller.runs()[0]?.id]).toEqual([{ testRuns: 20 }, 25]);
  expect([controller.stranger(["unknown-tag", "nonsense"]), controller.stranger([])]).toEqual(["nonsense", undefined]);
});
