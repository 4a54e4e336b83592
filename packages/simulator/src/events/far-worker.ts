/**
 * Tests prefetching in a small mesh of its own, because the bursts of the main schedule are mostly too short for it. A
 * distant worker works through a backlog at full speed, beside a colleague. Then the worker has one mishap.
 */
import { VirtualMesh, type VirtualNode } from "@meshwork/events/testing";
import type { World } from "./world.js";

const TOPIC = "sales";
const EVENTS = 300;
const MISHAPS = ["hang", "crash", "slow", "freeze", "split", "stop", "disconnect"] as const;
type Mishap = (typeof MISHAPS)[number];
/** While the colleague is idle, no job may stay unstarted for this long after its worker has turned slow or stopped. */
const HOARD_MS = 2_500;
const OUTAGE_MS = 20_000;

interface Start {
  readonly node: VirtualNode;
  readonly atMs: number;
}

export function disturbFarWorker(world: World, seed: number): Promise<void> {
  return VirtualMesh.test(async (mesh) => {
    const { random, clock } = mesh;
    const mishap = MISHAPS[Math.floor(seed / 4) % MISHAPS.length]!;
    const keeper = mesh.start("keeper", { keep: [TOPIC] });
    const [far, colleague] = [mesh.start("far"), mesh.start("colleague")];
    mesh.setLatency(keeper, far, random.intBetween(20, 60));
    mesh.setLatency(keeper, colleague, random.intBetween(10, 60));
    const parallel = random.pick([2, 4, 16]);
    const mishapAfter = random.intBetween(40, 80);
    const starts = new Map<number, Start[]>();
    const done = new Set<number>();
    const counts = { far: 0, repeatedAttempts: 0 };
    let mishapAtMs = Number.POSITIVE_INFINITY;
    // A worker that is cut off also turns slow, so that it still has waiting jobs when the leader gives them away.
    const slowMs: Partial<Record<Mishap, () => number>> = {
      hang: () => OUTAGE_MS,
      slow: () => random.int(3_000),
      split: () => random.int(10_000),
    };
    const join = (node: VirtualNode) =>
      node.work<number>(TOPIC, { group: "fraud", parallel, retries: 0 }, async ({ json, attempt }) => {
        if (!node.life.isAlive) return;
        const number = json();
        starts.set(number, [...(starts.get(number) ?? []), { node, atMs: clock.nowMs() }]);
        if (attempt > 1) counts.repeatedAttempts++;
        if (node === far && ++counts.far === mishapAfter) {
          mishapAtMs = clock.nowMs();
          happen(mesh, mishap, far, keeper);
        }
        const isDisturbed = node === far && counts.far >= mishapAfter && clock.nowMs() < mishapAtMs + OUTAGE_MS;
        await node.life.sleep((isDisturbed && slowMs[mishap]?.()) || random.intBetween(1, 8));
        done.add(number);
      });
    await keeper.appendAll(
      TOPIC,
      Array.from({ length: EVENTS }, (_, number) => number),
    );
    await join(far);
    await mesh.until(() => counts.far >= mishapAfter / 2);
    await join(colleague);
    await mesh.until(() => done.size === EVENTS);
    await mesh.sleep(OUTAGE_MS + 5_000);

    const story = `after the mishap "${mishap}"`;
    // A crash costs an attempt only for the jobs in the worker's slots. A frozen or cut-off worker counts as crashed.
    const mayLose = ["crash", "freeze", "split"].includes(mishap) ? parallel : 0;
    if (counts.repeatedAttempts > mayLose)
      world.find("prefetch/attempt-lost", `${counts.repeatedAttempts} jobs have lost an attempt ${story}`);
    // The jobs that were sent for the free slots of a frozen worker are not prefetched, so they may start late.
    const late = [...starts.values()].filter(([first, second]) => first!.node === colleague && second?.node === far);
    if (late.length > (mishap === "freeze" ? parallel : 0))
      world.find("prefetch/started-late", `${late.length} jobs ${story}`);
    if (mayLose > 0) return;
    if ([...starts.values()].some(({ length }) => length > 1)) world.find("repeats/ran-twice", `a job ${story}`);
    // The colleague starts a job in each round trip for as long as it gets any, so a longer pause means that it is idle.
    const times = [...starts.values()].map(([first]) => first!).sort((one, other) => one.atMs - other.atMs);
    let busyAtMs = mishapAtMs;
    for (const { node, atMs } of times.filter(({ atMs }) => atMs > mishapAtMs)) {
      if (atMs - busyAtMs > HOARD_MS) return world.find("prefetch/hoarded", `for ${atMs - busyAtMs} ms ${story}`);
      if (node === colleague) busyAtMs = atMs;
    }
  }, seed);
}

/** The mishaps `hang` and `slow` happen in the worker's handler instead. */
function happen(mesh: VirtualMesh, mishap: Mishap, far: VirtualNode, keeper: VirtualNode): void {
  if (mishap === "crash") far.crash();
  else if (mishap === "freeze") far.freeze(OUTAGE_MS);
  else if (mishap === "stop") void far.close();
  else if (mishap === "disconnect") mesh.breakConnection(far, keeper);
  else if (mishap === "split") {
    mesh.split(far.name);
    mesh.clock.after(OUTAGE_MS, () => mesh.heal());
  }
}
