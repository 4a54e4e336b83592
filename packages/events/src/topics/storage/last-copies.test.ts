/** Tests that a wrong clock, a damaged object or a missing archive does not make a keeper delete the last copy. */
import { TOPIC_OPERATIONS } from "@meshwork/protocol";
import { expect, test } from "vitest";
import type { KeepLimits } from "../../api/types.js";
import { forgetArchive } from "../../archive/state-file.js";
import { folderOfTopic, textsOf } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";
import type { VirtualNode } from "../../testing/virtual-node.js";

const MINUTE_MS = 60_000;
const DAY_MS = 86_400_000;
const YEAR_MS = 365 * DAY_MS;
const keeping = (sales: KeepLimits) => ({ keep: { sales }, fileBytes: 500, archiveEveryMs: 5_000 });
const onDisk = (node: VirtualNode) => textsOf(node, "sales", { from: "disk" });
const bytesAt = async (node: VirtualNode) => (await node.events.figures())[0]!.bytes;
const warningsOf = ({ notices }: VirtualNode) =>
  notices.flatMap((each) => (["clock-doubted", "archive-dropped"].includes(each.kind) ? each.error.message : []));

async function sell(mesh: VirtualMesh, node: VirtualNode, count: number, key?: string): Promise<void> {
  for (let n = 0; n < count; n++) {
    await node.append("sales", "sale".padEnd(200), key === undefined ? {} : { key });
    await mesh.sleep(500);
  }
}

test.each([
  ["a year ahead", [0, YEAR_MS, 0]],
  ["a year ahead at the first start", [YEAR_MS, 0, YEAR_MS]],
  ["in 1970 at the first start", [-56 * YEAR_MS, 0, 0]],
  ["a year behind", [0, -YEAR_MS, 0]],
])("a keeper that writes with a clock %s warns, and deletes only what is old", (_, errorsMs) =>
  VirtualMesh.test(async (mesh) => {
    const warnings: string[] = [];
    for (const errorMs of errorsMs) {
      mesh.machine("office").clockErrorMs = errorMs;
      const office = mesh.start("office", keeping({ days: 1 / 48 }));
      await sell(mesh, office, 6);
      await mesh.sleep(MINUTE_MS);
      await office.close();
      warnings.push(...warningsOf(office));
    }
    expect(warnings[0]).toContain("clock");
    mesh.machine("office").clockErrorMs = 0;
    const office = mesh.start("office");
    await sell(mesh, office, 1);
    expect(await onDisk(office)).toHaveLength(19);
    await mesh.sleep(31 * MINUTE_MS);
    await sell(mesh, office, 6);
    await mesh.sleep(31 * MINUTE_MS);
    await sell(mesh, office, 1);
    expect((await onDisk(office)).length).toBeLessThanOrEqual(9);
  }),
);

test("a clock that jumps ahead does not let a compaction delete young values", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", keeping({ compact: true, days: 30 }));
    await sell(mesh, office, 10, "tea");
    mesh.machine("office").clockErrorMs = YEAR_MS;
    await sell(mesh, office, 30, "tea");
    expect(await onDisk(office)).toHaveLength(40);
    expect(warningsOf(office)).toEqual([expect.stringContaining("365 days ahead")]);
  }));

test("a keeper that was off for a month deletes its old events after a day of running", () =>
  VirtualMesh.test(async (mesh) => {
    const first = mesh.start("office", keeping({ days: 7 }));
    await sell(mesh, first, 6);
    await first.close();
    mesh.machine("office").clockErrorMs = 30 * DAY_MS;
    const office = mesh.start("office");
    await sell(mesh, office, 4);
    expect(await onDisk(office)).toHaveLength(10);
    await mesh.sleep(DAY_MS + 90 * MINUTE_MS);
    expect(await onDisk(office)).toHaveLength(4);
  }));

test("a keeper without the file `clock` doubts a clock that is a year ahead of its newest event", () =>
  VirtualMesh.test(async (mesh) => {
    const first = mesh.start("office", keeping({ days: 7 }));
    await sell(mesh, first, 6);
    await first.close();
    expect(mesh.machine("office").drive.textsAt("").delete("clock")).toBe(true);
    mesh.machine("office").drive.textsAt(folderOfTopic("sales")).delete("ages");
    mesh.machine("office").clockErrorMs = YEAR_MS;
    const office = mesh.start("office");
    await sell(mesh, office, 4);
    await mesh.sleep(DAY_MS + 90 * MINUTE_MS);
    expect(await onDisk(office)).toHaveLength(10);
    expect(warningsOf(office)).toEqual([expect.stringContaining("365 days ahead")]);
  }));

