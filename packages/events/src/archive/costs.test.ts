/** Tests how many requests and bytes an archive uses, because bucket providers charge for both. */
import { expect, test } from "vitest";
import { VirtualMesh } from "../testing/virtual-mesh.js";

const HOUR_MS = 3_600_000;
const KEEPER = { keep: { sales: { archive: true, bytes: 65_536, days: 3_650 } }, fileBytes: 8_192 };

/**
 * Appends 120 events that cannot be compressed. Resolves with the number of bytes and PUT requests that the keepers
 * need to archive them.
 */
async function uploadsOf(keepers: number, pauseMs: number): Promise<{ readonly bytes: number; readonly puts: number }> {
  const mesh = new VirtualMesh();
  const run = async () => {
    const nodes = Array.from({ length: keepers }, (_, at) =>
      mesh.start(`keeper${at}`, { ...KEEPER, archiveEveryMs: 60_000 }),
    );
    const tills = [mesh.start("berlin"), mesh.start("paris")];
    for (let n = 0; n < 120; n++) {
      await tills[n % 2]!.append("sales", mesh.random.bytes(2_000));
      await mesh.sleep(pauseMs);
    }
    for (const node of [...tills, ...nodes]) await node.close();
  };
  await mesh.clock.runUntil(run(), 24 * HOUR_MS);
  return { bytes: mesh.bucket.uploadedBytes, puts: mesh.bucket.requests.put };
}

test.each([
  ["fill their objects", 200],
  ["are uploaded because of their age", 25_000],
])("three keepers upload at most 1.05 times what one does, if the events %s", async (_, pauseMs) => {
  const [one, three] = [await uploadsOf(1, pauseMs), await uploadsOf(3, pauseMs)];
  expect(Math.min(one.bytes, three.bytes)).toBeGreaterThan(120 * 2_000);
  expect(three.bytes / one.bytes).toBeLessThanOrEqual(1.05);
  expect(three.puts / one.puts).toBeLessThanOrEqual(1.05);
});

test.each([1, 3])("%i idle keepers send no request for a day", (count) =>
  VirtualMesh.test(async (mesh) => {
    for (let at = 0; at < count; at++) mesh.start(`keeper${at}`, KEEPER);
    const till = mesh.start("till");
    for (let n = 0; n < 50; n++) await till.append("sales", mesh.random.bytes(2_000), { copies: count });
    await till.close();
    await mesh.sleep(3 * HOUR_MS);
    const before = { ...mesh.bucket.requests };
    expect(before.put).toBeGreaterThan(0);
    await mesh.sleep(24 * HOUR_MS);
    expect(mesh.bucket.requests).toEqual(before);
  }),
);
