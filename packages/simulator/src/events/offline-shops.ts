/**
 * Tests what shops answer while they are offline, in a separate small mesh. The office changes prices, and no program
 * at a shop has the table open. Now and then a shop loses its uplink, and perhaps its power, and is asked for a price.
 */
import { type MachineOptions, VirtualMesh } from "@meshwork/events/testing";
import { RECOVERY_MS } from "./history.js";
import type { World } from "./world.js";

const TOPIC = "prices";
const KEYS = ["tea", "cake"];
const ROUNDS = 5;
/** A shop must have each price that was set this long before it went offline. */
const BEHIND_MS = 10_000;
/** A shop that has not crashed knows to within this time since when it is offline. */
const VAGUE_MS = 15_000;
const KEEPER = { keep: { [TOPIC]: { compact: true } } };
/** The first shop has read the table once. The other shops have never been asked. */
const SHOPS: Readonly<Record<string, MachineOptions>> = {
  paris: {},
  rome: { follow: [TOPIC] },
  truck: { follow: [TOPIC], leaf: {} },
};

/** The value of a key is the time at which it was set. */
type Change = readonly [key: string, atMs: number];

export function askOfflineShops(world: World, seed: number): Promise<void> {
  return VirtualMesh.test(async (mesh) => {
    const { random, clock } = mesh;
    const office = mesh.start("office", KEEPER);
    if (random.chance(0.5)) mesh.start("depot", KEEPER);
    for (const [name, options] of Object.entries(SHOPS)) mesh.start(name, options);
    const prices = await office.table<number>(TOPIC);
    await (await mesh.machine("paris").node!.table(TOPIC)).close();
    const changes: Change[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      const shop = random.pick(Object.keys(SHOPS));
      if (random.chance(0.5)) await restart(mesh, shop, random.chance(0.5));
      await mesh.until(() => mesh.machine("truck").leaf!.home, 600_000);
      await mesh.sleep(RECOVERY_MS);
      for (let left = random.intBetween(1, 4); left > 0; left--) {
        const change: Change = [random.pick(KEYS), clock.nowMs()];
        await prices.set(...change);
        changes.push(change);
        await mesh.sleep(random.pick([100, 3_000, BEHIND_MS + 1, 40_000]));
      }
      const due = new Map(changes.filter(([, atMs]) => atMs < clock.nowMs() - BEHIND_MS));
      await askOffline(world, mesh, shop, due);
      mesh.heal();
    }
  }, seed);
}

async function restart(mesh: VirtualMesh, shop: string, crashes: boolean): Promise<void> {
  const node = mesh.machine(shop).node!;
  if (crashes) node.crash({ losesPower: true });
  else await node.close();
  mesh.start(shop);
}

/** `due` has the oldest value that the shop may give for each key. */
async function askOffline(world: World, mesh: VirtualMesh, shop: string, due: Map<string, number>): Promise<void> {
  const { random } = mesh;
  const machine = mesh.machine(shop);
  const offlineAtMs = machine.node!.host.clock.wallMs();
  mesh.split(shop);
  await mesh.sleep(random.pick([0, 5_000, 120_000]));
  const end = random.pick(["runs", "runs", "stops", "crashes"]);
  if (end !== "runs") await restart(mesh, shop, end === "crashes");
  const table = await machine.node!.table<number>(TOPIC).catch(() => undefined);
  if (table === undefined) return world.find("offline/old-price", `${shop} has no prices after it ${end}`);
  for (const [key, atMs] of due)
    if ((table.get(key) ?? -1) < atMs)
      world.find("offline/old-price", `${shop} ${end}, and has ${key} of ${table.get(key)} ms instead of ${atMs} ms`);
  const earlyMs = offlineAtMs - (table.staleSinceMs ?? Number.POSITIVE_INFINITY);
  if (earlyMs < 0 || (earlyMs > VAGUE_MS && end !== "crashes"))
    world.find("offline/wrong-time", `${shop} ${end}, and dates its copy ${earlyMs} ms before it went offline`);
  await table.close();
}
