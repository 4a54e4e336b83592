/**
 * Derives a result that is too large for the uplink of the deriving node. The node must warn, and must waste little
 * data. Once the uplink is good, each result must be stored once.
 */
import type { MeshError } from "@meshwork/base";
import type { VirtualMesh } from "@meshwork/events/testing";

const UP_MS = 45_000;
const OUTAGES = 25;
/** Three attempts come before the first pause, and the pauses of 1 to 16 minutes then outlast the outages. */
const MAX_ATTEMPTS = 8;

/** Resolves with the number of outages. Rejects with the finding if a promise is broken. */
export async function deriveLargeResults(mesh: VirtualMesh): Promise<number> {
  const { random } = mesh;
  const office = mesh.start("office", { keep: ["sizes", "photos"] });
  const shop = mesh.start("shop");
  const uplink = mesh.linkOf(shop, office);
  await mesh.sleep(5_000);
  const sizes = [40, 4_000 * random.intBetween(30, 50), 40];
  await shop.derive({ from: "sizes", to: "photos" }, (event) => new Uint8Array(event.json() as number));
  const bytesPerAttempt = sizes[1]! / 3;
  uplink.bytesPerMs = bytesPerAttempt / UP_MS;
  for (const size of sizes) await office.append("sizes", size);
  for (let outage = 0; outage < OUTAGES; outage++) {
    await mesh.sleep(UP_MS);
    mesh.split("shop");
    await mesh.sleep(random.intBetween(20_000, 30_000));
    mesh.heal();
  }
  if (uplink.carriedBytes! > 1.5 * MAX_ATTEMPTS * bytesPerAttempt)
    throw new Error(`${uplink.carriedBytes} bytes were sent in vain, in ${OUTAGES} outages`);
  const errors = shop.notices.flatMap((notice) =>
    notice.kind === "derive-stalled" ? [notice.error as MeshError] : [],
  );
  if (!errors.some(({ code }) => code === "MESH_E_COSTLY_UPLINK")) throw new Error("the node has not warned");

  uplink.bytesPerMs = 1_000;
  await mesh.sleep(33 * 60_000);
  const stored: number[] = [];
  for await (const { body } of office.read("photos", { live: false })) stored.push(body.length);
  if (`${stored}` !== `${sizes}`) throw new Error(`the results have the sizes ${stored} instead of ${sizes}`);
  return OUTAGES;
}
