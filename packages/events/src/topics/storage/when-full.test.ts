/** Tests keepers with `whenFull: "delete"` together with ordinary keepers. */
import { expect, test } from "vitest";
import { VirtualMesh } from "../../testing/index.js";

const MIB = 1024 ** 2;
const EVENT = Buffer.alloc(200_000, "a");
const YIELDING = { keep: { sales: { bytes: 60 * MIB, whenFull: "delete" } } } as const;
type Node = ReturnType<VirtualMesh["start"]>;

async function countOnDisk(node: Node): Promise<number> {
  let count = 0;
  for await (const events of node.events.topic("sales").read({ from: "disk" })) count += events.length;
  return count;
}

async function append(node: Node, count: number): Promise<void> {
  for (let n = 0; n < count; n++) await node.append("sales", EVENT, { copies: 1 });
}

test("a keeper gets back what a keeper with a tighter limit has deleted", () =>
  VirtualMesh.test(async (mesh) => {
    const tight = mesh.start("tight", { keep: { sales: { bytes: 8 * MIB } } });
    await append(mesh.start("till"), 100);
    const wide = mesh.start("wide", YIELDING);
    await mesh.sleep(120_000);
    expect(await countOnDisk(tight)).toBeLessThan(100);
    expect(await countOnDisk(wide)).toBe(100);
  }));

test.each([
  { old: { whenFull: "delete" }, next: { whenFull: "delete" }, getsBack: false },
  { old: { whenFull: "delete", days: 30 }, next: { whenFull: "delete", days: 30 }, getsBack: false },
  { old: YIELDING.keep.sales, next: YIELDING.keep.sales, getsBack: false },
  { old: YIELDING.keep.sales, next: { bytes: 60 * MIB }, getsBack: true },
] as const)("after $old has deleted for a full disk, $next gets those events: $getsBack", ({ old, next, getsBack }) =>
  VirtualMesh.test(async (mesh) => {
    const full = mesh.start("full", { keep: { sales: old } });
    await append(mesh.start("till"), 100);
    mesh.machine("full").drive.space = { freeBytes: 60 * MIB, sizeBytes: 100_000 * MIB };
    await mesh.sleep(60_000);
    const healthy = mesh.start("healthy", { keep: { sales: next } });
    await mesh.sleep(120_000);
    const left = await countOnDisk(full);
    expect(left).toBeLessThan(100);
    expect(await countOnDisk(healthy)).toBe(getsBack ? 100 : left);
  }),
);
