import { expect, test } from "vitest";
import { MemoryNodes } from "../testing/memory-nodes.js";

test("a closed subscription no longer holds the connections to its neighbours", async () => {
  const nodes = new MemoryNodes();
  const [a, b] = await nodes.pair();
  const holds = () => [a, b].map((node) => node.stats().sizes.holds ?? 0);
  const before = Math.max(...holds());
  const subscriptions = [a, b].flatMap((node) =>
    Array.from({ length: 5 }, (_, job) => node.subscribe(`job-${job}`, () => {})),
  );
  await expect.poll(() => Math.min(...holds())).toBeGreaterThanOrEqual(5);
  for (const subscription of [...subscriptions]) subscription.close();
  await expect.poll(() => Math.max(...holds())).toBeLessThanOrEqual(before);
  await nodes.close();
});
