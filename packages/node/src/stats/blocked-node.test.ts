/**
 * Tests that a stats subscriber learns afterwards how long a node's event loop was blocked. The node cannot report this
 * while it is blocked.
 */
import { afterAll, expect, test } from "vitest";
import { MemoryNodes } from "../testing/memory-nodes.js";

const nodes = new MemoryNodes();
afterAll(() => nodes.close());

test("a subscriber that comes back learns for how long the node was blocked meanwhile", async () => {
  const [watcher, blocked] = await nodes.pair();
  /**
   * Reads the blocked node's statistics `readings` times, and returns the longest event loop delay that they report.
   */
  const longest = async (readings: number) => {
    let longestMs = 0;
    for await (const { eventLoopDelayP99Ms = 0 } of watcher.watchStats(blocked.name, { intervalMs: 100 })) {
      longestMs = Math.max(longestMs, eventLoopDelayP99Ms);
      readings -= 1;
      if (readings === 0) break;
    }
    return longestMs;
  };
  await longest(3);
  for (const endMs = performance.now() + 1_500; performance.now() < endMs; );
  expect(await longest(10)).toBeGreaterThan(1_000);
});
