/**
 * Measures single parts of a node beside their alternatives. These figures are the reasons for choices in
 * docs/dependencies.md and docs/internals/architecture.md.
 */
import { execFileSync } from "node:child_process";
import { generateKeyPairSync, sign, verify } from "node:crypto";
import { startNode } from "@meshwork/node";
import { findNativeKeys } from "@meshwork/transport/keys";
import { blake3 } from "@noble/hashes/blake3.js";
import { createHash } from "../packages/node/dist/config/meshes.js";
import { StatsEncoder } from "../packages/node/dist/stats/stats-frames.js";
import { temporaryDirectory } from "../tests/kit/leftovers.mjs";
import { sleep } from "../tests/kit/wait.mjs";
import { mean, percentile, round } from "./lib/stats.mjs";

const ROUNDS = 5;
const MESSAGE = Buffer.alloc(200, "x");
const TABLE_KEYS = 100_000;
const STATS_SECONDS = 10;

export const title = "Parts of a node, beside their alternatives";

export async function run() {
  const hash = await createHash();
  const figures = {
    signatureUs: signatureChecks(),
    hashUs: { wasm: microsecondsOf(() => hash(MESSAGE), 20_000), script: microsecondsOf(() => blake3(MESSAGE), 5_000) },
    bundle: costOf('await import("meshwork")'),
    modules: costOf('await import("@meshwork/node")'),
    zod: costOf('await import("zod")'),
    table: await tableCost(),
    statsBytes: await statsBytes(),
  };
  return { figures, checks: [] };
}

function microsecondsOf(work, calls) {
  const timesUs = Array.from({ length: ROUNDS }, () => {
    const startMs = performance.now();
    for (let call = 0; call < calls; call++) work();
    return ((performance.now() - startMs) * 1_000) / calls;
  });
  return round(percentile(timesUs, 0.5), 2);
}

/** Returns no figures on a machine without the native library. */
function signatureChecks() {
  const keys = findNativeKeys();
  if (keys === undefined) return {};
  const { publicKey, privateKey } = generateKeyPairSync("ed25519");
  const signature = sign(null, MESSAGE, privateKey);
  const native = new keys.VerifyingKey(Buffer.from(publicKey.export({ format: "jwk" }).x, "base64url"));
  if (!native.verify(MESSAGE, signature)) throw new Error("the native library refuses a correct signature");
  return {
    native: microsecondsOf(() => native.verify(MESSAGE, signature), 1_000),
    crypto: microsecondsOf(() => verify(null, MESSAGE, publicKey, signature), 1_000),
  };
}

/** Returns how long the code `work` takes in a new process, and how much it adds to the resident memory. */
function costOf(work, setup = "") {
  const program = `${setup};
    const [startMs, startBytes] = [performance.now(), process.memoryUsage.rss()];
    ${work};
    console.log(JSON.stringify({ ms: performance.now() - startMs, MB: (process.memoryUsage.rss() - startBytes) / 1e6 }));
    process.exit();`;
  const costs = Array.from({ length: ROUNDS }, () =>
    JSON.parse(execFileSync(process.execPath, ["--input-type=module", "-e", program], { cwd: import.meta.dirname })),
  );
  const median = (unit) =>
    round(
      percentile(
        costs.map((cost) => cost[unit]),
        0.5,
      ),
      1,
    );
  return { ms: median("ms"), MB: median("MB") };
}

async function tableCost() {
  const options = { mesh: "bench", type: "office", dataDir: temporaryDirectory(), keep: { prices: { compact: true } } };
  const keeper = await startNode(options);
  const prices = await keeper.table("prices");
  // With its quotes, each value has 200 bytes of JSON.
  const value = "x".repeat(198);
  for (let first = 0; first < TABLE_KEYS; first += 1_000)
    await Promise.all(Array.from({ length: 1_000 }, (_, at) => prices.set(`article-${first + at}`, value)));
  await keeper.close();
  const setup = `const node = await (await import("meshwork")).startNode(${JSON.stringify(options)})`;
  const open = `if ((await node.table("prices")).size !== ${TABLE_KEYS}) throw new Error("the table lacks keys")`;
  return { keys: TABLE_KEYS, ...costOf(open, setup) };
}

async function statsBytes() {
  const node = await startNode({ mesh: "bench", type: "office", dataDir: temporaryDirectory() });
  const peer = await startNode({ mesh: "bench", type: "office", dataDir: temporaryDirectory(), seeds: [node.seed] });
  try {
    const encoder = new StatsEncoder();
    const frames = [];
    while (frames.length <= STATS_SECONDS) {
      await sleep(1_000);
      frames.push(encoder.encode(node.stats()).byteLength);
    }
    return { whole: frames[0], patch: Math.round(mean(frames.slice(1))) };
  } finally {
    await Promise.all([peer.close(), node.close()]);
  }
}
