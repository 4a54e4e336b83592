/** Checks the time that each node uses, and the problems that tell people of a wrong clock. */
import type { VirtualMachine } from "@meshwork/events/testing";
import { TOPICS } from "../events/world.js";
import { NODE_TIME } from "./excuses.js";
import { type ClockWorld, disagrees, TOLERANCE_MS } from "./world.js";

const MINUTE_MS = 60_000;
/** Nodes compare their clocks once an hour. */
const DRIFT_MINUTES = 70;
/** A clock drifts by this much in a minute, which is too little to count as a jump. */
const DRIFT_MS = 1_500;

const errorOf = ({ mesh }: ClockWorld, { node }: VirtualMachine): number => node!.host.clock.wallMs() - mesh.trueMs();

export function judgeNodeTimes(world: ClockWorld): void {
  for (const node of world.nodes) {
    const doubts = world.doubtsAt({ node, atMs: world.nowMs });
    const errorMs = errorOf(world, world.mesh.machine(node.name));
    if (!doubts.wasAlone && world.cases.violates(NODE_TIME, doubts, Math.abs(errorMs) > TOLERANCE_MS))
      world.find("time/wrong-node", `the time of ${node.name} is off by ${errorMs} ms`);
  }
}

const problemsAt = ({ node }: VirtualMachine): string[] =>
  node!.host.problems.list().flatMap(({ code, message }) => (code === "MESH_E_CLOCK" ? message : []));

/** Call this while all nodes are connected, and the keepers' clocks are right. */
export async function judgeWarnings(world: ClockWorld): Promise<void> {
  const isNamed = ({ name }: VirtualMachine) => world.keepers.flatMap(problemsAt).some((text) => text.includes(name));
  const unnamed = () => world.sites.filter((site) => disagrees(site.clockErrorMs) && !isNamed(site));
  await world.settle(() => unnamed().length);
  for (const { name } of unnamed()) world.find("time/untold", `no keeper has a problem that names ${name}`);
}

/** Two sites with right clocks must keep their time beside a wrong keeper, and that keeper must have the problem. */
export async function judgeWrongKeeper(world: ClockWorld): Promise<void> {
  const keeper = world.keepers[0]!;
  // A leaf votes only at its home.
  const voters = world.sites.filter(({ options }) => options.leaf === undefined || world.keepers.length === 1);
  if (voters.length < 2 || !disagrees(keeper.clockErrorMs)) return;
  for (const site of world.sites) world.setClock(site, 0);
  await world.calmDown();
  const misled = () => voters.filter((site) => Math.abs(errorOf(world, site)) > TOLERANCE_MS);
  await world.settle(() => misled().length);
  for (const { name } of misled()) world.find("time/wrong-node", `${name} follows the wrong keeper`);
  if (!keeper.node!.host.problems.list().some(({ kind }) => kind === "clock-differs"))
    world.find("time/untold", `${keeper.name} does not report its own clock`);
}

/** Call this when all clocks are right. */
export async function judgeSilence(world: ClockWorld): Promise<void> {
  const open = () => world.mesh.machines.flatMap((each) => problemsAt(each).map((text) => `${each.name}: ${text}`));
  await world.settle(() => open().length);
  for (const text of open()) world.find("time/endless-problem", text);
}

/** Lets the clock of a connected site drift. The periodic comparison has to bring its node back to the true time. */
export async function judgeDrift(world: ClockWorld): Promise<void> {
  const site = world.random.pick(world.sites);
  const stepMs = world.random.pick([-DRIFT_MS, DRIFT_MS]);
  for (let minute = 0; minute < DRIFT_MINUTES; minute++) {
    site.clockErrorMs += stepMs;
    // An idle leaf compares no clocks.
    if (minute % 5 === 0) await world.onNode((node) => node.append(TOPICS.derived, minute), site);
    await world.mesh.sleep(MINUTE_MS);
    if (Math.abs(site.clockErrorMs) > TOLERANCE_MS && Math.abs(errorOf(world, site)) < TOLERANCE_MS / 2) return;
  }
  world.find("time/wrong-node", `${site.name} has drifted by ${errorOf(world, site)} ms`);
}
