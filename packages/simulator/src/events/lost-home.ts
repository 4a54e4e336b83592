/**
 * Tests how a leaf copes with losing its home and its pass, in a separate small mesh. First the leaf's home dies
 * permanently, just after it has confirmed an event. Then a new keeper becomes the leaf's home. Finally the leaf is
 * revoked while it is offline.
 */
import { bytesOf, recordTraffic, VirtualMesh, type VirtualNode } from "@meshwork/events/testing";
import { FIND_HOME_MS } from "./leaves.js";
import type { World } from "./world.js";

const TOPIC = "readings";
const EVENTS = 12;
const EVENT_BYTES = 1_000;
const KEEPER = { keep: [TOPIC] };
const SETTLE_MS = 60_000;

export function loseHome(world: World, seed: number): Promise<void> {
  return VirtualMesh.test(async (mesh) => {
    const { random } = mesh;
    mesh.compression = "auto";
    const keepers = ["north", "south"].map((name) => mesh.start(name, KEEPER));
    const truck = mesh.start("truck", {
      leaf: { sendEveryMs: random.pick([0, 60_000]), hasBadUplink: random.chance(0.5) },
    });
    for (let n = 1; n <= EVENTS; n++) {
      await mesh.sleep(random.int(5_000));
      if (random.chance(0.1)) mesh.forgetPort("truck");
      await truck.append(TOPIC, random.bytes(EVENT_BYTES), { copies: n === EVENTS ? 1 : 0, timeoutMs: FIND_HOME_MS });
    }
    mesh.machine("truck").leaf!.home!.crash({ losesPower: true });
    await mesh.sleep(SETTLE_MS);
    const survivor = keepers.find(({ life }) => life.isAlive)!;
    const count = await countOn(survivor);
    if (count < EVENTS) return world.find("leaves/confirmed-lost", `${survivor.name} has ${count} of ${EVENTS} events`);
    await revoke(world, mesh, [survivor, await moveToNewKeeper(world, mesh)]);
  }, seed);
}

/** Moves the leaf to a new keeper. That keeper pulls slowly, so it still lacks events when the leaf connects. */
async function moveToNewKeeper(world: World, mesh: VirtualMesh): Promise<VirtualNode> {
  const machine = mesh.machine("truck");
  machine.node!.crash();
  const keeper = mesh.start("new", KEEPER);
  const open = keeper.network.open.bind(keeper.network);
  keeper.network.open = (...call) => mesh.sleep(mesh.random.intBetween(5_000, 15_000)).then(() => open(...call));
  await mesh.sleep(1_000);
  const traffic = recordTraffic(mesh.start("truck"));
  machine.leaf!.choice.prefer(keeper.id);
  await mesh.sleep(SETTLE_MS);
  const bytes = bytesOf(traffic, "sent");
  if (bytes >= EVENT_BYTES) world.find("leaves/uploaded-again", `${bytes} bytes`);
  return keeper;
}

async function revoke(world: World, mesh: VirtualMesh, keepers: readonly VirtualNode[]): Promise<void> {
  const { random } = mesh;
  const truck = mesh.machine("truck").node!;
  mesh.split("truck");
  await truck.append(TOPIC, "offline");
  mesh.revoke("truck", random.pick(keepers).name);
  // Test a short and a long network outage. The leaf `truck` does not notice the short outage, and still uses its old
  // connection afterwards.
  await mesh.sleep(random.pick([2_000, SETTLE_MS]));
  mesh.heal();
  await truck.append(TOPIC, "revoked", { copies: 1, timeoutMs: 2 * SETTLE_MS }).catch(() => {});
  for (const keeper of keepers)
    if ((await countOn(keeper)) > EVENTS || keeper.members.byId(truck.id) !== undefined)
      world.find("leaves/revoked-got-in", `${keeper.name} lists the leaf, or has its new events`);
}

async function countOn(node: VirtualNode): Promise<number> {
  let count = 0;
  for await (const _ of node.read(TOPIC, { live: false, from: "disk" })) count++;
  return count;
}
