/**
 * Runs one random schedule of the archive simulation. Keepers with tiny disks fill one bucket under random faults,
 * while programs append and read. Then the faults end, all nodes stop, and an empty keeper has to serve the topic from
 * the bucket alone.
 *
 * | verdict | the guarantee that is broken |
 * |---|---|
 * | `lost` | The empty keeper serves each confirmed event, even to a reader with an old position. |
 * | `duplicated`, `order` | A reader receives each event once, in its writer's order unless a keeper had to catch up. |
 * | `skipped` | A read that leaves events out either fails or reports them in `missed`. |
 * | `stuck` | A live reader receives all events after the faults have ended. |
 * | `unreadable` | An undamaged bucket can be read. |
 * | `disk` | While the bucket works, the `bytes` setting limits a keeper's disk usage. |
 * | `deleted-early`, `not-expired` | Objects are deleted when they exceed the retention (`days`), and only then. |
 * | `foreign` | A second mesh of the same name changes nothing in the bucket, warns, and reads exactly its own events. |
 * | `leftovers`, `uncaught`, `unsettled` | No resource outlives `close`, no error is uncaught, and no call hangs. |
 */
import { ARCHIVE_FAULTS, type ArchiveFault, backUp } from "@meshwork/events/testing";
import { catchingRejections } from "../events/run-events.js";
import { silentDamage } from "../events/silent-damage.js";
import type { PromiseCounts } from "../excuses.js";
import { RECOVERS } from "./excuses.js";
import { Faults } from "./faults.js";
import { sell, temptKeeper } from "./last-copies.js";
import { Reader } from "./reader.js";
import { SecondMesh } from "./second-mesh.js";
import { BUCKET_FOLDER, MAX_AGE_MS, TOPIC, World } from "./world.js";

const STEPS = 10;
const PAUSES_MS = [50, 300, 1_000, 3_000, 6_000];
const RACE_PAUSE_MS = 6_000;
const DAY_MS = 86_400_000;
const MAX_RUN_MS = DAY_MS + 3_600_000;
/** After the faults have ended, each recovery check waits about this long for its condition to become true. */
const RECOVERY_MS = 400_000;
/**
 * The most log files that a keeper's disk may hold. The limit leaves room for the events of the newest archive objects,
 * which stay on disk for a while after their upload (docs/reference/archive-format.md).
 */
const MAX_FILES = 5;

export interface ArchiveOptions {
  readonly seed: number;
  /**
   * Plants a bug by disabling one safeguard of the real code, to prove that the simulation detects the bug with at
   * least one random seed.
   */
  readonly omit?: ArchiveFault | undefined;
  /**
   * If this is set to any string, the result includes a trace of everything that the programs, the faults and the
   * bucket did.
   */
  readonly traced?: string | undefined;
}

export interface ArchiveResult {
  readonly failure: string | undefined;
  readonly events: number;
  readonly objects: number;
  /**
   * The number of archive objects that share their sequence number with an earlier object. That happens if two keepers
   * upload at the same time.
   */
  readonly twins: number;
  readonly promises: PromiseCounts;
  readonly faults: Readonly<Record<string, number>>;
  readonly trace: readonly string[] | undefined;
}

export async function runArchive({ seed, omit, traced }: ArchiveOptions): Promise<ArchiveResult> {
  const restore = omit && ARCHIVE_FAULTS[omit]();
  const { stackTraceLimit } = Error;
  // Turn stack traces off unless the run is traced. They are expensive, because every aborted wait and every missing
  // file creates an error.
  if (traced === undefined) Error.stackTraceLimit = 0;
  const world = new World(seed, traced !== undefined);
  const faults = new Faults(world);
  const second = new SecondMesh(world, seed);
  const storedAtMs = watchBucket(world);
  const { clock, uncaught } = world.mesh;
  const find = (verdict: string) => (error: unknown) => world.find(verdict, (error as Error)?.stack ?? String(error));
  await catchingRejections(find("uncaught"), () =>
    clock.runUntil(play(world, faults, second), MAX_RUN_MS).catch(find("unsettled")),
  );
  const loss = seed % 10 === 9 && (await silentDamage(seed, "objects").catch(find("uncaught")));
  if (loss) world.find("lost", loss);
  restore?.();
  Error.stackTraceLimit = stackTraceLimit;
  for (const { error } of [...uncaught, ...second.mesh.uncaught]) find("uncaught")(error);
  const objects = storedAtMs.size;
  const twins = objects - new Set([...storedAtMs.keys()].map(numberOf)).size;
  const { findings, confirmed, trace } = world;
  return {
    failure: findings[0],
    events: confirmed.length,
    objects,
    twins,
    faults: world.faults,
    promises: world.cases.counts,
    trace,
  };
}

const numberOf = (name: string): string => name.split("-")[0]!;

/**
 * Checks that no object is deleted too early. Returns a map that is filled with the time at which each object is first
 * stored.
 */
function watchBucket(world: World): ReadonlyMap<string, number> {
  const storedAtMs = new Map<string, number>();
  world.mesh.bucket.onChange = (change, path) => {
    world.log(`the bucket has ${change} ${path}`);
    if (path.startsWith(`${BUCKET_FOLDER}/expired-`)) return;
    if (change === "stored" && path.startsWith(`${BUCKET_FOLDER}/owner-`)) return;
    if (!storedAtMs.has(path)) storedAtMs.set(path, world.nowMs);
    if (change === "stored") return;
    // Two keepers can upload archive objects with the same number. Such objects expire together, so their age counts
    // from the earliest upload.
    const times = [...storedAtMs].flatMap(([other, atMs]) => (numberOf(other) === numberOf(path) ? atMs : []));
    if (world.plan.loss !== "expiry" || world.nowMs - Math.min(...times) < MAX_AGE_MS - 1)
      world.find("deleted-early", path);
  };
  return storedAtMs;
}

