/**
 * Tests how a program that uses the library exits. A closed node must not keep the process alive, and a worker thread
 * that runs a node must be able to end.
 */
import { spawn } from "node:child_process";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";

const LIBRARY = pathToFileURL(join(import.meta.dirname, "../../packages/meshwork/dist/index.js")).href;

/**
 * Runs `program` as a module in a child process, with the variables `library` and `dir` predefined. Resolves with the
 * process's exit code or signal, and its output.
 */
async function run(program: string): Promise<{ end: number | string | null; output: string }> {
  const head = `const library = ${JSON.stringify(LIBRARY)}; const dir = ${JSON.stringify(temporaryDirectory())};\n`;
  const child = spawn(process.execPath, ["--input-type=module", "--eval", head + program], {
    stdio: ["ignore", "pipe", "ignore"],
  });
  killOnExit(child);
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    output += text;
  });
  const end = await new Promise<number | string | null>((resolve) =>
    child.once("close", (code, signal) => resolve(code ?? signal)),
  );
  return { end, output };
}

test("a program ends after close(), even if handlers hang and calls and loops are open", async () => {
  const { end, output } = await run(`
    const { startNode } = await import(library);
    const node = await startNode({ mesh: "m", type: "a", dataDir: dir, sharedProcess: true });
    const started = new Promise((resolve) => node.handle("hang", () => (resolve(), new Promise(() => {}))));
    const call = node.request(node.id, "hang", "", { timeoutMs: 3_600_000 }).catch((error) => error.code);
    const loops = [node.directory.changes(), node.watchStats(node.id)].map(async (loop) => { for await (const _ of loop); });
    await started;
    await node.close();
    await Promise.all(loops);
    console.log(await call, process.getActiveResourcesInfo().filter((kind) => kind === "Timeout").length);
  `);
  expect([end, output]).toEqual([0, "MESH_E_UNREACHABLE 0\n"]);
});

test("a reader that a program abandons causes no error or warning when it is collected", async () => {
  const { end, output } = await run(`
    const { startNode } = await import(library);
    const { setTimeout: sleep } = await import("node:timers/promises");
    (await import("node:v8")).setFlagsFromString("--expose-gc");
    const gc = (await import("node:vm")).runInNewContext("gc");
    process.on("warning", ({ message }) => console.log(message));
    let isCollected = false;
    const registry = new FinalizationRegistry(() => (isCollected = true));
    await (async () => {
      const node = await startNode({ mesh: "m", type: "a", dataDir: dir, keep: ["sales"] });
      await node.append("sales", "tea");
      const reader = node.read("sales");
      registry.register(reader, undefined);
      await reader.next();
      await node.close();
    })();
    while (!isCollected) await sleep(10, gc());
    await sleep(10, gc());
  `);
  expect([end, output]).toEqual([0, ""]);
});

test("a signal ends a program that appends in a loop when its node has closed, and not with an error", async () => {
  const { end, output } = await run(`
    const { startNode, stopOnSignals } = await import(library);
    const node = await startNode({ mesh: "m", type: "a", dataDir: dir });
    stopOnSignals(node);
    node.closed.then(() => process.stdout.write("closed"));
    for (let n = 1; ; n++) {
      await node.append("readings", n);
      if (n === 10) process.kill(process.pid, "SIGTERM");
    }
  `);
  expect([end, output]).toEqual([0, "closed"]);
});

test.each([
  ["calls process.exit", "process.exit(0)"],
  ["throws an error", 'throw new Error("x")'],
  ["closes the node and is terminated", 'await node.close(); parentPort.postMessage("terminate")'],
])("a worker thread with a node can end without the process, and start again: it %s", async (_, ending) => {
  const worker = `
    const { parentPort, workerData } = require("node:worker_threads");
    import(workerData.library).then(async ({ startNode }) => {
      const node = await startNode({ mesh: "m", type: "a", dataDir: workerData.dir });
      workerData.started[0]++;
      ${ending};
    });`;
  const { end, output } = await run(`
    import { Worker } from "node:worker_threads";
    const started = new Int32Array(new SharedArrayBuffer(4));
    const options = { eval: true, execArgv: [], workerData: { library, dir, started } };
    for (let round = 0; round < 2; round++) {
      const worker = new Worker(${JSON.stringify(worker)}, options);
      worker.on("error", () => {});
      worker.on("message", () => worker.terminate());
      await new Promise((resolve) => worker.once("exit", resolve));
    }
    console.log("went on after", started[0]);
  `);
  expect([end, output]).toEqual([0, "went on after 2\n"]);
});
