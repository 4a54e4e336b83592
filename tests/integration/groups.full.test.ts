/** Runs twenty workers in one group, and kills one every five seconds. `MESH_TEST_MINUTES` sets the duration. */
import { startNode } from "meshwork";
import { expect, test } from "vitest";
import { seedOf } from "../kit/examples.mjs";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { eventually, sleep } from "../kit/wait.mjs";
import { GroupDay } from "./group-day.js";

const MINUTES = Number(process.env.MESH_TEST_MINUTES ?? 10);
const WORKERS = 20;
const KILL_EVERY_MS = 5_000;
const KEYS = 50;

test(`no event is left out or runs twice while ${WORKERS} workers are killed for ${MINUTES} minutes`, async () => {
  const day = new GroupDay(KEYS);
  const seeds = [await seedOf(day.startKeeper([]))];
  seeds.push(await seedOf(day.startKeeper(seeds)));
  for (let count = 0; count < WORKERS; count++) await day.startWorker(seeds);
  const dataDir = temporaryDirectory();
  const client = await startNode({ mesh: "jobs", type: "client", dataDir, seeds, sharedProcess: true });
  const untilMs = performance.now() + MINUTES * 60_000;
  let kills = 0;
  const kill = setInterval(() => {
    kills++;
    day.killWorker();
    void day.startWorker(seeds);
  }, KILL_EVERY_MS);
  while (performance.now() < untilMs) {
    await day.add(client, 20);
    await sleep(200);
  }
  clearInterval(kill);
  await eventually("all are done", () => day.ended === day.added);
  const { open, doubled, disordered, runs } = day.judge();
  console.log(`${day.added} events, ${runs} lines, ${kills} kills`);
  expect({ open, doubled, disordered }).toEqual({ open: [], doubled: [], disordered: [] });
  await client.close();
});