async function play(world: World, faults: Faults, second: SecondMesh): Promise<void> {
  const { mesh, keepers, writers, plan } = world;
  const { random } = mesh;
  const live = new Reader(world, "the live reader", random.chance(0.5));
  const slow = new Reader(world, "the slow reader", true);
  const liveFrom = random.int(STEPS);
  const slowFrom = random.intBetween(2, STEPS - 3);
  const liveHosts = random.chance(0.5) ? keepers : writers;
  let isFollowing = true;
  let slowRead: Promise<void> | undefined;
  const follow = async () => {
    for (; isFollowing; await mesh.sleep(3_000)) {
      const { node, isRunning } = random.pick(liveHosts);
      if (isRunning && !node!.isClosing) await live.read(node!, true);
    }
  };
  for (let step = 0; step < STEPS; step++) {
    const { node } = random.pick(random.chance(0.15) ? keepers : writers);
    if (node!.life.isAlive) for (let left = random.intBetween(1, 3); left > 0; left--) world.append(node!);
    await mesh.sleep((plan.isRace ? RACE_PAUSE_MS : random.pick(PAUSES_MS)) * random.between(0.5, 1));
    if (plan.loss === "expiry" && step === STEPS / 2) await mesh.sleep(MAX_AGE_MS);
    if (step === liveFrom) void follow();
    if (step === slowFrom) slowRead = slow.readAllOf(random.pick(keepers).node!);
    await faults.next();
    second.startIfDue(world.faults);
  }
  live.isSlow = slow.isSlow = false;
  // Crash the writers. Otherwise they would resend events that the keepers have deleted too early, and so hide that
  // bug.
  for (const writer of writers) writer.node!.crash();
  if (liveHosts === writers) writers.splice(0, writers.length, world.add("page"));
  await faults.end();
  await Promise.all([slowRead, second.done]);
  // A damaged archive is taken to break this promise, because waiting for its recovery would only cost time.
  world.cases.violates(RECOVERS, world, world.hasDamage);
  if (!world.hasDamage) await judgeRecovery(world, live);
  isFollowing = false;
  for (const machine of mesh.machines) if (machine.isRunning) await world.stop(machine);
  await temptKeeper(world);
  await judgeBucket(world, slow);
}

/** Resolves with false if the condition does not come true in time. */
async function recovers({ mesh }: World, condition: () => boolean | Promise<boolean>): Promise<boolean> {
  for (let pauseMs = 1_000; pauseMs < RECOVERY_MS; pauseMs *= 2) {
    await mesh.sleep(pauseMs);
    if (await condition()) return true;
  }
  return false;
}

async function judgeRecovery(world: World, live: Reader): Promise<void> {
  const { mesh, keepers, confirmed, plan } = world;
  await recovers(world, () => live.lacking(confirmed).length === 0);
  live.expect("stuck", confirmed);
  const numbers = () => world.objects.map(numberOf);
  const settled = () => numbers().filter((number, at, all) => number !== all[at - 1] && number < (all[at + 1] ?? ""));
  for (const { name, node } of keepers) {
    const files = async () =>
      [...(await backUp(mesh, name, TOPIC)).keys()].filter((file) => file.endsWith(".log")).length;
    const isSmall = async () => (await files()) <= MAX_FILES;
    // A keeper does not delete a log file while the file's events are in the newest archive objects. After a network
    // partition, even the oldest file can have events in the newest object. Append more events, so that newer objects
    // are created and the file can be deleted.
    for (let round = 0; round < 3 && !(await isSmall()); round++) {
      world.append(node!, 0);
      await mesh.sleep(30_000);
    }
    if (!(await recovers(world, isSmall))) world.find("disk", `${name} has ${await files()} files`);
  }
  // In some simulation runs, old archive objects expire. Only 30 % of these runs wait here until the objects are gone.
  // The other runs do not wait, so that a later check can verify that recent events have not expired too early.
  if (plan.loss !== "expiry" || mesh.random.chance(0.7)) return;
  // An object with a wrong upload time expires together with a later object, so let the keepers upload later objects.
  for (let round = 0; plan.clockErrorMs !== 0 && round < 3; round++) await sell(world, keepers[0]!, 1);
  const hasExpired = () => recovers(world, () => settled().length <= 1);
  if (await hasExpired()) return;
  // A keeper that has first started with a wrong clock doubts the right clock for a day, and says so.
  if (
    keepers.some(({ node }) => node!.notices.some(({ kind }) => kind === "clock-doubted" || kind === "archive-dropped"))
  )
    await mesh.sleep(DAY_MS);
  if (!(await hasExpired())) world.find("not-expired", `the bucket has ${numbers()}`);
}

/** Checks that a new, empty keeper can serve the topic from the bucket alone. All earlier nodes have stopped by now. */
async function judgeBucket(world: World, earlier: Reader): Promise<void> {
  const keeper = world.addKeeper();
  const page = world.add("page");
  const hosts = world.mesh.random.sample([keeper, page], 2);
  for (const [at, reader] of [new Reader(world, "the last reader"), earlier].entries()) {
    if (world.hasDamage) await reader.readAllOf(keeper.node!);
    else {
      const failure = await reader.read(hosts[at]!.node!, false);
      if (failure === undefined) reader.expect("lost", world.confirmed);
      else world.find("unreadable", failure);
    }
  }
  await world.stop(keeper);
}
