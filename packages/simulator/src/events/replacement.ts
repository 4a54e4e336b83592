/**
 * Tests the manual's procedure for replacing a keeper. The test starts a small simulated mesh of its own, which has no
 * access rules. By the time of the replacement, the old keeper's retention has deleted events that the writer still
 * has.
 */
import { bytesOf, recordTraffic, VirtualMesh, type VirtualNode } from "@meshwork/events/testing";
import type { World } from "./world.js";

const TOPIC = "readings";
const EVENTS = 40;
const EVENT_BYTES = 1_000;
const FILE_BYTES = 2_048;
/** The pause between two appends. The test must span hours, because keepers check the age of events once an hour. */
const PAUSE_MS = 600_000;
const LIMITS = [{ days: 1 / 24 }, { bytes: 5 * FILE_BYTES }, { compact: true }];

export function replaceKeeper(world: World, seed: number): Promise<void> {
  return VirtualMesh.test(async (mesh) => {
    const { random } = mesh;
    const options = { keep: { [TOPIC]: random.pick(LIMITS) }, fileBytes: FILE_BYTES };
    const old = mesh.start("old", options);
    let truck = mesh.start("truck");
    for (let n = 0; n < EVENTS; n++) {
      await mesh.sleep(PAUSE_MS);
      await truck.append(TOPIC, `${n}`.padEnd(EVENT_BYTES), { key: `${n % 3}`, copies: 1 });
    }
    await mesh.sleep(1_000);
    const left = await numbersOn(old);
    const added = ["new", "newer"].slice(random.int(2)).map((name) => mesh.start(name, options));
    if (random.chance(0.5)) {
      truck.crash();
      truck = mesh.start("truck");
    }
    const traffic = recordTraffic(truck);
    await mesh.sleep(30_000);
    await old.close();
    await mesh.sleep(30_000);
    for (const keeper of added) {
      const found = await numbersOn(keeper);
      const back = found.filter((n) => !left.includes(n));
      if (back.length > 0) world.find("replacement/deleted-returned", `${keeper.name} has ${back}`);
      if (!found.includes(EVENTS - 1)) world.find("replacement/newest-lost", `${keeper.name} has only ${found}`);
    }
    const uploaded = bytesOf(traffic, "sent");
    if (uploaded >= EVENT_BYTES) world.find("replacement/uploaded-again", `${uploaded} bytes`);
    for (const node of [truck, ...added]) await node.close();
  }, seed);
}

async function numbersOn(node: VirtualNode): Promise<number[]> {
  const numbers: number[] = [];
  for await (const event of node.read(TOPIC, { live: false, from: "disk" })) numbers.push(Number(event.text()));
  return numbers;
}
