/**
 * Runs one random schedule in which each machine has its own clock. The programs and faults of the simulation `events`
 * run beside programs that depend on the time, and the judges know the true time.
 */
import { CLOCK_FAULTS, type ClockFault } from "@meshwork/events/testing";
import { Completers } from "../events/completers.js";
import { Damages } from "../events/damages.js";
import { Faults } from "../events/faults.js";
import { catchingRejections, type EventsResult, stackOf } from "../events/run-events.js";
import { Tables } from "../events/tables.js";
import { Writers } from "../events/writers.js";
import { Mishaps } from "./mishaps.js";
import { judgeDrift, judgeNodeTimes, judgeSilence, judgeWarnings, judgeWrongKeeper } from "./node-times.js";
import { Orders } from "./orders.js";
import { Reports } from "./reports.js";
import { judgeStamps } from "./stamps.js";
import { ClockWorld, DAY_MS } from "./world.js";

const STEPS = 12;

interface ClocksOptions {
  readonly seed: number;
  /** Plants a bug, to prove that a judge notices it. */
  readonly omit?: ClockFault | undefined;
  /** If this is set to any string, the result includes a trace. */
  readonly traced?: string | undefined;
}

export async function runClocks({
  seed,
  omit,
  traced,
}: ClocksOptions): Promise<Omit<EventsResult, "jobs" | "excerpts">> {
  const world = new ClockWorld(seed, traced !== undefined);
  const faults = new Faults(world, new Damages(world, seed));
  const writers = new Writers(world);
  const onUncaught = (error: unknown) => world.find("ends/uncaught", stackOf(error));
  const restore = omit && CLOCK_FAULTS[omit]();
  await catchingRejections(onUncaught, () =>
    world.mesh.clock
      .runUntil(play(world, faults, writers, seed), DAY_MS)
      .catch((error) => world.find("ends/unsettled", `the schedule has not ended: ${stackOf(error)}`)),
  );
  restore?.();
  for (const { error } of world.mesh.uncaught) onUncaught(error);
  const { findings, trace, cases } = world;
  const failure = findings[0] && `${findings[0].verdict}: ${findings[0].detail}`;
  return { failure, findings, events: writers.offered.length, promises: cases.counts, faults: faults.counts, trace };
}

async function play(world: ClockWorld, faults: Faults, writers: Writers, seed: number): Promise<void> {
  const { mesh, random, workloads } = world;
  const mishaps = new Mishaps(world, faults.counts);
  const further = [Orders, Reports, Tables].filter(() => random.chance(0.25)).map((Program) => new Program(world));
  const programs = [writers, ...further, ...(random.chance(0.25) ? [new Completers(world, writers)] : [])];
  workloads.push(mishaps, ...programs);
  for (const machine of mesh.machines) world.start(machine);
  await mesh.sleep(random.pick([1, 300, 21_000]));
  for (let step = 0; step < STEPS; step++) {
    world.recordContacts();
    judgeNodeTimes(world);
    for (const program of programs) program.step();
    await mesh.sleep(random.length(300));
    mishaps.step();
    if (random.chance(0.1)) faults.step();
    await mesh.sleep(random.int(random.pick([100, 3_000, 10_000, 30_000])));
  }
  world.log("the faults are over");
  world.phase = "healed";
  faults.heal();
  mishaps.heal();
  for (const machine of mesh.machines) world.start(machine);
  await judgeWrongKeeper(world);
  for (const keeper of world.keepers) world.setClock(keeper, 0);
  for (const site of world.sites) if (world.hasFalseWitness(site)) world.setClock(site, 0);
  await world.calmDown();
  judgeNodeTimes(world);
  await judgeWarnings(world);
  await mishaps.finish();
  writers.step();
  await mesh.sleep(10_000);
  for (const program of programs) await program.finish();
  await judgeStamps(world, writers);
  for (const site of world.sites) world.setClock(site, 0);
  await judgeSilence(world);
  judgeNodeTimes(world);
  if (seed % 100 === 7) await judgeDrift(world);
  world.phase = "over";
  await Promise.all(world.nodes.map((node) => Promise.race([world.stop(node), node.ended])));
}
