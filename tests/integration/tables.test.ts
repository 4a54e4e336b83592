/** Tests a table that two tills change while the keeper is down and their clocks are two hours apart. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { linesOf } from "../kit/processes.mjs";

const LIBRARY = pathToFileURL(join(import.meta.dirname, "../../packages/meshwork/dist/index.js")).href;
const HOUR_MS = 3_600_000;

/**
 * Starts a process that opens a table. The process changes keys on request, and prints the whole table after each
 * change.
 */
async function openTable(options: object, skewMs: number) {
  const source = `
    const now = Date.now;
    Date.now = () => now() + ${skewMs};
    const { startNode } = await import(${JSON.stringify(LIBRARY)});
    const node = await startNode(${JSON.stringify({ mesh: "shop", ...options })});
    const table = await node.table("prices");
    const show = () => console.log(JSON.stringify({ seed: node.seed, prices: Object.fromEntries([...table].sort()) }));
    table.onChange(show);
    show();
    process.on("message", async ({ keys, value }) => {
      await Promise.all(keys.map((key) => table.set(key, value)));
      process.send("set");
    });`;
  const child = spawn(process.execPath, ["--input-type=module", "--eval", source], {
    stdio: ["ignore", "pipe", "inherit", "ipc"],
  });
  killOnExit(child);
  const lines = linesOf(child.stdout!);
  const last = () => JSON.parse(lines.at(-1) ?? "{}") as { seed?: string; prices?: Record<string, string> };
  await expect.poll(last, { timeout: 60_000 }).toHaveProperty("seed");
  return {
    last,
    set: async (keys: readonly string[], value: string) => {
      child.send({ keys, value });
      await once(child, "message");
    },
    kill: async () => {
      child.kill("SIGKILL");
      await once(child, "exit");
    },
  };
}

test("nodes that set 50 prices offline end with the same ones, and a later change always wins", async () => {
  const office = { type: "office", keep: ["prices"], dataDir: temporaryDirectory() };
  const first = await openTable({ ...office, seeds: [] }, 0);
  const seeds = [first.last().seed!];
  const ahead = await openTable({ type: "till", dataDir: temporaryDirectory(), seeds }, HOUR_MS);
  const behind = await openTable({ type: "till", dataDir: temporaryDirectory(), seeds }, -HOUR_MS);
  const keys = Array.from({ length: 50 }, (_, n) => `item ${n}`);
  await first.kill();
  // Both tills keep the keeper's time, so the true order decides. The pauses exceed the error of a comparison.
  await ahead.set(keys, "ahead");
  await sleep(1_500);
  await behind.set(keys, "behind");
  await sleep(1_500);
  await ahead.set(keys.slice(0, 9), "again");
  const second = await openTable({ ...office, seeds: [ahead.last().seed!] }, 0);
  const expected = Object.fromEntries(keys.map((key, n) => [key, n < 9 ? "again" : "behind"]));
  for (const table of [second, ahead, behind])
    await expect.poll(() => table.last().prices, { timeout: 60_000 }).toEqual(expected);
  await behind.set(["item 1"], "later");
  for (const table of [second, ahead, behind])
    await expect.poll(() => table.last().prices, { timeout: 60_000 }).toEqual({ ...expected, "item 1": "later" });
}, 240_000);
