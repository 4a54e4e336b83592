/**
 * Derives a result that is too large to cross the uplink of the deriving node between two outages. A result that is the
 * same in each attempt must be resumed. Otherwise the node must warn, and must waste little data until the uplink is
 * good. Each result must be stored once.
 */
import type { MeshError } from "@meshwork/base";
import type { VirtualMesh } from "@meshwork/events/testing";
import type { Cases } from "../excuses.js";
import { RESUMES_RESULT } from "./excuses.js";

const UP_MS = 45_000;
const OUTAGES = 25;
/** Three attempts come before the first pause, and the pauses of 1 to 16 minutes then outlast the outages. */
const MAX_ATTEMPTS = 8;
/** A resumed result needs three attempts, and the beginning of each attempt carries little of it. */
const RESUMED_OUTAGES = 6;

/** Resolves with the number of outages. Rejects with the finding if a promise is broken. */
export async function deriveLargeResults(mesh: VirtualMesh, isRepeatable: boolean, cases: Cases): Promise<number> {
  const { random } = mesh;
  const office = mesh.start("office", { keep: ["sizes", "photos"] });
  const shop = mesh.start("shop");
  const uplink = mesh.linkOf(shop, office);
  await mesh.sleep(5_000);
  const sizes = [40, 4_000 * random.intBetween(30, 50), 40];
  let calls = 0;
  await shop.derive({ from: "sizes", to: "photos" }, (event) =>
    new Uint8Array(event.json() as number).fill(isRepeatable ? 0 : ++calls),
  );
  const bytesPerAttempt = sizes[1]! / 3;
  uplink.bytesPerMs = bytesPerAttempt / UP_MS;
  for (const size of sizes) await office.append("sizes", size);
  const outages = isRepeatable ? RESUMED_OUTAGES : OUTAGES;
  for (let outage = 0; outage < outages; outage++) {
    await mesh.sleep(UP_MS);
    mesh.split("shop");
    await mesh.sleep(random.intBetween(20_000, 30_000));
    mesh.heal();
  }
  if (uplink.carriedBytes! > 1.5 * MAX_ATTEMPTS * bytesPerAttempt)
    throw new Error(`${uplink.carriedBytes} bytes were sent in vain, in ${outages} outages`);
  const errors = shop.notices.flatMap((notice) =>
    notice.kind === "derive-stalled" ? [notice.error as MeshError] : [],
  );
  const hasPaused = errors.some(({ code }) => code === "MESH_E_COSTLY_UPLINK");
  if (cases.violates(RESUMES_RESULT, { isRepeatable }, hasPaused)) throw new Error("the node has paused");
  if (!isRepeatable && !hasPaused) throw new Error("the node has not warned");

  if (hasPaused) {
    uplink.bytesPerMs = 1_000;
    await mesh.sleep(33 * 60_000);
  }
  const stored: number[] = [];
  for await (const { body } of office.read("photos", { live: false })) stored.push(body.length);
  if (`${stored}` !== `${sizes}`) throw new Error(`the results have the sizes ${stored} instead of ${sizes}`);
  return outages;
}
