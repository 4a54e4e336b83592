import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { FakeNode } from "../../test/fake-node.js";
import { ConsoleModel } from "../model/model.js";
import { AlertWatch } from "./alert-watch.js";

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

test("alerts are checked every 2 s while a client watches, at once when it begins, and every 10 s otherwise", async () => {
  const model = new ConsoleModel({
    node: new FakeNode().asNode,
    supervisor: undefined,
    demo: undefined,
    clock: { nowMs: () => performance.now(), wallMs: () => Date.now() },
  });
  const judged = vi.spyOn(model.alerts, "apply");
  const watch = new AlertWatch(model);
  await vi.advanceTimersByTimeAsync(2_000);
  expect(judged).toHaveBeenCalledTimes(1);
  await vi.advanceTimersByTimeAsync(30_000);
  expect(judged).toHaveBeenCalledTimes(4);
  await vi.advanceTimersByTimeAsync(5_000);
  const release = model.live.attention.hold();
  await vi.advanceTimersByTimeAsync(0);
  expect(judged).toHaveBeenCalledTimes(5);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(judged).toHaveBeenCalledTimes(10);
  release();
  watch.close();
  await vi.advanceTimersByTimeAsync(60_000);
  expect(judged).toHaveBeenCalledTimes(10);
  model.close();
});
