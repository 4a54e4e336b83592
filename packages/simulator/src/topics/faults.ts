/**
 * Defines the steps that the simulation picks at random, and their relative frequencies. Each step is an append or a
 * fault.
 */
import { END_DAMAGES } from "@meshwork/log/testing";
import type { Random } from "@meshwork/protocol/testing";
import type { Simulation } from "./simulation.js";
import type { Disks, TopicMachine } from "./topic-machine.js";
import type { TopicWorld } from "./topic-world.js";
import { nameOf } from "./trace.js";

const WEIGHTS = {
  append: 40,
  crash: 6,
  tearWrite: 5,
  loseDisk: 2,
  backUp: 3,
  restore: 3,
  clone: 1,
  cutLink: 6,
  healLinks: 6,
  slowDisk: 3,
  quickDisks: 3,
  fillDisk: 3,
  freeDisks: 3,
  stopKeeping: 2,
  misjudge: 3,
  failWrite: 3,
  damage: 2,
  cutFile: 1,
  jumpClock: 2,
  damageEnd: 2,
  failReads: 2,
  breakSector: 1,
} as const;
/** The weights for the runs in which crashes and disk failures are frequent. */
const HARSH = { loseDisk: 12, crash: 20, restore: 8, backUp: 8 } as const;

type Kind = keyof typeof WEIGHTS;
export type Weights = Readonly<Record<Kind, number>>;

export const pickWeights = (random: Random): Weights => (random.chance(0.3) ? { ...WEIGHTS, ...HARSH } : WEIGHTS);

/** The implementation of each fault. It is passed a random machine and a random keeper, and may ignore either. */
const FAULTS: Readonly<Record<Kind, (simulation: Simulation, any: TopicMachine, keeper: TopicMachine) => void>> = {
  append: ({ world: { random, writers, hasKeys }, programs }, _, keeper) => {
    if (hasKeys && random.chance(0.2)) programs.appendKeys(random.chance(0.2) ? keeper : random.pick(writers));
    for (let left = random.intBetween(1, 5); left > 0; left--)
      void programs.append(random.chance(0.2) ? keeper : random.pick(writers), random.chance(0.3) ? 1 : 0);
  },
  crash: ({ processes }, any) => processes.crashAndRestart(any),
  tearWrite: ({ world: { random, clock }, processes }, any) => {
    random.pick([...any.disks.values()]).crashAfter = random.int(3);
    clock.after(2_000, () => processes.crashAndRestart(any));
  },
  loseDisk: (simulation, any, keeper) =>
    void replaceDisks(simulation, simulation.world.random.chance(0.5) ? keeper : any, undefined),
  backUp: (_, any) => {
    any.backup = copyOf(any.disks);
  },
  restore: (simulation, any) => void replaceDisks(simulation, any, any.backup),
  clone: (simulation) => clone(simulation, simulation.world.random.pick(simulation.world.writers)),
  cutLink: ({ links }, any, keeper) => links.cut(any, keeper),
  healLinks: ({ world, links }) => {
    for (const link of links.all) link.isCut &&= world.random.chance(0.5);
    world.healedAtMs = world.clock.nowMs();
  },
  slowDisk: ({ world: { random } }, any) => {
    any.writeMs = random.intBetween(100, 3_000);
  },
  quickDisks: ({ world: { machines } }) => {
    for (const machine of machines) machine.writeMs = 1;
  },
  fillDisk: (_, __, keeper) => {
    keeper.refuses = true;
  },
  freeDisks: ({ world }) => {
    for (const machine of world.keepers) machine.refuses = false;
    world.healedAtMs = world.clock.nowMs();
  },
  stopKeeping: (simulation, _, keeper) => void stopKeeping(simulation, keeper),
  misjudge: ({ world }, any, keeper) => misjudge(world, any, keeper),
  failWrite: ({ world: { random } }, any) => {
    random.pick([...any.disks.values()]).failsNextWrite = true;
  },
  damage: (simulation, any, keeper) => void damage(simulation, simulation.world.random.chance(0.7) ? keeper : any),
  cutFile: (simulation, any) => void cutFile(simulation, any),
  damageEnd: (simulation, any) => void damageEnd(simulation, any),
  failReads: (simulation, any) => failReads(simulation, any),
  breakSector: (simulation, any) => void breakSector(simulation, any),
  jumpClock: ({ world: { random } }, any) => {
    any.clockAheadMs = random.intBetween(-1e10, 1e10);
  },
};

/** Applies one random step and returns its kind. */
export function applyFault(simulation: Simulation, weights: Weights): Kind {
  const { random, machines, keepers, trace } = simulation.world;
  const kind = random.weighted(weights);
  const [any, keeper] = [random.pick(machines), random.pick(keepers)];
  if (kind !== "append") trace.add(`${kind}: ${nameOf(any)} or ${nameOf(keeper)}`);
  FAULTS[kind](simulation, any, keeper);
  return kind;
}

/** Closes a keeper and restarts it as a node that does not keep the topics. Later the node becomes a keeper again. */
async function stopKeeping({ world, processes }: Simulation, machine: TopicMachine): Promise<void> {
  const { random, clock } = world;
  const { running, life } = machine;
  if (running === undefined || !machine.keeps) return;
  machine.keeps = false;
  const startedMs = clock.nowMs();
  const isAlone = machine.view.size === 0;
  await Promise.all([...running.values()].map(({ replicator }) => replicator.close(10_000)));
  if (isAlone && clock.nowMs() > startedMs + 100) world.fail("a node waited for keepers that were not there");
  for (const { replicator, log } of running.values()) {
    replicator.stop();
    await log.close();
  }
  if (life?.isAlive !== true) return;
  processes.crash(machine);
  processes.announce(machine);
  processes.restart(machine, random.int(5_000));
  clock.after(60_000, () => {
    machine.keeps = true;
    processes.crashAndRestart(machine);
  });
}

