/** Tests that both keepers and writers apply the retention (`days`) of a signed rule. */
import { TOPIC_OPERATIONS } from "@meshwork/protocol";
import { expect, test, vi } from "vitest";
import { eventually, listEachOther, textsOf } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";
import type { VirtualNode } from "../../testing/virtual-node.js";

const MINUTE_MS = 60_000;
const minutes = (count: number) => count / (24 * 60);
const RULES = [{ topic: "sales", days: minutes(2) }];
const onDisk = (node: VirtualNode, topic = "sales") => textsOf(node, topic, { from: "disk" });

/** Appends an event to each topic every 20 s. */
async function goOn(mesh: VirtualMesh, node: VirtualNode, forMinutes: number, topics = ["sales"]): Promise<void> {
  for (let n = 0; n < 3 * forMinutes; n++) {
    for (const topic of topics) await node.append(topic, "new");
    await mesh.sleep(MINUTE_MS / 3);
  }
}

test("a rule that arrives later expires events at keepers and at a silent writer, and `keep` cannot widen it", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: { sales: { days: 30 } } });
    const [till, kiosk] = [mesh.start("till"), mesh.start("kiosk")];
    await kiosk.append("sales", "old", { key: "tea", copies: 1 });
    await till.append("sales.payment.failed", "declined", { copies: 1 });
    mesh.signRules(RULES, "till");
    await goOn(mesh, till, 6, ["sales", "sales.payment.failed"]);
    for (const node of [office, till]) {
      expect((await onDisk(node)).length).toBeLessThan(15);
      expect((await onDisk(node)).length).toBeGreaterThanOrEqual(6);
      expect(await onDisk(node, "sales.payment.failed")).toContain("declined");
    }
    expect(await onDisk(kiosk)).toEqual([]);
    const table = await till.table("sales");
    await eventually(mesh, () => expect(table.hasMissedEvents).toBe(true));
    await kiosk.close();
    expect(await mesh.start("kiosk").append("sales", "again", { copies: 1 })).toBe(2);
  }));

test("a writer keeps the events that no keeper has confirmed", () =>
  VirtualMesh.test(async (mesh) => {
    mesh.signRules(RULES, "till");
    const till = mesh.start("till");
    await goOn(mesh, till, 10);
    expect(await onDisk(till)).toHaveLength(30);
  }));

test("expired events do not come back at new keepers, also after their restart", () =>
  VirtualMesh.test(async (mesh) => {
    for (const name of ["office", "archive", "vault"]) mesh.signRules(RULES, name);
    const office = mesh.start("office", { keep: ["sales"] });
    const kiosk = mesh.start("kiosk");
    await kiosk.append("sales", "old", { copies: 1 });
    await kiosk.close();
    await goOn(mesh, office, 6);
    const added = ["archive", "vault"].map((name) => mesh.start(name, { keep: ["sales"] }));
    await listEachOther(mesh, office, ...added);
    await mesh.sleep(5_000);
    for (const node of [office, ...added]) await node.close();
    const archive = mesh.start("archive");
    await mesh.start("kiosk").append("sales", "young", { copies: 1 });
    expect(await textsOf(archive, "sales")).toContain("young");
    expect(await textsOf(archive, "sales")).not.toContain("old");
    expect(archive.notices.filter(({ kind }) => kind === "damaged-file")).toEqual([]);
  }));

test("a compacted topic keeps its newest values, and a named reader keeps its cursor", () =>
  VirtualMesh.test(async (mesh) => {
    mesh.signRules([{ topic: "*", days: minutes(2) }], "office");
    const office = mesh.start("office", { keep: { sales: { compact: true } }, fileBytes: 1_024 });
    const till = mesh.start("till");
    await till.append("sales", "3", { key: "tea", copies: 1 });
    for await (const event of till.read("sales", { reader: "billing", live: false })) await event.done();
    await goOn(mesh, till, 10);
    expect(await onDisk(office)).toContain("3");
    expect(await textsOf(till, "sales", { reader: "billing" })).not.toContain("3");
  }));

test("a leaf does not try to read the topic just because its keeper is slow to answer", () =>
  VirtualMesh.test(async (mesh) => {
    mesh.signRules(RULES, "office");
    const office = mesh.start("office", { keep: ["sales"] });
    const truck = mesh.start("truck", { leaf: {} });
    await truck.append("sales", "first", { copies: 1 });
    const open = vi.spyOn(truck.network, "open");
    office.freeze(MINUTE_MS);
    await mesh.sleep(MINUTE_MS);
    expect(new Set(open.mock.calls.map(([, operation]) => operation))).toEqual(new Set([TOPIC_OPERATIONS.give]));
  }));
