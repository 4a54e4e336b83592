/** Tests that, after a shutdown, no socket, timer or retry of an exporter keeps the process alive. */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";
import { afterAll, beforeAll, expect, test } from "vitest";
import { closedUrl, HANG_LIMIT_MS, NEVER_MS, startCollector } from "../test/collector.js";

const HERE = dirname(fileURLToPath(import.meta.url));
const directory = mkdtempSync(join(tmpdir(), "meshwork-telemetry-"));
const script = join(directory, "node.mjs");

beforeAll(async () => {
  await build({
    stdin: {
      contents: `
        import { createTelemetry } from "./create.ts";
        const node = createTelemetry({ serviceName: "broker", serviceVersion: "0", meshId: "m", nodeName: "n", nodeId: "i",
          sinks: [{ name: "sink", url: process.argv[2] }], limits: { exportTimeoutMs: ${NEVER_MS} }, metricsIntervalMs: 1_000 });
        await node.withSpan("s", {}, () => {});
        await node.flush(Number(process.argv[3]));
        await node.withSpan("t", {}, () => {});
        await node.shutdown(Number(process.argv[3]));
        process.stdout.write(JSON.stringify(node.stats()[0]) + "\\n");`,
      resolveDir: HERE,
      loader: "ts",
    },
    bundle: true,
    platform: "node",
    format: "esm",
    mainFields: ["module", "main"], // half the load time and memory of the CommonJS builds
    outfile: script,
    banner: { js: 'import { createRequire } from "node:module"; const require = createRequire(import.meta.url);' },
  });
});
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Runs a process with one node until the process ends. */
async function run(url: string, shutdownMs: number) {
  const child = spawn(process.execPath, [script, url, String(shutdownMs)], { stdio: ["ignore", "pipe", "inherit"] });
  let output = "";
  child.stdout.on("data", (chunk: Buffer) => {
    output += chunk.toString();
  });
  const code = await new Promise((resolve) => child.on("close", resolve));
  return { code, stats: JSON.parse(output) };
}

test("with a collector that answers and keeps connections alive", async () => {
  const sink = await startCollector();
  const { code, stats } = await run(sink.url, HANG_LIMIT_MS);
  expect(code).toBe(0);
  expect(stats).toMatchObject({ exportedSpans: 2, droppedSpans: 0 });
  await sink.close();
});

test("with a collector that never answers", async () => {
  const sink = await startCollector("hang");
  const { code, stats } = await run(sink.url, 300);
  expect(code).toBe(0);
  expect(stats).toMatchObject({ exportedSpans: 0, droppedSpans: 2 });
  await sink.close();
});

test("with a collector that is down", async () => {
  const { code, stats } = await run(await closedUrl(), 300);
  expect(code).toBe(0);
  expect(stats).toMatchObject({ exportedSpans: 0, droppedSpans: 2 });
});
