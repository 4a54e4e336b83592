/**
 * Runs one random schedule of MQTT hubs, their devices and HTTP clients, with the faults of the events simulation.
 * After the faults, the mesh heals and the judges run. Then all nodes close.
 */
import type { VirtualMachine } from "@meshwork/events/testing";
import { Damages } from "../events/damages.js";
import { Faults } from "../events/faults.js";
import type { Finding } from "../events/findings.js";
import { RECOVERY_MS } from "../events/history.js";
import { catchingRejections, stackOf } from "../events/run-events.js";
import type { PromiseCounts } from "../excuses.js";
import { Devices } from "./devices.js";
import { HttpClients } from "./http-clients.js";
import type { HubPlan } from "./plan.js";
import { HUB_FAULTS, type HubFault } from "./planted-faults.js";
import { HubWorld } from "./world.js";

const STEPS = 20;
const MAX_RUN_MS = 3_600_000;
/** A hub with an empty disk waits 5 s for the values of other keepers. */
const FIRST_START_MS = 7_000;

export interface HubsOptions {
  readonly seed: number;
  /** Plants a bug by disabling one safeguard of the real code, to prove that a judge notices it. */
  readonly omit?: HubFault | undefined;
  /** If this is set to any string, the result includes a trace of everything that the clients and faults did. */
  readonly traced?: string | undefined;
  /** These settings override the random choices of the run's plan. */
  readonly plan?: Partial<HubPlan> | undefined;
}

export interface HubsResult {
  /** Describes the first problem that the judges found. */
  readonly failure: string | undefined;
  readonly findings: readonly Finding[];
  readonly faults: Readonly<Record<string, number>>;
  readonly trace: readonly string[] | undefined;
  readonly promises?: PromiseCounts;
}

export async function runHubs({ seed, omit, traced, plan }: HubsOptions): Promise<HubsResult> {
  const world = new HubWorld(seed, traced !== undefined, plan);
  if (world.plan.hasHttp) world.workloads.push(new HttpClients(world));
  const faults = new Faults(world, new Damages(world, seed));
  world.workloads.push(new Devices(world));
  const { clock, uncaught } = world.mesh;
  const onUncaught = (error: unknown) => world.find("ends/uncaught", stackOf(error));
  const restore = omit && HUB_FAULTS[omit]();
  await catchingRejections(onUncaught, () =>
    clock
      .runUntil(play(world, faults), MAX_RUN_MS)
      .catch((error) => world.find("ends/unsettled", `the schedule has not ended: ${stackOf(error)}`)),
  );
  restore?.();
  for (const { error } of uncaught) onUncaught(error);
  const { findings, trace, cases } = world;
  const failure = findings[0] && `${findings[0].verdict}: ${findings[0].detail}`;
  return { failure, findings, faults: faults.counts, trace, promises: cases.counts };
}

async function play(world: HubWorld, faults: Faults): Promise<void> {
  const { mesh, random, plan, workloads } = world;
  const late = plan.lastHubStarts === "together" ? undefined : world.keepers.at(-1);
  for (const machine of mesh.machines)
    if (machine !== late) mesh.clock.after(random.int(200), () => world.start(machine));
  await mesh.sleep(random.pick([300, FIRST_START_MS, FIRST_START_MS]));
  for (let step = 0; step < STEPS; step++) {
    if (late !== undefined && plan.lastHubStarts === "during" && step === STEPS / 2) world.start(late);
    for (const workload of workloads) workload.step();
    // Sleep only briefly, so that packets and writes are often still under way when the fault begins.
    await mesh.sleep(random.length(100));
    if (random.chance(plan.faultChance)) faults.step();
    faults.damage();
    await mesh.sleep(random.int(random.pick([1, 100, 1_000, 3_000, 8_000])));
  }
  world.log("the faults are over");
  world.phase = "healed";
  faults.heal();
  const away = plan.lastHubStarts === "after" ? late : undefined;
  for (const machine of mesh.machines) if (machine !== away) world.start(machine);
  await mesh.sleep(RECOVERY_MS);
  if (away !== undefined) await startCutOff(world, away);
  for (const workload of workloads) await workload.finish();
  world.phase = "over";
  await Promise.all(world.nodes.map((node) => Promise.race([world.stop(node), node.ended])));
  await mesh.sleep(1);
}

/**
 * Starts a new hub that reaches the other hubs only when it serves clients. It then gets the earlier retained messages
 * only from `<topic>.retained`, and so shows whether that topic is complete.
 */
async function startCutOff(world: HubWorld, machine: VirtualMachine): Promise<void> {
  const { mesh, history } = world;
  const healed = history.begin("split", undefined, [machine.name]);
  mesh.split(machine.name);
  world.start(machine);
  await mesh.sleep(FIRST_START_MS);
  mesh.heal();
  healed();
}
