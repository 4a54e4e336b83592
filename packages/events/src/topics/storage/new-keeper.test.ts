/**
 * Tests that writers do not push events again after a keeper's retention has deleted them. This must hold even if the
 * topic has no signed rule.
 */
import { expect, test } from "vitest";
import type { KeepLimits } from "../../api/types.js";
import { backUp, folderOfTopic, listEachOther, restore, textsOf } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";
import type { VirtualNode } from "../../testing/virtual-node.js";

const HOUR_MS = 3_600_000;
const hours = (count: number): KeepLimits => ({ days: count / 24 });
const onDisk = (node: VirtualNode) => textsOf(node, "sales", { from: "disk" });

/**
 * A till appends the numbers 0 to 9, one each hour. The office keeps events for two hours, so it deletes at least the
 * numbers 0 to 4.
 */
async function afterTenHours(mesh: VirtualMesh) {
  const office = mesh.start("office", { keep: { sales: hours(2) }, fileBytes: 1 });
  const till = mesh.start("till");
  for (let hour = 0; hour < 10; hour++) {
    await mesh.sleep(HOUR_MS + 1_000);
    await till.append("sales", `${hour}`, { copies: 1 });
  }
  await mesh.sleep(1_000);
  const left = await onDisk(office);
  expect(left).not.toContain("4");
  return { office, till, left };
}

async function addArchive(mesh: VirtualMesh, limits: KeepLimits, ...others: VirtualNode[]): Promise<string[]> {
  const archive = mesh.start("archive", { keep: { sales: limits } });
  await listEachOther(mesh, archive, ...others);
  await mesh.sleep(30_000);
  return (await onDisk(archive)).sort();
}

test.each([
  ["the same limit gets what the old keeper has", hours(2), undefined],
  ["a longer limit also gets the deleted events within that limit", hours(5.5), [..."456789"]],
  ["no limit gets all events", {}, [..."0123456789"]],
])("a new keeper with %s", (_, limits, expected) =>
  VirtualMesh.test(async (mesh) => {
    const { office, till, left } = await afterTenHours(mesh);
    expect(await addArchive(mesh, limits, office, till)).toEqual(expected ?? left);
  }),
);

test.each([
  ["has no record of its deletions", undefined],
  ["has an outdated record of its deletions", "outdated"],
])("a keeper that %s, as after an earlier version, does not take them back", (_, record) =>
  VirtualMesh.test(async (mesh) => {
    const { office, till, left } = await afterTenHours(mesh);
    await office.close();
    const files = await backUp(mesh, "office", "sales");
    files.delete("deleted");
    // The till has deleted nothing, so its file `deleted` lists no events.
    const empty = mesh.machine("till").drive.diskAt(folderOfTopic("sales")).bytesOf("deleted");
    if (record !== undefined) files.set("deleted", empty);
    await restore(mesh, "office", "sales", files);
    const again = mesh.start("office");
    await listEachOther(mesh, again, till);
    await mesh.sleep(30_000);
    expect(await onDisk(again)).toEqual(left);
  }),
);

test("a keeper that catches up takes events from a clock that is far behind, although another keeper has them", () =>
  VirtualMesh.test(async (mesh) => {
    const keep = { sales: { days: 30 } };
    const [office, vault, till] = [mesh.start("office", { keep }), mesh.start("vault", { keep }), mesh.start("till")];
    await office.append("sales", "tea", { copies: 1 });
    mesh.split("vault");
    await mesh.sleep(60_000);
    mesh.machine("till").clockErrorMs = -400 * 24 * HOUR_MS;
    await till.append("sales", "cake", { copies: 1 });
    // The vault learns that the office has the event, but can store it only when the till pushes it.
    mesh.machine("vault").drive.setFull(true);
    mesh.heal();
    await mesh.sleep(10_000);
    await office.close();
    mesh.machine("vault").drive.setFull(false);
    await mesh.sleep(60_000);
    expect(await onDisk(vault)).toEqual(["tea", "cake"]);
  }));

test("a new compacting keeper does not get the old values that another one has deleted", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: { sales: { compact: true } }, fileBytes: 1_024 });
    const till = mesh.start("till");
    await till.append("sales", "coffee", { key: "coffee", copies: 1 });
    for (let n = 0; n < 60; n++) await till.append("sales", `${n}`, { key: "tea", copies: 1 });
    await mesh.sleep(1_000);
    const left = await onDisk(office);
    expect(left.length).toBeLessThan(40);
    expect(await addArchive(mesh, { compact: true }, office, till)).toEqual(left.sort());
  }));

test("deleted events that return to a keeper with more bytes do not push out the newest events", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: { sales: { bytes: 8_000 } }, fileBytes: 1_000 });
    const till = mesh.start("till");
    for (let n = 0; n < 200; n++) {
      await mesh.sleep(10);
      await till.append("sales", `${n}`, { copies: 1 });
    }
    const left = await onDisk(office);
    expect(left).not.toContain("100");
    const archive = mesh.start("archive", { keep: { sales: { bytes: 16_000 } }, fileBytes: 2_000 });
    await listEachOther(mesh, archive, office, till);
    await mesh.sleep(30_000);
    expect(await onDisk(archive)).toEqual(expect.arrayContaining(left));
  }));

test("the newest event of a key is found although older ones have reached the keeper later", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: { sales: { bytes: 2_000 } }, fileBytes: 500 });
    const till = mesh.start("till");
    for (let n = 0; n < 30; n++) await till.append("sales", `${n}`, { key: "tea", copies: 1 });
    const archive = mesh.start("archive", { keep: { sales: {} } });
    await listEachOther(mesh, archive, office, till);
    await mesh.sleep(30_000);
    expect((await onDisk(archive)).at(-1)).not.toBe("29");
    await office.close();
    for (const node of [archive, till])
      expect(await textsOf(node, "sales", { key: "tea", last: 2 })).toEqual(["28", "29"]);
  }));
