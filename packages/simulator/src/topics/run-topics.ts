/**
 * Simulates machines that store topics for each other under random faults. They run the same logs and replicators as
 * real nodes.
 *
 * Faults are injected for some minutes of virtual time. Machines crash, lose disks and are restored from old backups.
 * Connections are cut and streams hang. Disks are slow, full or damaged, and keepers come and go. Then all faults end,
 * and the following must hold:
 *
 * - Every confirmed event has reached each reader, and each keeper that has no retention limit. An event is excused if
 *   all disks that held it were lost, or if a retention limit deleted it.
 * - No reader has received an event twice. A duplicate is excused if no reachable keeper could interpret the reader's
 *   position (docs/internals/topic-logs.md).
 * - No node has deleted an event's last copy, and no copy was confirmed before it was on a keeper's disk.
 * - No event has vanished silently from the end of a log, and no number was used twice (`disk-promises.ts`). Read
 *   errors excuse no loss.
 * - If nothing changes, nobody sends anything. Without faults, events are confirmed and read quickly.
 * - A new keeper receives the history from the other keepers, and does not receive events that they have deleted
 *   (`new-keepers.ts`).
 */
import type { Invariant } from "@meshwork/replicator";
import type { PromiseCounts } from "../excuses.js";
import { UNWANTED } from "./event-value.js";
import { applyFault, pickWeights, replaceDisks } from "./faults.js";
import { checkHealthyMesh } from "./healthy-mesh.js";
import { checkNewKeepers } from "./new-keepers.js";
import { createSimulation, type Simulation } from "./simulation.js";
import { Failure, type TopicWorld } from "./topic-world.js";
import { nameOf } from "./trace.js";

const STEPS = 70;

export interface TopicsOptions {
  readonly seed: number;
  /** An invariant of the replication protocol that the nodes violate on purpose, to prove that the checks notice it. */
  readonly omit?: Invariant | undefined;
  /**
   * If set, the trace records each fault, and the decisions of the machine with this name. A machine's name is the
   * first byte of its id.
   */
  readonly traced?: string | undefined;
  /** Whether the schedule has wide batches and a reader by key. Default: every third schedule. */
  readonly hasKeys?: boolean;
}

export interface TopicsResult {
  readonly failure: string | undefined;
  readonly confirmed: number;
  readonly read: number;
  /** The number of events that were read in excerpts of wide batches. */
  readonly excerpts: number;
  readonly promises: PromiseCounts;
  readonly faults: Readonly<Record<string, number>>;
  readonly trace: readonly string[];
}

export async function runTopics({
  seed,
  omit,
  traced,
  hasKeys = seed % 3 === 0,
}: TopicsOptions): Promise<TopicsResult> {
  const simulation = createSimulation(seed, omit, traced);
  const { world, ledger, processes } = simulation;
  const { random, machines, trace } = world;
  const weights = pickWeights(random);
  const faults: Record<string, number> = {};
  world.hasKeys = hasKeys;
  addMachines(world);
  for (const machine of machines) void processes.start(machine);
  const growing = createSimulation(seed, omit, traced);
  let failure: string | undefined;
  try {
    for (let step = 0; step < STEPS; step++) {
      const kind = applyFault(simulation, weights);
      faults[kind] = (faults[kind] ?? 0) + 1;
      await world.pass(random.chance(0.5) ? random.int(300) : random.int(6_000));
    }
    await checkRecovery(simulation);
    await checkHealthyMesh(simulation);
    await checkNewKeepers(growing, seed);
  } catch (error) {
    failure = error instanceof Failure ? error.message : ((error as Error).stack ?? String(error));
  }
  const read = machines.reduce((sum, { valuesRead }) => sum + valuesRead.length, 0);
  return {
    failure,
    confirmed: ledger.confirmed,
    read,
    excerpts: world.excerpts,
    faults,
    promises: world.cases.counts,
    trace: [...trace.lines, ...growing.world.trace.lines],
  };
}

