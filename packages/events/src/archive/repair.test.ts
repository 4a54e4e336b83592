/** Tests that a keeper replaces damaged and missing objects of its archive from whoever still has the events. */
import { expect, test, vi } from "vitest";
import { eventually, textsOf } from "../testing/topic-helpers.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";
import type { VirtualNode } from "../testing/virtual-node.js";
import { Replica } from "../topics/storage/replica.js";
import { markerName } from "./names.js";
import { isReplacement } from "./replacements.js";

const FOLDER = "shop/sales";
const ALL = Array.from({ length: 50 }, (_, at) => `${at}`);
const keeping = (bytes: number) => ({
  keep: { sales: { archive: true, bytes } },
  fileBytes: 1_000,
  archiveEveryMs: 60_000,
});
const pathOf = (mesh: VirtualMesh, index: number) => `${FOLDER}/${mesh.bucket.namesIn(FOLDER).at(index)}`;

async function shop(mesh: VirtualMesh, bytes: number) {
  mesh.isClosed = true;
  const opening = vi.spyOn(Replica, "open");
  const [office, till] = [mesh.start("office", keeping(bytes)), mesh.start("till")];
  for (const text of ALL) {
    await till.append("sales", text, { copies: 1 });
    await mesh.sleep(200);
  }
  await mesh.sleep(70_000);
  const replicas: Replica[] = await Promise.all(opening.mock.results.map(({ value }) => value));
  opening.mockRestore();
  const { archive, log } = replicas.find((each) => each.archive !== undefined)!;
  return { office, till, archive, log };
}

async function expectWholeBucket(mesh: VirtualMesh, ...nodes: VirtualNode[]): Promise<void> {
  for (const node of nodes) await node.close();
  expect(await textsOf(mesh.start("successor", keeping(4_000)), "sales")).toEqual(ALL);
}

test("reading events back replaces damaged and missing objects from the keeper's disk", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, till, archive, log } = await shop(mesh, 100_000);
    await till.close();
    const [first, ...others] = [0, 2, 3, 4].map((index) => pathOf(mesh, index));
    mesh.bucket.damage(first!);
    for (const path of others) mesh.bucket.objects.delete(path);
    expect(await archive!.readBack.events(log.held.copy())).toBe(true);
    // A replacement can be replaced too.
    mesh.bucket.damage(pathOf(mesh, -1));
    expect(await archive!.readBack.events(log.held.copy())).toBe(true);
    await expectWholeBucket(mesh, office);
  }));

for (const source of ["writer", "other keeper"])
  test(`a keeper that has deleted the events of a damaged object gets them from the ${source}`, () =>
    VirtualMesh.test(async (mesh) => {
      const other = source === "writer" ? undefined : mesh.start("other", { keep: { sales: {} } });
      const { office, till, archive, log } = await shop(mesh, 4_000);
      if (other !== undefined) await till.close();
      mesh.bucket.damage(pathOf(mesh, 1));
      await archive!.readBack.events(log.deleted.copy());
      await eventually(mesh, () => expect(archive!.repair.replaced).toBe(1));
      await expectWholeBucket(mesh, office, other ?? till);
    }));

const accept = (mesh: VirtualMesh, number: number) =>
  mesh.bucket.objects.set(`${FOLDER}/${markerName("lost", number)}`, { body: new Uint8Array(0), storedAtMs: 0 });

test("a keeper that still has the events of an object replaces it, although its loss was accepted", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, till } = await shop(mesh, 100_000);
    for (const node of [till, office]) await node.close();
    mesh.bucket.damage(pathOf(mesh, 2));
    accept(mesh, 3);
    const smaller = mesh.start("office", keeping(2_000));
    await mesh.sleep(70_000);
    await expectWholeBucket(mesh, smaller);
  }));

test("a replacement that an earlier version has left of a deleted topic replaces no new object", () =>
  VirtualMesh.test(async (mesh) => {
    const name = `repair_0000000001_01010101_0000000002-${"a".repeat(16)}-${"b".repeat(16)}-9-1-1`;
    mesh.bucket.objects.set(`${FOLDER}/${name}`, { body: new Uint8Array(9), storedAtMs: 1_700_000_000_000 });
    const { office, till, archive } = await shop(mesh, 100_000);
    expect(archive!.catalog.chain.objects.filter(isReplacement)).toEqual([]);
    await expectWholeBucket(mesh, office, till);
  }));
