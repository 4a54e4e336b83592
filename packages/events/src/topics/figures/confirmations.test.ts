/** Tests which events of a writer are reported as unconfirmed while its keepers come and go. */
import { expect, test } from "vitest";
import { eventually, folderOfTopic, listEachOther, restore, textsOf } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";
import type { VirtualNode } from "../../testing/virtual-node.js";

const keep = ["sales"];
const waitingAt = async (node: VirtualNode) => (await node.events.figures())[0]?.waiting;
const unsentOf = ({ notices }: VirtualNode) =>
  notices.flatMap((notice) => (notice.kind === "unsent-events" ? notice.count : []));

/** Starts an office and a till, and lets the office confirm three events. */
async function sell(mesh: VirtualMesh) {
  const [office, till] = [mesh.start("office", { keep }), mesh.start("till")];
  for (const text of ["a", "b", "c"]) await till.append("sales", text, { copies: 1 });
  return { office, till };
}

const isGoneFor = (mesh: VirtualMesh, node: VirtualNode, gone: VirtualNode) =>
  mesh.until(() => node.members.byId(gone.id) === undefined);

test.each(["close", "crash"] as const)("confirmed events stay confirmed after the keeper's %s", (end) =>
  VirtualMesh.test(async (mesh) => {
    const { office, till } = await sell(mesh);
    await office[end]();
    await isGoneFor(mesh, till, office);
    await till.append("sales", "d");
    expect(await waitingAt(till)).toBe(1);
    await till.close();
    expect(unsentOf(till)).toEqual([1]);
  }),
);

test("a keeper that closes confirms events about which nobody has asked", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, till } = await sell(mesh);
    await till.append("sales", "d");
    await eventually(mesh, async () => expect(await textsOf(office, "sales")).toHaveLength(4));
    await office.close();
    await isGoneFor(mesh, till, office);
    await till.close();
    expect(unsentOf(till)).toEqual([]);
  }));

test.each([
  ["until a slow writer has its confirmation", 600, 600],
  ["only a second for a writer that hangs", 60_000, 1_000],
])("a keeper that closes waits %s", (_, frozenMs, waitMs) =>
  VirtualMesh.test(async (mesh) => {
    const { office, till } = await sell(mesh);
    till.freeze(frozenMs);
    const startedAtMs = mesh.clock.nowMs();
    await office.close();
    expect(mesh.clock.nowMs() - startedAtMs).toBeGreaterThanOrEqual(waitMs);
    expect(mesh.clock.nowMs() - startedAtMs).toBeLessThan(waitMs + 200);
  }),
);

test.each(["close", "crash"] as const)("a writer remembers confirmations after each %s of its own", (end) =>
  VirtualMesh.test(async (mesh) => {
    let { office, till } = await sell(mesh);
    await office.close();
    await mesh.sleep(15_000);
    for (let restarts = 1; restarts <= 5; restarts++) {
      await till[end]();
      till = mesh.start("till");
      await till.append("sales", "later");
      expect(await waitingAt(till)).toBe(restarts);
    }
  }),
);

test("a damaged record confirms nothing", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, till } = await sell(mesh);
    await Promise.all([till.close(), office.close()]);
    mesh.machine("till").drive.textsAt(folderOfTopic("sales")).set("confirmed", '["AQ');
    expect(await waitingAt(mesh.start("till"))).toBe(3);
  }));

test.each(["office", "successor"])("events count again when %s starts with an empty disk, until it has them", (name) =>
  VirtualMesh.test(async (mesh) => {
    const { office, till } = await sell(mesh);
    await office.close();
    await restore(mesh, "office", "sales", new Map());
    const { drive } = mesh.machine(name);
    const { space } = drive;
    drive.space = { ...space, freeBytes: 0 };
    const empty = mesh.start(name, { keep });
    await eventually(mesh, async () => expect(await waitingAt(till)).toBe(3));
    drive.space = space;
    await eventually(mesh, async () => expect(await textsOf(empty, "sales")).toEqual(["a", "b", "c"]));
    await eventually(mesh, async () => expect(await waitingAt(till)).toBe(0));
  }),
);

test("of two keepers that go away, the one that has confirmed more counts", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, till } = await sell(mesh);
    const branch = mesh.start("branch", { keep });
    await listEachOther(mesh, office, branch, till);
    await till.append("sales", "d", { copies: 2 });
    branch.freeze(60_000);
    await till.append("sales", "e", { copies: 1 });
    office.crash();
    await isGoneFor(mesh, till, office);
    branch.crash();
    await isGoneFor(mesh, till, branch);
    expect(await waitingAt(till)).toBe(0);
  }));
