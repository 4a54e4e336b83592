import { expect, test } from "vitest";
import { VirtualMesh, type VirtualNode } from "../testing/index.js";
import type { Change } from "./change.js";
import { TableView } from "./table-view.js";

const FILE = "prices.table";
const viewOf = ({ host }: VirtualNode) => new TableView(host, "shop/prices", { maxKeys: 1_000, maxBytes: 1e6 });
const filesOf = (mesh: VirtualMesh) => mesh.machine("till").drive.textsAt("tables/shop");

async function readFile(node: VirtualNode) {
  const changes: Change[] = [];
  return { ...(await viewOf(node).file.read((change) => changes.push(change))), changes };
}

test("a table is read from its file, and loses its position if any line is damaged", () =>
  VirtualMesh.test(async (mesh) => {
    const till = mesh.start("till");
    const first = viewOf(till);
    for (let n = 0; n < 5; n++) {
      const change = { key: `k${n}`, changedAtMs: n, id: "a", text: `{"n":${n}}` };
      first.apply(change, 1);
    }
    first.file.setProgress({ position: "here", isComplete: true });
    await first.file.close();
    expect(await readFile(till)).toMatchObject({ position: "here", changes: { length: 5 } });
    filesOf(mesh).set(FILE, `${filesOf(mesh).get(FILE)}12ab {"key":"k`);
    expect(await readFile(till)).toMatchObject({ position: undefined, changes: { length: 5 } });
    const text = filesOf(mesh).get(FILE)!;
    for (let at = 0; at < text.length; at++) {
      const bytes = Buffer.from(text);
      bytes[at]! ^= 1;
      filesOf(mesh).set(FILE, bytes.toString());
      const { changes, position } = await readFile(till);
      expect(position).toBeUndefined();
      for (const { key, text } of changes) expect(key).toBe(`k${JSON.parse(text!).n}`);
    }
  }));

test("the file of a table that changes often stays small", () =>
  VirtualMesh.test(async (mesh) => {
    const till = mesh.start("till");
    const view = viewOf(till);
    for (let round = 0; round < 40; round++) {
      for (let n = 0; n < 1_000; n++) {
        const change = { key: "tea", changedAtMs: round * 1_000 + n, id: "a", text: `${n}` };
        view.apply(change, 1);
      }
      view.file.setProgress({ position: `${round}`, isComplete: true });
      await view.file.close();
    }
    expect(filesOf(mesh).get(FILE)!.length).toBeLessThan(1.1 * 1024 * 1024);
    const { changes, position } = await readFile(till);
    expect([changes.at(-1)?.text, position]).toEqual(["999", "39"]);
  }));

test("the next write restores the changes that a failed write has lost", () =>
  VirtualMesh.test(async (mesh) => {
    const till = mesh.start("till");
    const view = viewOf(till);
    const set = (key: string, changedAtMs: number) => {
      const change = { key, changedAtMs, id: "a/a/1", text: `${changedAtMs}` };
      view.apply(change, 1);
      view.file.setProgress({ position: `${changedAtMs}`, isComplete: true });
      return view.file.close();
    };
    await set("tea", 1);
    mesh.machine("till").drive.setFull(true);
    await set("tea", 2);
    mesh.machine("till").drive.setFull(false);
    await set("milk", 3);
    const { changes, position } = await readFile(till);
    expect([position, ...changes.map(({ text }) => text)]).toEqual(["3", "2", "3"]);
  }));
