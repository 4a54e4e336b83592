/**
 * Checks the health summary at the top of the console's page while faults are injected into a real cluster, one at a
 * time. Once the console has noticed a fault, the summary must not be green until the fault is repaired. It must turn
 * green soon after the repair.
 */
import { execFileSync } from "node:child_process";
import type { ClusterSummary, NodeList } from "@meshwork/console/api-types";
import { type MeshNode, startNode } from "meshwork";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Cluster, startCluster } from "../kit/cluster.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { eventually, sleep } from "../kit/wait.mjs";

const ROUNDS = 5;
/**
 * The console must notice a fault within `SEEN_MS`. The fault then lasts for `LASTING_MS`, and the summary must be
 * green within `OVER_MS` of the repair.
 */
const SEEN_MS = 15_000;
const LASTING_MS = 10_000;
const OVER_MS = 15_000;
/** Matches the warnings that other programs on the test machine can cause at any time. */
const OF_MACHINE = /^(Machine too busy|Console lags)/;

let cluster: Cluster;
const own: MeshNode[] = [];
let isBroken = false;
let calls: NodeJS.Timeout;

beforeAll(async () => {
  cluster = await startCluster(["--mesh", "m", "--types", "gateway=2,broker=2"]);
  const { url, token } = cluster;
  const [first] = await nodes("gateway");
  const start = async (type: string) => {
    const seeds = [`${first!.id}@${first!.addresses![0]}`];
    const settings = { mesh: "m", type, dataDir: temporaryDirectory(), seeds, sharedProcess: true };
    const node = await startNode({ ...settings, telemetry: { url, token } });
    own.push(node);
    return node;
  };
  (await start("payment")).handle("pay", () => {
    if (isBroken) throw new Error("database locked");
  });
  const shop = await start("shop");
  await shop.joined({ type: "payment" });
  calls = setInterval(() => void shop.request({ type: "payment" }, "pay", "order").catch(() => {}), 1_000);
});
afterAll(async () => {
  clearInterval(calls);
  await Promise.all(own.map((node) => node.close()));
  await cluster?.stop();
});

const nodes = async (type: string) =>
  (await cluster.api<NodeList>("/api/nodes")).nodes.filter((node) => node.live && node.type === type);
const sentence = async () => {
  const { state, text, names } = (await cluster.api<ClusterSummary>("/api/cluster")).health;
  return { isGreen: state === "good", isOfMachine: OF_MACHINE.test(text), text: [text, ...names].join(" ") };
};

/** Each function injects a fault, and returns a function that repairs it. */
const FAULTS: Readonly<Record<string, (round: number) => Promise<() => unknown>>> = {
  "a killed node": async (round) => {
    const { name, process: its } = (await nodes(round % 2 === 0 ? "broker" : "gateway"))[0]!;
    process.kill(its!.pid!, "SIGKILL");
    return () => cluster.api(`/api/nodes/${name}/restart`, { method: "POST" });
  },
  "a frozen node": async (round) => {
    const { pid } = (await nodes(round % 2 === 0 ? "gateway" : "broker"))[0]!.process!;
    process.kill(pid!, "SIGSTOP");
    return () => process.kill(pid!, "SIGCONT");
  },
  "a handler that fails": async () => {
    isBroken = true;
    return () => {
      isBroken = false;
    };
  },
  "a keeper whose files cannot grow": async (round) => {
    const { pid } = (await nodes("broker"))[round % 2]!.process!;
    const limit = (bytes: string) => execFileSync("prlimit", ["--pid", `${pid}`, `--fsize=${bytes}:`]);
    limit("0");
    return () => limit("unlimited");
  },
};

test("the sentence is never green while something is wrong, and soon after the repair it is", async () => {
  const wrong: string[] = [];
  const green = () => eventually("the sentence is green", async () => (await sentence()).isGreen);
  await green();
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const [what, breakIt] of Object.entries(FAULTS)) {
      const about = `round ${round}, ${what}`;
      const brokenMs = performance.now();
      const repair = await breakIt(round);
      let seenMs: number | undefined;
      for (;;) {
        const { isGreen, isOfMachine } = await sentence();
        const nowMs = performance.now();
        if (!isGreen && !isOfMachine) seenMs ??= nowMs;
        if (isGreen && seenMs !== undefined)
          wrong.push(`${about}: green again after ${Math.round(nowMs - brokenMs)} ms`);
        if (nowMs - (seenMs ?? brokenMs) > (seenMs === undefined ? SEEN_MS : LASTING_MS)) break;
        await sleep(200);
      }
      if (seenMs === undefined) wrong.push(`${about}: not seen within ${SEEN_MS} ms`);
      await repair();
      const repairedMs = performance.now();
      let last = { text: "", afterMs: 0 };
      for (let afterMs = 0; afterMs < OVER_MS + 5_000; afterMs = performance.now() - repairedMs) {
        const { isGreen, isOfMachine, text } = await sentence();
        if (!isGreen && !isOfMachine) last = { text, afterMs };
        await sleep(200);
      }
      const seen = seenMs === undefined ? "not seen" : `seen after ${Math.round(seenMs - brokenMs)} ms`;
      process.stdout.write(`${about}: ${seen}, over after ${Math.round(last.afterMs)} ms ${last.text}\n`);
      if (last.afterMs > OVER_MS) wrong.push(`${about}: ${Math.round(last.afterMs)} ms after the repair: ${last.text}`);
    }
  }
  expect(wrong).toEqual([]);
});
