/**
 * A till sells while its keeper is away, and its card turns read-only at a random moment. The till restarts at random.
 * It must still deliver each sale that it has confirmed. Later the card is writable again, as after a copy to a new one.
 */

import { textsOf, VirtualMesh } from "@meshwork/events/testing";
import type { Cases } from "../excuses.js";
import { DELIVERS } from "./excuses.js";

const TOPIC = "sales";
/** In this time, a till finds a keeper that has returned, and sends it all events. */
const DELIVERY_MS = 120_000;

/** Resolves with a description of each failed check. */
export async function runReadOnlyCard(seed: number, cases: Cases): Promise<string[]> {
  const faults: string[] = [];
  await VirtualMesh.test(async (mesh) => {
    const { random } = mesh;
    mesh.isClosed = random.chance(0.5);
    let office = mesh.start("office", { keep: [TOPIC] });
    let till = mesh.start("till", { fileBytes: 1_000, ...(random.chance(0.5) && { leaf: {} }) });
    const { drive } = mesh.machine("till");
    const confirmed: string[] = [];
    let count = 0;
    const sell = async (sales: number) => {
      for (let left = sales; left > 0; left--) {
        const text = `sale ${count++}`;
        await till.append(TOPIC, text).then(
          () => confirmed.push(text),
          (error) => error.code === "MESH_E_DATA_DIR" || faults.push(`${text} fails with ${error}`),
        );
        await mesh.sleep(random.length(500));
      }
    };
    const restart = async () => {
      if (random.chance(0.3)) await till.close(0);
      else till.crash({ losesPower: random.chance(0.5) });
      till = mesh.start("till");
    };
    const judge = async (when: string) => {
      await mesh.sleep(DELIVERY_MS);
      const found = await textsOf(office, TOPIC, { from: "disk" });
      const kept = found.filter((text) => confirmed.includes(text));
      if (cases.violates(DELIVERS, undefined, kept.join() !== confirmed.join()))
        faults.push(`${when}, the keeper has ${kept} instead of ${confirmed}`);
    };

    await sell(random.int(5));
    office.crash();
    await sell(random.intBetween(1, 10));
    mesh.clock.after(random.int(300), () => drive.setReadOnly(true));
    await sell(random.intBetween(1, 5));
    await mesh.sleep(300);
    for (let left = random.int(3); left > 0; left--) {
      await restart();
      await sell(random.int(2));
    }
    office = mesh.start("office");
    await judge("while the card is read-only");

    drive.setReadOnly(false);
    if (random.chance(0.5)) await restart();
    const before = confirmed.length;
    await sell(3);
    if (confirmed.length < before + 3) faults.push("the writable card refuses sales");
    await judge("after the card is writable again");
    for (const node of [till, office]) await node.close();
  }, seed);
  return faults;
}
