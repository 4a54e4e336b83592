/**
 * Tests that a subscriber to a node's statistics sees changes of that node's neighbours, although each update contains
 * only the values that have changed.
 */
import { afterAll, expect, test } from "vitest";
import { MemoryNodes } from "../testing/memory-nodes.js";

const nodes = new MemoryNodes();
afterAll(() => nodes.close());

test("a subscriber learns of neighbours that come later", async () => {
  const [watcher, watched] = await nodes.pair();
  const figures = watcher.watchStats(watched.id, { intervalMs: 250 });
  const neighbors = async () => (await figures.next()).value?.activeViews.m;
  expect(await neighbors()).toEqual([watcher.id]);
  const newcomer = await nodes.start("c", { seeds: [watched.seed] });
  await expect.poll(() => watched.neighbors()).toContain(newcomer.id);
  // Skip outdated stats, because up to four older updates may still be queued.
  for (let reading = 0; reading < 8; reading += 1) await neighbors();
  expect(await neighbors()).toContain(newcomer.id);
  await figures.return?.();
});
