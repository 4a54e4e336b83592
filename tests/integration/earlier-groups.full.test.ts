/** Tests that distant workers and leaders of different versions form one group, although only the new ones prefetch. */
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterEach, expect, onTestFinished, test } from "vitest";
import { startDelayRelay } from "../../bench/lib/delay-relay.mjs";
import { COMMITS_WITH_TOPICS, hasCommit, packageOfCommit } from "../kit/earlier-version.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { Hosts } from "../kit/node-hosts.mjs";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const COMMITS_WITH_GROUPS = COMMITS_WITH_TOPICS.slice(COMMITS_WITH_TOPICS.indexOf("45e3e005"));
const EVENTS = 500;

const hosts = new Hosts();
afterEach(() => hosts.stop());

async function start(checkout: string, options: Record<string, unknown>) {
  const env = { BENCH_LIBRARY: join(checkout, "packages/meshwork/dist/index.js") };
  const host = await hosts.spawn(env, undefined, join(ROOT, "bench/lib/group-node.mjs"));
  const seed: string = await host.call("start", 0, { options: { ...options, dataDir: temporaryDirectory() } });
  return { host, seed };
}

test.for(COMMITS_WITH_GROUPS.flatMap((commit) => ["leader", "worker"].map((role) => [role, commit] as const)))(
  "a distant worker runs each job once if the %s has the commit %s",
  async ([role, commit], { skip }) => {
    if (!hasCommit(commit)) skip(`commit ${commit} is missing`);
    const earlier = await packageOfCommit(commit);
    const keeper = await start(role === "leader" ? earlier : ROOT, { type: "keeper", bind: "127.0.0.1:0" });
    await keeper.host.call("fill", 0, { events: EVENTS });
    const [, id, port] = /^(\w+)@.*:(\d+)$/.exec(keeper.seed)!;
    const relay = await startDelayRelay(Number(port), 10).catch(() => skip("the machine lacks the address ::1"));
    onTestFinished(relay.close);
    const seeds = [`${id}@${relay.address}`];
    const { host } = await start(role === "worker" ? earlier : ROOT, { type: "worker", bind: "[::1]:0", seeds });
    await host.call("join", 0, { options: { group: "fraud" } });
    await expect.poll(() => host.call("count", 0)).toBe(EVENTS);
    await host.call("leave", 0);
    expect([await host.call("count", 0), host.errors, keeper.host.errors]).toEqual([EVENTS, [], []]);
  },
);
