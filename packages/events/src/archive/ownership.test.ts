/** Tests two meshes of the same name that share a bucket. The simulator adds random faults (`sim archive`). */
import type { MeshLinks } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { textsOf } from "../testing/topic-helpers.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";
import type { VirtualNode } from "../testing/virtual-node.js";
import { adoptArchive } from "./offline-owner.js";
import { ForeignArchive, Ownership } from "./ownership.js";

const FOLDER = "shop/sales";
const MINUTE_MS = 60_000;
const keeping = (days?: number) => ({
  keep: { sales: { archive: true, bytes: 1_000, days } },
  fileBytes: 1_000,
  archiveEveryMs: MINUTE_MS,
});
const textsFor = (name: string) => Array.from({ length: 8 }, (_, at) => `${name} ${at} `.padEnd(400, "x"));
const isRefused = ({ notices }: VirtualNode) => notices.some(({ kind }) => kind === "foreign-archive");
const ownersIn = ({ bucket }: VirtualMesh) => bucket.namesIn(FOLDER).filter((name) => name.startsWith("owner-"));

async function sell(mesh: VirtualMesh, name: string, days?: number): Promise<VirtualNode> {
  const keeper = mesh.start(name, keeping(days));
  for (const text of textsFor(name)) await keeper.append("sales", text);
  await mesh.sleep(3 * MINUTE_MS);
  return keeper;
}

function secondMesh(mesh: VirtualMesh, isClosed = true): VirtualMesh {
  return Object.assign(new VirtualMesh(2, mesh), { isClosed });
}

function removeOwner(mesh: VirtualMesh): void {
  for (const name of ownersIn(mesh)) mesh.bucket.objects.delete(`${FOLDER}/${name}`);
}

for (const isMarked of [true, false])
  test.each([
    ["closed", "closed"],
    ["closed", "open"],
    ["open", "closed"],
  ])(`the archive of a %s mesh is safe from a %s trial mesh (with a marker: ${isMarked})`, (real, other) =>
    VirtualMesh.test(async (mesh) => {
      mesh.isClosed = real === "closed";
      const office = await sell(mesh, "office");
      for await (const _ of office.read("sales", { live: false, name: "report" }));
      await office.close();
      if (!isMarked) removeOwner(mesh);
      const before = new Map(mesh.bucket.objects);
      const trial = secondMesh(mesh, other === "closed");
      const keeper = await sell(trial, "trial", 1e-5);
      expect(await textsOf(keeper, "sales", { name: "report" })).toEqual(textsFor("trial"));
      expect((await keeper.events.figures()).find(({ topic }) => topic === "sales")?.archive).toMatchObject({
        hasOtherOwner: true,
        error: expect.stringContaining("mesh archive adopt sales"),
      });
      await mesh.sleep(3 * MINUTE_MS);
      if (trial.isClosed) trial.signRules([{ topic: "sales", isDeleted: true }], "trial");
      await mesh.sleep(3 * MINUTE_MS);
      await keeper.close();
      expect(mesh.bucket.objects).toEqual(before);
      expect(await textsOf(mesh.start("successor", keeping()), "sales")).toEqual(textsFor("office"));
      expect(ownersIn(mesh)).toEqual([`owner-0000000001-${mesh.isClosed ? mesh.root : "open"}`]);
    }),
  );

test.each([true, false])("a mesh that is closed keeps its archive (with a marker: %s)", (isMarked) =>
  VirtualMesh.test(async (mesh) => {
    await (await sell(mesh, "office")).close();
    if (!isMarked) removeOwner(mesh);
    mesh.isClosed = true;
    const office = await sell(mesh, "office");
    expect([isRefused(office), (await textsOf(office, "sales")).length]).toEqual([false, 16]);
    expect(isRefused(await sell(secondMesh(mesh, false), "trial"))).toBe(true);
  }),
);

test.each([1, 2, 3])("of two meshes that begin at once, exactly one gets the archive (seed %i)", (seed) =>
  VirtualMesh.test(async (mesh) => {
    mesh.isClosed = true;
    const meshes = [mesh, secondMesh(mesh)];
    // With a late marker, the other mesh has seen only its own marker, and uploads.
    if (seed === 3) mesh.bucket.faultOfUpload = () => ({ landsAfterMs: 5_000 });
    const keepers = await Promise.all(meshes.map((each) => sell(each, "office")));
    await mesh.sleep(3 * MINUTE_MS);
    const archives = await Promise.all(keepers.map(async ({ events }) => (await events.figures())[0]!.archive!));
    expect(archives.map(({ waiting, hasOtherOwner }) => [waiting, hasOtherOwner]).sort()).toEqual([
      [0, undefined],
      [8, true],
    ]);
    expect(meshes.map(({ bucket }) => bucket.uploadedBytes > 0).sort()).toEqual([false, true]);
  }, seed),
);

test("after `adopt`, the new owner's keeper goes on, and the former owner's keeper stops", () =>
  VirtualMesh.test(async (mesh) => {
    mesh.isClosed = true;
    const former = await sell(mesh, "office");
    const next = secondMesh(mesh);
    const keeper = await sell(next, "trial");
    const place = { bucket: next.bucket.clientOf(keeper.life), key: FOLDER, signal: new AbortController().signal };
    expect(await adoptArchive(place, { root: next.root }, async () => false)).toBe("declined");
    expect(await adoptArchive(place, { root: next.root }, async () => true)).toBe("adopted");
    await mesh.sleep(3 * MINUTE_MS);
    expect((await keeper.events.figures())[0]!.archive).toMatchObject({ waiting: 0 });
    const { uploadedBytes } = mesh.bucket;
    for (const text of textsFor("late")) await former.append("sales", text);
    await mesh.sleep(3 * MINUTE_MS);
    expect([isRefused(former), mesh.bucket.uploadedBytes]).toEqual([true, uploadedBytes]);
  }));

test("the archive of a linked mesh's topic belongs to both authorities", () =>
  VirtualMesh.test(async (mesh) => {
    mesh.isClosed = true;
    const { host } = mesh.start("office");
    const linkedWith = (root: string | undefined) => {
      const links = { admissionOf: () => root && { root } } as unknown as MeshLinks;
      const linked = { ...host, access: { ...host.access, linksOf: () => links } };
      const { signal } = new AbortController();
      return new Ownership({ host: linked, bucket: host.bucket!, key: "shop/@acme/orders", signal });
    };
    const first = linkedWith("a1".repeat(32));
    await first.check();
    await first.claim();
    await expect(linkedWith("a2".repeat(32)).check()).rejects.toBeInstanceOf(ForeignArchive);
    // After the link has ended, the keeper still looks after the archive.
    await linkedWith(undefined).check();
  }));
