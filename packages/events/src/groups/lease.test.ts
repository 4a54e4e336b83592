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
