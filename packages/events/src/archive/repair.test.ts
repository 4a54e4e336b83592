/** Tests that a keeper replaces damaged and missing objects of its archive from whoever still has the events. */
import { expect, test, vi } from "vitest";
import { eventually, textsOf } from "../testing/topic-helpers.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";
import type { VirtualNode } from "../testing/virtual-node.js";
import { Replica } from "../topics/storage/replica.js";
import { checkArchive } from "./check.js";
import { markLost } from "./lost-markers.js";
import { markerName } from "./names.js";
import { isReplacement } from "./replacements.js";

const FOLDER = "shop/sales";
const ALL = Array.from({ length: 50 }, (_, at) => `${at}`);
/** The first keeper of each test says that it begins a new archive. */
const BEGUN = { kind: "unconfirmed-archive" };
const keeping = (bytes: number) => ({
  keep: { sales: { archive: true, bytes } },
  fileBytes: 1_000,
  archiveEveryMs: 60_000,
});
const pathOf = (mesh: VirtualMesh, index: number) => `${FOLDER}/${mesh.bucket.namesIn(FOLDER).at(index)}`;

async function shop(mesh: VirtualMesh, bytes: number, pauseAfter?: string) {
  mesh.isClosed = true;
  const opening = vi.spyOn(Replica, "open");
  const [office, till] = [mesh.start("office", keeping(bytes)), mesh.start("till")];
  for (const text of ALL) {
    await till.append("sales", text, { copies: 1 });
    await mesh.sleep(text === pauseAfter ? 70_000 : 200);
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

const giveUp = (mesh: VirtualMesh, number: number) => {
  const put = async (_: string, name: string, body: Uint8Array) =>
    void mesh.bucket.objects.set(`${FOLDER}/${name}`, { body, storedAtMs: 0 });
  return markLost({ bucket: { put } } as never, number, number);
};

test.each([0, 2])("an accepted loss costs no event that is on the disk (%i further damaged objects)", (further) =>
  VirtualMesh.test(async (mesh) => {
    // An early upload makes the objects end in the middle of the log files.
    const { office, till, archive, log } = await shop(mesh, 4_000, "1");
    const other = mesh.start("other", { keep: { sales: {} } });
    await mesh.sleep(5_000);
    for (const node of [till, other]) await node.close();
    const { chain, downloads, own } = archive!.catalog;
    const heads = await Promise.all(chain.objects.map((object) => downloads.head(object, own)));
    const at = heads.findLastIndex((head) => head!.before.count < log.deleted.count);
    const [lost, deleted] = [chain.objects.slice(at, at + further + 1), log.deleted.count];
    expect(heads[at + further]!.after.count).toBeGreaterThan(deleted);
    const rest = [...ALL.slice(0, heads[at]!.before.count), ...ALL.slice(deleted)];
    await office.close();
    for (const { name, number } of lost) {
      mesh.bucket.damage(`${FOLDER}/${name}`);
      accept(mesh, number);
    }
    const smaller = mesh.start("office", keeping(1_000));
    await mesh.sleep(70_000);
    expect(await textsOf(smaller, "sales")).toEqual(rest);
    expect((await smaller.events.figures()).find(({ topic }) => topic === "sales")!.bytes).toBeLessThan(3_000);
    expect(smaller.notices).toMatchObject([{ kind: "repaired" }]);
    await smaller.close();
    const successor = mesh.start("successor", keeping(4_000));
    expect(await textsOf(successor, "sales")).toEqual(rest);
    const place = { bucket: successor.host.bucket!, key: FOLDER, signal: new AbortController().signal };
    const { faults } = await checkArchive({ ...place, signedName: FOLDER, verify: () => true, onProgress: () => {} });
    expect(faults.filter(({ isAccepted }) => !isAccepted)).toEqual([]);
    await successor.close();
    // A keeper that has the remaining events uploads them too.
    const last = mesh.start("other", keeping(1_000));
    await mesh.sleep(70_000);
    await last.close();
    expect(await textsOf(mesh.start("third", keeping(4_000)), "sales")).toEqual(ALL);
  }),
);

test.each(["damaged", "missing", "back"])("accepted losses hide no new loss of an object that is %s", (state) =>
  VirtualMesh.test(async (mesh) => {
    const { office, till, archive } = await shop(mesh, 2_000);
    await till.close();
    const [third, fourth, fifth] = [2, 3, 4].map((index) => pathOf(mesh, index));
    for (const path of [third, fifth]) mesh.bucket.objects.delete(path!);
    for (const number of state === "back" ? [3, 4, 5] : [3, 5])
      await (state === "damaged" ? accept(mesh, number) : giveUp(mesh, number));
    await archive!.catalog.review();
    expect(office.notices).toMatchObject([BEGUN]);
    if (state === "missing") mesh.bucket.objects.delete(fourth!);
    else mesh.bucket.damage(fourth!);
    await textsOf(office, "sales").catch(() => {});
    expect(office.notices).toMatchObject([BEGUN, { kind: "damaged-archive" }]);
  }),
);

test("the oldest object is replaced after earlier objects have expired", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, archive } = await shop(mesh, 100_000);
    mesh.bucket.objects.set(`${FOLDER}/${markerName("expired", 2)}`, { body: new Uint8Array(0), storedAtMs: 0 });
    const { objects, readable } = await archive!.catalog.look();
    mesh.bucket.damage(`${FOLDER}/${objects[0]!.name}`);
    await archive!.readBack.object(objects[0]!);
    expect(office.notices).toMatchObject([BEGUN, { kind: "repaired" }]);
    expect(archive!.events!.count).toBe(readable.count);
  }));
