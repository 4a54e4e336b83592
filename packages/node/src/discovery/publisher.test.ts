import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { Reach } from "./discovery.js";
import { Publisher } from "./publisher.js";

beforeEach(() => vi.useFakeTimers());
afterEach(() => vi.useRealTimers());

const reach = (port: number): Reach => ({ addresses: [`127.0.0.1:${port}`], relayUrl: undefined });

test("addresses are published when they change, periodically, and again after a failure", async () => {
  const published: string[] = [];
  let fails = false;
  const publish = async ({ addresses }: Reach) => {
    published.push(addresses.join());
    if (fails) throw new Error("planted");
  };
  const onFailed = vi.fn();
  const publisher = new Publisher({ publish, republishMs: 60_000 }, (why) => why && onFailed());
  publisher.publish(reach(1));
  publisher.publish(reach(1));
  publisher.publish(reach(2));
  await vi.advanceTimersByTimeAsync(59_000);
  expect(published).toEqual(["127.0.0.1:1", "127.0.0.1:2"]);
  fails = true;
  await vi.advanceTimersByTimeAsync(1_000);
  expect([published.length, onFailed.mock.calls.length]).toEqual([3, 1]);
  await vi.advanceTimersByTimeAsync(2_000 + 4_000);
  expect(published).toHaveLength(5);
  fails = false;
  await vi.advanceTimersByTimeAsync(8_000);
  publisher.stop();
  await vi.advanceTimersByTimeAsync(600_000);
  expect([published.length, vi.getTimerCount()]).toEqual([6, 0]);
});