const ARCHIVED = keeping({ archive: true, bytes: 4_000 });

test("a keeper repairs a damaged object before it deletes the file with the same events", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", ARCHIVED);
    await sell(mesh, office, 8);
    mesh.bucket.damage(`shop/sales/${mesh.bucket.namesIn("shop/sales")[0]}`);
    await sell(mesh, office, 16);
    expect(await bytesAt(office)).toBeLessThan(5_000);
    await office.close();
    expect(await textsOf(mesh.start("successor", ARCHIVED), "sales")).toHaveLength(24);
  }));

test.each([
  ["without `archive`", keeping({ bytes: 4_000 })],
  ["as a compacted topic", keeping({ compact: true })],
  ["as a writer under a rule", { fileBytes: 500 }],
])("a node that has archived a topic deletes nothing %s, until it is told to", (_, options) =>
  VirtualMesh.test(async (mesh) => {
    const first = mesh.start("office", ARCHIVED);
    await sell(mesh, first, 4, "tea");
    await first.close();
    if (!("keep" in options)) mesh.machine("office").drive.textsAt(folderOfTopic("sales")).delete("archive");
    mesh.start("branch", { keep: ["sales"] });
    const office = mesh.start("office", options);
    if (!("keep" in options)) mesh.signRules([{ topic: "sales", days: 5_000 / DAY_MS }], "office");
    await sell(mesh, office, 20, "tea");
    await mesh.sleep(MINUTE_MS);
    expect(await onDisk(office)).toHaveLength(24);
    expect(warningsOf(office)).toEqual([expect.stringContaining("mesh archive forget sales")]);
    forgetArchive(office.host.diskAt(folderOfTopic("sales")));
    await mesh.sleep(20_000);
    await sell(mesh, office, 1, "tea");
    expect((await onDisk(office)).length).toBeLessThan(12);
  }),
);

test.each([{ bytes: 4_000 }, {}])("a keeper without its archive fails the reads that need it, with %o", (limits) =>
  VirtualMesh.test(async (mesh) => {
    const first = mesh.start("office", ARCHIVED);
    await sell(mesh, first, 30, "tea");
    await first.close();
    const [office, desk] = [mesh.start("office", keeping(limits)), mesh.start("desk")];
    const since = office.host.clock.wallMs();
    await sell(mesh, office, 1);
    for (const node of [office, desk]) {
      for (const options of [{}, { since: 1 }, { last: 30 }, { last: 1, key: "cake" }])
        await expect(textsOf(node, "sales", options)).rejects.toMatchObject({ code: "MESH_E_ARCHIVE" });
      for (const options of [{ since }, { last: 1 }]) expect(await textsOf(node, "sales", options)).toHaveLength(1);
    }
    expect((await office.events.figures())[0]!.archive!.failingMs).toBeGreaterThan(MINUTE_MS);
    const branch = mesh.start("branch", ARCHIVED);
    await mesh.sleep(10_000);
    for (const node of [office, desk, branch]) expect(await textsOf(node, "sales")).toHaveLength(31);
    await branch.close();
    forgetArchive(office.host.diskAt(folderOfTopic("sales")));
    await mesh.sleep(20_000);
    expect((await textsOf(desk, "sales")).length).toBeLessThan(30);
  }),
);

test("a keeper without its archive still tells `mesh rules` that the topic has one", () =>
  VirtualMesh.test(async (mesh) => {
    const first = mesh.start("office", ARCHIVED);
    await sell(mesh, first, 2);
    await first.close();
    const [office, desk] = [mesh.start("office", keeping({})), mesh.start("desk")];
    await mesh.sleep(5_000);
    const ask = async () => (await desk.request(office.id, TOPIC_OPERATIONS.history, Buffer.from("* 30"))).json();
    expect(await ask()).toMatchObject([{ topic: "sales", archive: {} }]);
    forgetArchive(office.host.diskAt(folderOfTopic("sales")));
    expect(await ask()).toEqual([expect.not.objectContaining({ archive: expect.anything() })]);
  }));

test("a keeper that gets another, empty bucket deletes nothing, and names the remedy", () =>
  VirtualMesh.test(async (mesh) => {
    const first = mesh.start("office", ARCHIVED);
    await sell(mesh, first, 20);
    const bytes = await bytesAt(first);
    await first.close();
    mesh.bucket.objects.clear();
    const office = mesh.start("office");
    await sell(mesh, office, 20);
    expect(await bytesAt(office)).toBeGreaterThan(bytes + 20 * 350);
    expect(office.notices).toMatchObject([{ error: { hint: expect.stringContaining("--accept-loss") } }]);
  }));
