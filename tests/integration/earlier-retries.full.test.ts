/** Tests key filters, backoff and `giveUp` in a group whose leader or worker runs version 0.5.0. */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, expect, test } from "vitest";
import { hasCommit, packageOfCommit } from "../kit/earlier-version.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { Hosts } from "../kit/node-hosts.mjs";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const RELEASE = "2699efa6";
const KEYS = ["berlin/1", "paris/1", "berlin/2", "paris/2"];

const hosts = new Hosts();
afterEach(() => hosts.stop());

async function start(checkout: string, options: Record<string, unknown>) {
  const env = { TEST_LIBRARY: join(checkout, "packages/meshwork/dist/index.js") };
  const host = await hosts.spawn(env, undefined, join(ROOT, "tests/kit/job-node.mjs"));
  const seed: string = await host.call("start", 0, { options: { ...options, dataDir: temporaryDirectory() } });
  return { seed, call: (name: string, given = {}) => host.call(name, 0, given) };
}

test("a new leader serves a new worker its keys, and retries the failures of an earlier worker", async ({ skip }) => {
  if (!hasCommit(RELEASE)) skip(`commit ${RELEASE} is missing`);
  const keeper = await start(ROOT, { type: "keeper", keep: ["jobs"] });
  const earlier = await start(await packageOfCommit(RELEASE), { type: "worker", seeds: [keeper.seed] });
  await keeper.call("append", { keys: KEYS });
  await keeper.call("work", { options: { key: "berlin/#" } });
  await expect.poll(() => keeper.call("done")).toEqual(["berlin/1", "berlin/2"]);
  await earlier.call("work", { failures: 1 });
  await expect.poll(() => earlier.call("done")).toEqual(["paris/1", "paris/2"]);
});

test("under an earlier leader, a worker with a filter gets no jobs, and workers warn", async ({ skip }) => {
  if (!hasCommit(RELEASE)) skip(`commit ${RELEASE} is missing`);
  const keeper = await start(await packageOfCommit(RELEASE), { type: "keeper", keep: ["jobs"] });
  const worker = await start(ROOT, { type: "worker", seeds: [keeper.seed] });
  await keeper.call("append", { keys: KEYS });
  await worker.call("work", { options: { key: "berlin/#" } });
  await expect.poll(() => worker.call("warnings")).toContain("knows no key filters");
  expect(await worker.call("done")).toEqual([]);
  await worker.call("work", { options: { backoff: { firstMs: 500 } }, failures: 1 });
  await expect.poll(() => worker.call("done")).toEqual(KEYS.toSorted());
  expect(await worker.call("warnings")).toContain("ignores backoff, retryAfter and giveUp");
});
