/**
 * Tempts a keeper to delete the last good copy of some events. The keeper runs alone after the random faults, and the
 * check of the bucket that follows shows whether it has resisted.
 */
import type { VirtualMachine } from "@meshwork/events/testing";
import { BUCKET_FOLDER, TOPIC, type World } from "./world.js";

/** In this time, a keeper uploads its new events, even if another keeper has uploaded the last object. */
const UPLOAD_MS = 20_000;

export async function temptKeeper(world: World): Promise<void> {
  const { mesh, plan } = world;
  if (plan.clockErrorMs > 0) return jumpAhead(world);
  const temptation = mesh.random.weighted({ none: 6, "damaged-object": 1, "no-archive": 1 });
  if (temptation === "none" || plan.loss !== "none") return;
  const keeper = mesh.random.pick(world.keepers);
  const { options } = keeper;
  world.start(keeper);
  await sell(world, keeper, 1);
  world.log(`FAULT ${temptation} ${keeper.name}`);
  if (temptation === "damaged-object") mesh.bucket.damage(`${BUCKET_FOLDER}/${world.objects.at(-1)}`);
  else {
    await world.stop(keeper);
    keeper.options = { ...options, keep: { [TOPIC]: { bytes: plan.diskBytes } } };
    world.start(keeper);
  }
  for (let round = 0; round < 3; round++) await sell(world, keeper, 3);
  await world.stop(keeper);
  keeper.options = options;
  world.start(keeper);
  await sell(world, keeper, 1);
  await world.stop(keeper);
}

/** Lets the clocks of the bucket and of a keeper jump ahead while the bucket has young, settled objects. */
async function jumpAhead(world: World): Promise<void> {
  const { mesh, plan } = world;
  const keeper = mesh.random.pick(world.keepers);
  world.start(keeper);
  await sell(world, keeper, 3);
  mesh.bucket.clockErrorMs = keeper.clockErrorMs = plan.clockErrorMs;
  for (let round = 0; round < 2; round++) await sell(world, keeper, 3);
  mesh.bucket.clockErrorMs = keeper.clockErrorMs = 0;
  await world.stop(keeper);
}

export async function sell(world: World, { node }: VirtualMachine, count: number): Promise<void> {
  for (let left = count; left > 0; left--) world.append(node!, 0);
  await world.mesh.sleep(UPLOAD_MS);
}
