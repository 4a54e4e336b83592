/**
 * Measures the memory that a keeper needs for each group that has finished all events, and whose worker waits for more.
 * The last release is measured in the same way. The keeper and the worker run in separate processes.
 */
import { fileURLToPath } from "node:url";
import { hasCommit, packageOfCommit } from "../tests/kit/earlier-version.mjs";
import { Hosts } from "../tests/kit/node-hosts.mjs";
import { sleep } from "../tests/kit/wait.mjs";
import { startProcess } from "./groups.mjs";
import { GOAL_BASE, RELEASE } from "./lib/versions.mjs";

export const title = "The memory of an idle group at its keeper";
/** Many tiny events are expensive, because each decoded event is far larger than its bytes. */
export const options = { groups: 24, events: 2_000, bytes: 10 };

const GOAL_KB = 625;
const SETTLE_MS = 2_000;
const POLL_MS = 20;

export async function run({ log, options }) {
  const hasRelease = hasCommit(RELEASE.commit);
  const own = await measure(fileURLToPath(new URL("..", import.meta.url)), options);
  log(`this version holds ${own.held} kB for each group`);
  const release = hasRelease ? await measure(await packageOfCommit(RELEASE.commit), options) : undefined;
  const base = hasCommit(GOAL_BASE.commit)
    ? await measure(await packageOfCommit(GOAL_BASE.commit), options)
    : undefined;
  return {
    figures: {
      ...{ heldKB: own.held, residentKB: own.rss },
      ...(release && { releaseHeldKB: release.held, releaseResidentKB: release.rss }),
      ...(base && { baseHeldKB: base.held }),
    },
    checks: [{ id: `an idle group holds ≤ ${GOAL_KB} kB`, ok: own.held <= GOAL_KB }],
    goals: base
      ? [{ id: `an idle group holds ≤ a quarter of ${GOAL_BASE.version}'s`, ok: own.held <= base.held / 4 }]
      : [],
    skipped: hasRelease ? [] : [{ id: "release", reason: "needs the history of git" }],
    peers: release && { meshwork: RELEASE.version },
  };
}

/** Returns the growth of the keeper's memory for each further group, in kB. */
async function measure(checkout, { groups, events, bytes }) {
  const hosts = new Hosts();
  try {
    const keeper = await startProcess(hosts, checkout, { type: "keeper", bind: "127.0.0.1:0" });
    await keeper.ask("fill", { events, bytes });
    const worker = await startProcess(hosts, checkout, { type: "worker", seeds: [keeper.seed] });
    const memoryWith = async (prefix, count) => {
      for (let number = 0; number < count; number++) {
        await worker.ask("join", { options: { group: `${prefix}${number}`, parallel: 256 } });
        while ((await worker.ask("count")) < events) await sleep(POLL_MS);
      }
      await sleep(SETTLE_MS);
      return keeper.ask("memory");
    };
    // The first groups are not counted, because the code is still being compiled then.
    const before = await memoryWith("first", 4);
    const after = await memoryWith("idle", groups);
    const each = (field) => Math.round((after[field] - before[field]) / groups / 1_000);
    return { held: each("held"), rss: each("rss") };
  } finally {
    await hosts.stop();
  }
}