/** Makes `machine` wrongly consider a keeper dead for a while. */
function misjudge({ random, clock }: TopicWorld, machine: TopicMachine, keeper: TopicMachine): void {
  const { view, life } = machine;
  const { address } = keeper.options;
  if (machine.running === undefined || !view.delete(address) || machine.options.isRemote) return;
  machine.keepersAre();
  clock.after(random.int(5_000), () => {
    if (life?.isAlive !== true || keeper.running === undefined || !keeper.keeps) return;
    view.set(address, keeper.asKeeper);
    machine.keepersAre();
  });
}

export const copyOf = (disks: Disks): Disks => new Map([...disks].map(([topic, disk]) => [topic, disk.copy()]));

/** Crashes a machine and replaces its disks with an old backup, or with empty disks if `backup` is undefined. */
export async function replaceDisks(
  { world, ledger, processes }: Simulation,
  machine: TopicMachine,
  backup: Disks | undefined,
): Promise<void> {
  // Skip 70 % of the faults that would wipe a writer's disk. Such a fault tests little, because the checks excuse the
  // loss of events that existed only on that disk.
  if (backup === undefined && machine.options.role === "writer" && world.random.chance(0.7)) return;
  processes.crash(machine);
  const disks = backup === undefined ? world.newDisks() : copyOf(backup);
  await ledger.harm(machine, () => machine.insert(disks));
  processes.restart(machine, world.random.int(20_000));
}

/** Starts another machine with the same identity and the same events. */
function clone({ world, processes }: Simulation, machine: TopicMachine): void {
  const { id, isRemote } = machine.options;
  if (world.machines.filter(({ options }) => options.id === id).length > 2 || isRemote) return;
  const address = `${id}#${world.machines.length}`;
  void processes.start(world.add(0, "writer", { id, address }, copyOf(machine.disks)));
}

/** Crashes a machine, and empties or truncates one of its log files before it restarts. */
async function cutFile({ world, ledger, processes }: Simulation, machine: TopicMachine): Promise<void> {
  const { random } = world;
  const disk = random.pick([...machine.disks.values()]);
  processes.crash(machine);
  const names = (await disk.copy().list()).filter((name) => name.endsWith(".log")).sort();
  const share = random.chance(0.5) ? 0 : random.next();
  machine.promises.end();
  if (names.length > 0) await ledger.harm(machine, () => disk.cut(random.pick(names), share));
  processes.restart(machine, random.int(20_000));
}

/**
 * Flips a random bit in one of the machine's files. The node notices the damage only when it reads that part of the
 * file.
 */
async function damage({ world: { random }, ledger }: Simulation, machine: TopicMachine): Promise<void> {
  const disk = random.pick([...machine.disks.values()]);
  const names = (await disk.copy().list()).filter((name) => disk.bytesOf(name).length > 0).sort();
  if (names.length === 0) return;
  const name = random.pick(names);
  machine.promises.end();
  await ledger.damage(machine, disk, name, random.int(disk.bytesOf(name).length));
}

/** Stops a machine cleanly, and damages the end of one of its logs before it restarts. */
async function damageEnd({ world: { random }, ledger, processes }: Simulation, machine: TopicMachine): Promise<void> {
  const { running, life } = machine;
  if (running === undefined || machine.options.role === "reader") return;
  for (const { replicator } of running.values()) replicator.stop();
  // The node has no exact bound if that write fails, or if the bound's own sector is broken.
  const mayLag = [...machine.disks.values()].some((disk) => disk.failsNextWrite || disk.hasBadSector("bound"));
  await Promise.all([...running.values()].map(({ log }) => log.close().catch(() => {})));
  if (life?.isAlive !== true) return;
  // The machine stays on, so its disk writes the bound.
  const disks = [...machine.disks].map(([topic, disk]) => [topic, disk.afterExit()] as const);
  processes.crash(machine);
  for (const [topic, disk] of disks) machine.disks.set(topic, disk);
  if (mayLag) machine.promises.end();
  else for (const [topic, { log }] of running) machine.promises.stopped(topic, log);
  await ledger.harm(machine, () => random.pick(disks)[1].damageEnd(random.pick([...END_DAMAGES])));
  processes.restart(machine, random.int(20_000));
}

/** For a while, a machine's disk cannot read anything, or cannot read its log files. The machine may restart meanwhile. */
function failReads({ world: { random, clock }, processes }: Simulation, machine: TopicMachine): void {
  const topic = random.pick([...machine.disks.keys()]);
  machine.disks.get(topic)!.failsReads = random.chance(0.5) || ((name) => name.endsWith(".log"));
  if (random.chance(0.5)) processes.crashAndRestart(machine);
  clock.after(random.int(30_000), () => {
    machine.disks.get(topic)!.failsReads = false;
  });
}

/** Makes a sector of any file unreadable until all faults end. */
async function breakSector({ world: { random } }: Simulation, machine: TopicMachine): Promise<void> {
  const disk = random.pick([...machine.disks.values()]);
  const copy = disk.copy();
  const names = (await copy.list()).filter((name) => copy.bytesOf(name).length > 0).sort();
  if (names.length === 0) return;
  const name = random.pick(names);
  if (name === "bound") machine.promises.end();
  disk.breakSector(name, random.int(copy.bytesOf(name).length));
}
