/**
 * Runs one random schedule of Kafka ports, their producers and their consumers. After the faults, the mesh heals and
 * the judges run. Then all nodes close.
 */
import { acceptTopicLoss } from "@meshwork/events";
import { Damages } from "../events/damages.js";
import { Faults } from "../events/faults.js";
import { catchingRejections, stackOf } from "../events/run-events.js";
import { Cases, type PromiseCounts } from "../excuses.js";
import type { HubsResult } from "../hubs/run-hubs.js";
import { Consumer } from "./consumer.js";
import { ACKNOWLEDGES } from "./excuses.js";
import { Mishaps } from "./mishaps.js";
import type { KafkaPlan } from "./plan.js";
import { KAFKA_FAULTS, type KafkaFault, shortenPages } from "./planted-faults.js";
import { drawKey, drawValue, Producer } from "./producer.js";
import { judge, type Outcome, observe } from "./verdicts.js";
import { KafkaWorld, TOPIC } from "./world.js";

const STEPS = 6;
const MAX_RUN_MS = 3_600_000;
/** Keepers compare their logs 10 s after a change. */
const COMPARED_MS = 12_000;
/** The operator gives missing events up after this time, if no node has them. */
const ACCEPT_AFTER_MS = 15_000;

export interface KafkaOptions {
  readonly seed: number;
  /** Plants a bug by disabling one safeguard of the real code, to prove that a judge notices it. */
  readonly omit?: KafkaFault | undefined;
  /** If this is set to any string, the result includes a trace of everything that the clients and faults did. */
  readonly traced?: string | undefined;
  /** These settings override the random choices of the run's plan. */
  readonly plan?: Partial<KafkaPlan> | undefined;
}

export async function runKafka({
  seed,
  omit,
  traced,
  plan,
}: KafkaOptions): Promise<HubsResult & { readonly promises: PromiseCounts }> {
  const world = new KafkaWorld(seed, traced !== undefined, plan);
  const [faults, mishaps] = [new Faults(world, new Damages(world, seed)), new Mishaps(world)];
  const { clock, uncaught } = world.mesh;
  const onUncaught = (error: unknown) => world.find("ends/uncaught", stackOf(error));
  const restores = [world.plan.hasShortPages ? shortenPages() : undefined, omit && KAFKA_FAULTS[omit]()];
  // Recording the stacks of the many expected errors takes time. A traced run has them.
  const { stackTraceLimit } = Error;
  if (traced === undefined) Error.stackTraceLimit = 0;
  await catchingRejections(onUncaught, () =>
    clock
      .runUntil(play(world, faults, mishaps), MAX_RUN_MS)
      .catch((error) => world.find("ends/unsettled", `the schedule has not ended: ${stackOf(error)}`)),
  );
  Error.stackTraceLimit = stackTraceLimit;
  for (const restore of restores.reverse()) restore?.();
  for (const { error } of uncaught) onUncaught(error);
  for (const { ranges } of world.sites) world.count("new ranges", Math.max(0, ranges - 1));
  const { findings, trace, counts } = world;
  const failure = findings[0] && `${findings[0].verdict}: ${findings[0].detail}`;
  return {
    failure,
    findings,
    faults: { ...faults.counts, ...mishaps.counts },
    trace,
    promises: world.cases.counts,
    ...counts,
  };
}

