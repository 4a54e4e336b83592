/** Tests delayed jobs in a mesh with nodes of 0.5.0, which know nothing of delays. */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, expect, test } from "vitest";
import { hasCommit, packageOfCommit } from "../kit/earlier-version.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { Hosts } from "../kit/node-hosts.mjs";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const COMMIT = "2699efa6";
const HOUR_MS = 3_600_000;

const hosts = new Hosts();
afterEach(() => hosts.stop());

async function start(checkout: string, type: string, seeds: string[] = []) {
  const env = { BENCH_LIBRARY: join(checkout, "packages/meshwork/dist/index.js") };
  const host = await hosts.spawn(env, undefined, join(ROOT, "bench/lib/delay-node.mjs"));
  const ask = (kind: string, input = {}) => host.call(kind, 0, input);
  const seed: string = await ask("start", { options: { type, seeds, dataDir: temporaryDirectory() } });
  return { ask, seed };
}

test("old nodes run, read and copy delayed jobs, and an old keeper causes a warning and loses no job", async ({
  skip,
}) => {
  if (!hasCommit(COMMIT)) skip(`commit ${COMMIT} is missing`);
  const earlier = await packageOfCommit(COMMIT);
  const keeper = await start(ROOT, "keeper");
  const [writer, worker] = await Promise.all([
    start(ROOT, "writer", [keeper.seed]),
    start(earlier, "worker", [keeper.seed]),
  ]);
  await worker.ask("join", { options: {} });
  await writer.ask("fill", { count: 2, delayMs: HOUR_MS });
  await writer.ask("fill", { count: 1, delayMs: 500 });
  await expect.poll(() => keeper.ask("group")).toMatchObject({ done: 1, waiting: 0, delayed: 2 });
  expect(await worker.ask("plainCount")).toBe(1);
  const bodies = Array(3).fill("x".repeat(100));
  expect(await worker.ask("bodies")).toEqual(bodies);

  const oldKeeper = await start(earlier, "keeper", [keeper.seed, worker.seed]);
  for (const { ask } of [keeper, writer])
    await expect.poll(async () => `${await ask("warnings")}`).toContain("would run delayed jobs too early");
  await expect(writer.ask("fill", { count: 1, delayMs: HOUR_MS })).rejects.toMatchObject({ code: "MESH_E_REFUSED" });
  expect(await oldKeeper.ask("bodies")).toEqual(bodies);
  expect(await worker.ask("plainCount")).toBe(1);

  await keeper.ask("close");
  await expect.poll(() => worker.ask("plainCount")).toBeGreaterThanOrEqual(3);
});
