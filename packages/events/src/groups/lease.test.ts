import { expect, test } from "vitest";
import { VirtualMesh, type VirtualNode } from "../testing/index.js";

async function append(node: VirtualNode, count: number, key?: string): Promise<void> {
  for (let number = 0; number < count; number++) await node.append("sales", { number }, { key });
}

test("one node at a time derives a topic, and the next node resumes when the first one has closed", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["sales", "toys"] });
    const makers = [mesh.start("one"), mesh.start("other")];
    const made: string[] = [];
    for (const maker of makers)
      await maker.derive<{ number: number }>({ from: "sales", to: "toys" }, ({ json }) => {
        made.push(maker.name);
        return json();
      });
    await append(office, 5);
    await mesh.until(() => made.length === 5);
    expect(new Set(made)).toEqual(new Set([makers[0]!.name]));
    await makers[0]!.close();
    await append(office, 5);
    await mesh.until(() => made.length === 10);
    expect(made[9]).toBe(makers[1]!.name);
    const toys: number[] = [];
    for await (const { json } of office.read<{ number: number }>("toys")) if (toys.push(json().number) === 10) break;
    expect(toys).toEqual([0, 1, 2, 3, 4, 0, 1, 2, 3, 4]);
  }));

test("a node that is killed again and again gets its lease back as fast as the first time", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["sales", "toys"] });
    const waitsMs: number[] = [];
    for (let life = 0; life < 8; life++) {
      const [maker, startedAtMs] = [mesh.start("maker"), mesh.clock.nowMs()];
      await append(office, 1);
      await new Promise((resolve) => maker.derive({ from: "sales", to: "toys" }, () => resolve(undefined)));
      waitsMs.push(mesh.clock.nowMs() - startedAtMs);
      maker.crash();
    }
    expect(waitsMs.at(-1)).toBeLessThan(waitsMs[1]! + 1_000);
  }));