async function play(world: KafkaWorld, faults: Faults, mishaps: Mishaps): Promise<void> {
  const { mesh, random, sites } = world;
  const producers = sites.map((site) => new Producer(world, site));
  const consumers: Consumer[] = [];
  const addConsumers = (kind: () => ConstructorParameters<typeof Consumer>[2]) => {
    const added = world.keepers.map(({ name }) => new Consumer(world, world.siteOf(name), kind()));
    for (const consumer of added) void consumer.run();
    consumers.push(...added);
  };
  addConsumers(() => random.pick(["lone", "lone", "group"] as const));
  for (const machine of mesh.machines) world.start(machine);
  await mesh.sleep(random.pick([100, 1_000]));
  for (let step = 0; step < STEPS; step++) {
    for (const producer of random.sample(producers, random.intBetween(1, 2))) producer.produce();
    if (random.chance(0.4)) append(world);
    if (step > 0) mishaps.backUp();
    // Sleep only briefly, so that requests and writes are often still under way when the fault begins.
    await mesh.sleep(random.length(random.pick([10, 500])));
    if (world.plan.mishaps.length > 0 && random.chance(0.45)) mishaps.step();
    else if (random.chance(0.55)) faults.step();
    faults.damage();
    faults.damage();
    await mesh.sleep(1 + random.int(random.pick([10, 1_000, 3_000, 5_000])));
    for (const machine of mesh.machines) if (random.chance(0.8)) world.start(machine);
  }
  world.log("the faults are over");
  world.phase = "healed";
  faults.heal();
  for (const { machine, port } of sites) {
    machine.drive.setFailingReads(false);
    if (port === undefined && machine.isRunning) void world.stop(machine.node!);
    world.start(machine);
  }
  producers[0]!.produce();
  await recover(world, producers);
  addConsumers(() => "new");
  let outcome: Outcome | undefined;
  await mesh.sleep(100);
  await world.settle(async () => {
    outcome = await observe(world);
    const findings = judge(world, outcome, consumers, trialCases(world));
    if (findings.length > 0) await acceptLosses(world);
    return findings.length;
  });
  for (const { verdict, detail } of judge(world, outcome!, consumers, world.cases)) world.find(verdict, detail);
  world.phase = "over";
  await Promise.all(world.nodes.map((node) => Promise.race([world.stop(node), node.ended])));
  await mesh.sleep(1);
}

/** The judges run again and again until the nodes have caught up. Only their last run counts its cases. */
function trialCases({ sites }: KafkaWorld): Cases {
  const cases = new Cases();
  for (const { name, incidents } of sites) for (const { kind } of incidents) cases.raised(name, kind);
  return cases;
}

/** Appends an event without the port. */
function append(world: KafkaWorld): void {
  const node = world.anyNode();
  if (node === undefined) return;
  const serial = world.written.length;
  const key = world.plan.policy === "compact" || world.random.chance(0.5) ? drawKey(world) : null;
  const value = drawValue(world, serial);
  world.written.push({ serial, key, value, site: world.siteOf(node.name), atMs: world.nowMs });
  world.log(`${node.name} appends ${serial}`);
  node.append(TOPIC, value, key === null ? {} : { key }).catch((error) => world.log(`${serial} fails: ${error}`));
}

async function acceptLosses(world: KafkaWorld): Promise<void> {
  const { hasAcceptedLoss, keepers } = world;
  // Consumers may go on before the call has returned.
  world.hasAcceptedLoss = true;
  const { accepted } = await world.onNode((node) => acceptTopicLoss(node, keepers, TOPIC), keepers[0]);
  world.hasAcceptedLoss = hasAcceptedLoss || accepted.length > 0;
  world.log(`the operator accepts the losses of ${accepted.length} writers`);
}

async function hasMissingEvents({ nodes }: KafkaWorld): Promise<boolean> {
  const figures = await Promise.all(nodes.map(({ events }) => events.figures()));
  return figures.flat().some(({ missing }) => missing);
}

/** Waits until all ports are open, all batches are acknowledged, and all missing events are repaired or given up. */
async function recover(world: KafkaWorld, producers: readonly Producer[]): Promise<void> {
  const pendingCount = () => producers.reduce((sum, producer) => sum + producer.pendingCount, 0);
  const acceptAtMs = world.nowMs + ACCEPT_AFTER_MS;
  await world.settle(async () => {
    const isDown = world.sites.some(({ port }) => port === undefined);
    if (isDown || (await hasMissingEvents(world))) {
      if (!isDown && world.nowMs >= acceptAtMs) await acceptLosses(world);
      return 1 + pendingCount();
    }
    return pendingCount();
  });
  for (const producer of producers)
    if (world.cases.violates(ACKNOWLEDGES, { waitsInVain: await producer.waitsInVain() }, producer.pendingCount > 0))
      world.find("served/stuck", `${producer.pendingCount} batches are never acknowledged`);
  await world.mesh.sleep(world.keepers.length > 1 ? COMPARED_MS : 1_000);
}
