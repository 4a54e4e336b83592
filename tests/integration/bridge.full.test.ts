import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { Random } from "@meshwork/protocol/testing";
import { afterEach, beforeEach, expect, test } from "vitest";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { sleep } from "../kit/wait.mjs";
import { BridgeFaults, problem } from "./bridge-faults.js";

const ROUNDS = 30;

let faults: BridgeFaults;

beforeEach(async ({ skip }) => {
  if (problem !== undefined) skip(problem);
  faults = await BridgeFaults.start();
});
afterEach(() => faults?.close());

test("bridges and servers are killed in any order", async () => {
  const seed = Date.now();
  const random = new Random(seed);
  const { servers } = faults;
  const kinds = [
    () => faults.restartBridge("out"),
    () => faults.restartBridge("in"),
    () => servers.restartAll(),
    async () => {
      const name = random.pick(servers.names);
      await servers.kill(name);
      await faults.progress();
      servers.restart(name);
    },
  ];
  for (let round = 0; round < ROUNDS; round++) {
    await random.pick(kinds)();
    // Wait for recovery only half of the time, so that some faults hit bridges and servers that are still recovering.
    if (random.chance(0.5)) await faults.progress();
    else await sleep(random.int(2_000));
  }
  await faults.endWriting();
  for (const { copy, original } of [await faults.sales(), await faults.orders()])
    expect(copy, `seed ${seed}`).toEqual(original);
});

test("what the servers lose at the end of a stream, the bridge sends again", async () => {
  const old = join(temporaryDirectory(), "files");
  await faults.progress();
  await faults.servers.restartAll((directory) => cpSync(directory, old, { recursive: true }));
  await faults.progress();
  await faults.servers.restartAll((directory) => {
    rmSync(directory, { recursive: true });
    cpSync(old, directory, { recursive: true });
  });
  await faults.endWriting();
  const { copy, original } = await faults.sales();
  expect(copy).toEqual(original);
});

test("a lost stream is filled again", async () => {
  await faults.progress();
  await faults.deleteStream("SALES");
  await faults.endWriting();
  const { copy, original } = await faults.sales();
  expect(copy).toEqual(original);
});
