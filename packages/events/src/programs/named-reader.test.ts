import { expect, test } from "vitest";
import { VirtualMesh, type VirtualNode } from "../testing/index.js";

const keep = ["sales"];

async function append(node: VirtualNode, count: number, key?: string): Promise<void> {
  for (let number = 0; number < count; number++) await node.append("sales", { number }, { key });
}

test("a named reader resumes on any node after its last confirmed event, and keepers know its progress", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    await append(office, 5);
    const read = async (node: VirtualNode, count: number, confirm: number) => {
      const numbers: number[] = [];
      for await (const { json, done } of node.read<{ number: number }>("sales", { reader: "billing", live: false })) {
        numbers.push(json().number);
        if (numbers.length === confirm) await done();
        if (numbers.length === count) break;
      }
      return numbers;
    };
    expect(await read(mesh.start("one"), 4, 3)).toEqual([0, 1, 2, 3]);
    expect(await read(mesh.start("other"), 4, 0)).toEqual([3, 4]);
    const [figures] = (await office.events.figures())[0]!.groups!;
    expect(figures).toMatchObject({ name: "billing", kind: "reader", done: 3, waiting: 2, failed: 0 });
    expect(figures!.oldestMs).toBeGreaterThan(0);
    expect(await read(office, 2, 2)).toEqual([3, 4]);
    expect(await read(office, 1, 0)).toEqual([]);
    for await (const _ of office.read("sales", { reader: "new", last: 0, live: false }))
      expect.fail("a new reader with last: 0 begins at the next event");
    await append(office, 1);
    expect((await office.read<{ number: number }>("sales", { reader: "new" }).next()).value.json()).toEqual({
      number: 0,
    });
    await expect(office.read("sales", { reader: "new", last: 3 }).next()).rejects.toMatchObject({
      code: "MESH_E_BAD_OPTION",
    });
    for await (const { done } of office.read("sales", { live: false })) {
      await expect(done()).rejects.toMatchObject({ code: "MESH_E_BAD_OPERATION" });
      break;
    }
  }));
