/** Tests that a keeper recovers damaged events from another keeper. */
import { expect, test } from "vitest";
import { folderOfTopic, textsOf } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";
import type { VirtualNode } from "../../testing/virtual-node.js";

const keep = ["sales"];

/** Flips a bit of the event with this text in a machine's log. */
async function damage(mesh: VirtualMesh, name: string, text: string): Promise<void> {
  const disk = mesh.machine(name).drive.diskAt(folderOfTopic("sales"));
  const file = (await disk.list()).find((each) => each.endsWith(".log"))!;
  disk.damage(file, disk.bytesOf(file).indexOf(text));
}

test("a keeper gets damaged events from another keeper, although no node writes any more", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    mesh.start("archive", { keep });
    const till = mesh.start("till");
    for (const text of ["first", "second", "third"]) await till.append("sales", text, { copies: 2 });
    await till.close();
    // Keepers compare their logs some time after a new event. Wait until that comparison is over, so that the keepers
    // are idle.
    await mesh.sleep(12_000);
    await damage(mesh, "office", "second");
    expect(await textsOf(office, "sales", { from: "disk" })).toEqual(["first", "third", "second"]);
    expect(office.notices).toContainEqual(expect.objectContaining({ kind: "damaged-file", topic: "shop/sales" }));
  }));

/** Starts two keepers with three events, and waits until they are idle. `onFirst` is called after the first event. */
async function restingKeeper(mesh: VirtualMesh, onFirst = () => {}): Promise<VirtualNode> {
  const office = mesh.start("office", { keep });
  mesh.start("archive", { keep });
  const till = mesh.start("till");
  await till.append("sales", "first", { copies: 2 });
  onFirst();
  for (const text of ["second", "third"]) await till.append("sales", text, { copies: 2 });
  await till.close();
  await mesh.sleep(12_000);
  return office;
}

test.each([{}, { since: 1 }])("a read with %o is complete if it is the first to meet damage", (options) =>
  VirtualMesh.test(async (mesh) => {
    const office = await restingKeeper(mesh);
    await damage(mesh, "office", "second");
    expect(await textsOf(office, "sales", options)).toEqual(["first", "third", "second"]);
  }),
);

test("a read is complete, and ends, if a file was replaced with an older copy that looks intact", () =>
  VirtualMesh.test(async (mesh) => {
    const disk = () => mesh.machine("office").drive.diskAt(folderOfTopic("sales"));
    const file = "0000000001.log";
    let older = Buffer.alloc(0);
    const office = await restingKeeper(mesh, () => {
      older = Buffer.from(disk().bytesOf(file));
    });
    // Repairing this damage makes the log begin a second file. The keeper then does not read the first file when it
    // restarts.
    await damage(mesh, "office", "second");
    await textsOf(office, "sales");
    await office.close();
    await disk().create(file, older);
    expect((await textsOf(mesh.start("office"), "sales")).sort()).toEqual(["first", "second", "third"]);
  }));

test("a node that closes during a live read leaves no timer and no stream behind", () =>
  VirtualMesh.test(async (mesh) => {
    await restingKeeper(mesh);
    const reader = mesh.start("reader");
    await reader.read("sales")[Symbol.asyncIterator]().next();
    expect(await reader.close()).toEqual({ timers: 0, files: 0, streams: 0 });
  }));

test.each([
  { disk: "has room", freeBytes: 2 ** 35, syncEveryMs: 0, hasZeros: true },
  { disk: "is low on space", freeBytes: 2 ** 29, syncEveryMs: 0, hasZeros: false },
  { disk: "defers its syncs", freeBytes: 2 ** 35, syncEveryMs: 60_000, hasZeros: false },
])("a busy topic whose disk $disk has zeros behind its events: $hasZeros", ({ freeBytes, syncEveryMs, hasZeros }) =>
  VirtualMesh.test(async (mesh) => {
    const { drive } = mesh.machine("office", { keep });
    Object.assign(drive, { syncEveryMs, space: { ...drive.space, freeBytes } });
    const office = mesh.start("office");
    for (let n = 0; n < 40; n++) await office.append("sales", "tea");
    const endsWithZeros = () => drive.diskAt(folderOfTopic("sales")).bytesOf("0000000001.log").at(-1) === 0;
    expect(endsWithZeros()).toBe(hasZeros);
    await mesh.sleep(6_000);
    expect(endsWithZeros()).toBe(false);
  }),
);

test("an append that comes while an idle push closes is sent as soon as that push has closed", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till] = [mesh.start("office", { keep }), mesh.start("till")];
    const latencyMs = 10;
    mesh.setLatency(office, till, latencyMs);
    await till.append("sales", "first", { copies: 1 });
    const waitsMs: number[] = [];
    for (let pauseMs = 29_960; pauseMs <= 30_020; pauseMs += 10) {
      await mesh.sleep(pauseMs);
      const startMs = mesh.clock.nowMs();
      await till.append("sales", "next", { copies: 1 });
      waitsMs.push(mesh.clock.nowMs() - startMs);
    }
    expect(Math.max(...waitsMs)).toBeLessThan(10 * latencyMs);
  }));

test("the problem of a read-only disk ends without a further write", () =>
  VirtualMesh.test(async (mesh) => {
    const till = mesh.start("till");
    const isOpen = () => till.host.problems.list().some(({ kind }) => kind === "write-fails");
    await till.append("sales", "tea");
    mesh.machine("till").drive.setReadOnly(true);
    await expect(till.append("sales", "cake")).rejects.toThrow("EROFS");
    await mesh.sleep(30_000);
    expect(isOpen()).toBe(true);
    mesh.machine("till").drive.setReadOnly(false);
    await mesh.sleep(11_000);
    expect(isOpen()).toBe(false);
  }));