/** Keepers are named 01, 02 and 03, writers 0b, 0c and so on, readers 65 and 66. */
function addMachines(world: TopicWorld): void {
  const { random } = world;
  const keepers = random.intBetween(1, 3);
  for (let index = 1; index <= keepers; index++) {
    const maxBytes = index > 1 && random.chance(0.3) ? random.intBetween(6_000, 12_000) : undefined;
    world.add(index, "keeper", { maxBytes });
  }
  const writers = random.chance(0.1) ? 22 : 2;
  for (let index = 1; index <= writers; index++) world.add(10 + index, "writer", { isRemote: index % 2 === 0 });
  for (let index = 1; index <= 2; index++) world.add(100 + index, "reader");
}

const QUIET_MS = 40_000;

/** Ends all faults, and then checks that no confirmed event is missing and that the idle nodes send no messages. */
async function checkRecovery(simulation: Simulation): Promise<void> {
  await heal(simulation);
  await findLosses(simulation);
  await checkSilence(simulation);
  await checkEvents(simulation);
}

async function heal({ world, links, processes }: Simulation): Promise<void> {
  world.trace.add("everything heals");
  for (const machine of world.machines) {
    Object.assign(machine, { writeMs: 1, refuses: false, clockAheadMs: 0 });
    for (const disk of machine.disks.values()) {
      Object.assign(disk, { failsNextWrite: false, failsReads: false, crashAfter: Number.POSITIVE_INFINITY });
      disk.healSectors();
    }
  }
  for (const link of links.all) link.isCut = false;
  world.healedAtMs = world.clock.nowMs();
  processes.restartAll();
  await world.pass(70_000);
  for (const machine of world.keepers) {
    if (!machine.keeps) processes.crash(machine);
    machine.keeps = true;
  }
  processes.restartAll();
  await world.pass(60_000);
}

/**
 * Makes the nodes notice which events are damaged or lost. Nodes copy such events again only after they have noticed
 * the loss.
 */
async function findLosses(simulation: Simulation): Promise<void> {
  const { world, programs } = simulation;
  // Make each node read its log files, because a node notices a damaged file only when it reads that file.
  for (const { running } of world.machines)
    for (const { log } of running?.values() ?? []) await world.during(log.integrity.check());
  // Wipe a keeper's disk. The writers of its mesh must notice the loss and push their events again, even if they append
  // nothing new.
  await replaceDisks(simulation, world.keepers[0]!, undefined);
  await world.pass(30_000);
  // Writers of a linked mesh and cloned writers notice that a keeper has lost events only on their next push, so make
  // them append. A writer of a linked mesh searches for keepers only when it has new events. A clone is not notified of
  // losses, because the directory lists only one machine for each node id.
  for (const machine of world.writers)
    if (machine.options.isRemote || machine.options.address !== machine.options.id)
      for (const topic of world.topics) void programs.append(machine, 0, topic);
  await world.pass(80_000);
}

async function checkSilence({ world, links }: Simulation): Promise<void> {
  const before = links.messages;
  await world.pass(QUIET_MS);
  if (links.messages > before) world.fail(`${links.messages - before} messages although nothing changes`);
}

async function checkEvents({ world, ledger }: Simulation): Promise<void> {
  for (const machine of world.readers) {
    const isWanted = (value: string) => !(world.readsByKey(machine) && value.startsWith(UNWANTED));
    const lost = ledger.unreadBy(new Set(machine.valuesRead)).filter(isWanted);
    if (lost.length > 0) world.fail(`${nameOf(machine)}, a reader, never got ${lost.join(" ")}`);
  }
  for (const machine of world.keepers) {
    if (machine.options.maxBytes !== undefined) continue;
    const lost = ledger.missingFrom(await ledger.stored([machine]));
    for (const value of lost) world.trace.add(`${value} is on ${await ledger.holdersOf(value)}`);
    if (lost.length > 0) world.fail(`${nameOf(machine)}, a keeper, lacks ${lost.join(" ")}`);
  }
  await world.pass(0);
}
