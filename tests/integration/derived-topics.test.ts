/**
 * Tests a derived topic while several nodes write to its source. The deriving process is killed repeatedly, and
 * sometimes loses its disk.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { type MeshNode, startNode } from "meshwork";
import { expect, test } from "vitest";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { linesOf } from "../kit/processes.mjs";

const LIBRARY = pathToFileURL(join(import.meta.dirname, "../../packages/meshwork/dist/index.js")).href;
const ROUNDS = 6;
const WRITERS = 3;

interface Sale {
  readonly till: number;
  readonly n: number;
}

/** Starts the deriving process, and resolves when it runs. The process copies every second event. */
async function derive(options: object) {
  const source = `
    const { startNode } = await import(${JSON.stringify(LIBRARY)});
    const node = await startNode(${JSON.stringify({ mesh: "shop", type: "maker", ...options })});
    await node.derive({ from: "sales", to: "even" }, ({ json }) => (json().n % 2 === 0 ? json() : undefined));
    console.log("ready");`;
  const child = spawn(process.execPath, ["--input-type=module", "--eval", source], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  killOnExit(child);
  const lines = linesOf(child.stdout!);
  await expect.poll(() => lines.length, { timeout: 60_000, interval: 10 }).toBe(1);
  return async () => {
    child.kill("SIGKILL");
    await once(child, "exit");
  };
}

/** Appends events until `isOver` returns true. Resolves with the number of events. */
async function write(node: MeshNode, till: number, isOver: () => boolean): Promise<number> {
  let n = 0;
  while (!isOver()) {
    await Promise.all(Array.from({ length: 5 }, () => node.append("sales", { till, n: ++n })));
    await sleep(5);
  }
  return n;
}

test("each result is there once, and in the order of its writer, whenever the process dies", async () => {
  const options = { mesh: "shop", sharedProcess: true };
  const keep = ["sales", "even"];
  const office = await startNode({ ...options, type: "office", keep, dataDir: temporaryDirectory(), seeds: [] });
  const seeds = [office.seed];
  const tills = await Promise.all(
    Array.from({ length: WRITERS }, () =>
      startNode({ ...options, type: "till", dataDir: temporaryDirectory(), seeds }),
    ),
  );
  let isOver = false;
  const writing = Promise.all(tills.map((node, till) => write(node, till, () => isOver)));
  let dataDir = temporaryDirectory();
  for (let round = 0; round < ROUNDS; round++) {
    const kill = await derive({ dataDir, seeds });
    await sleep(Math.random() * 600);
    await kill();
    if (round % 3 === 2) dataDir = temporaryDirectory();
  }
  isOver = true;
  const counts = await writing;
  const expected = counts.map((count) => Array.from({ length: Math.floor(count / 2) }, (_, index) => 2 * index + 2));
  const total = expected.flat().length;
  const kill = await derive({ dataDir, seeds });
  const found: number[][] = counts.map(() => []);
  let left = total;
  for await (const { json } of office.read<Sale>("even")) {
    found[json().till]!.push(json().n);
    if (--left === 0) break;
  }
  expect(found).toEqual(expected);
  await kill();
  let last = 0;
  for await (const _ of office.read("even", { live: false })) last++;
  expect(last).toBe(total);
  await Promise.all([...tills, office].map((node) => node.close()));
}, 240_000);
