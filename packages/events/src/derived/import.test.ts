import { sleep } from "@meshwork/base";
import { expect, test } from "vitest";
import { VirtualMesh, type VirtualNode } from "../testing/index.js";
import type { ImportReport, ImportSource } from "./import.js";

const SEEDS = 3;

/** Copies the numbers from 1 to `outside.last`. Every seventh number is left out. */
function startImport(node: VirtualNode, outside: { last: number; asked?: unknown[] }): ImportReport["kind"][] {
  const source: ImportSource = {
    ...{ name: "numbers", label: "numbers" },
    async *read({ after, signal }) {
      outside.asked?.push(after);
      for (let done = Number(after ?? 0); ; await sleep(node.events.clock, 200, signal)) {
        signal.throwIfAborted();
        yield Array.from({ length: outside.last - done }, () => {
          const event = ++done % 7 === 0 ? undefined : { key: undefined, headers: {}, body: Buffer.from(`${done}`) };
          return { cursor: `${done}`, number: done, event };
        });
      }
    },
  };
  const kinds: ImportReport["kind"][] = [];
  const copying = node.events.importInto(node.events.topic("orders"), {
    source,
    report: ({ kind }) => kinds.push(kind),
  });
  void copying.run(new AbortController().signal);
  return kinds;
}

async function expectAll(node: VirtualNode, last: number): Promise<void> {
  const found: number[] = [];
  for await (const { json } of node.read<number>("orders", { live: false })) found.push(json());
  const wanted = Array.from({ length: last }, (_, at) => at + 1).filter((number) => number % 7 !== 0);
  expect(found.sort((one, other) => one - other)).toEqual(wanted);
}

test.each(Array.from({ length: SEEDS }, (_, seed) => seed))(
  "crashes and splits neither lose nor repeat an item (%i)",
  (seed) =>
    VirtualMesh.test(async (mesh) => {
      const outside = { last: 0 };
      const nodes = new Map<string, VirtualNode>();
      const start = (name: string) => {
        nodes.set(name, mesh.start(name, name === "office" ? { keep: ["orders"] } : {}));
        startImport(nodes.get(name)!, outside);
      };
      for (const name of ["one", "other", "office"]) start(name);
      for (let round = 0; round < 6; round++) {
        await mesh.sleep(mesh.random.int(8_000));
        outside.last += 10;
        await mesh.sleep(mesh.random.int(250));
        const name = mesh.random.pick([...nodes.keys()]);
        mesh.heal();
        if (mesh.random.chance(0.3)) mesh.split(name);
        else {
          nodes.get(name)!.crash({ losesPower: mesh.random.chance(0.5) });
          start(name);
        }
      }
      mesh.heal();
      await mesh.sleep(60_000);
      await expectAll(nodes.get("office")!, outside.last);
    }, seed),
);

test("a standby on another node resumes after the last item, even if that item has no event", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["orders"] });
    const [outside, one] = [{ last: 14, asked: [] }, mesh.start("one")];
    startImport(one, outside);
    await mesh.sleep(3_000);
    const kinds = startImport(mesh.start("other"), outside);
    await mesh.sleep(3_000);
    one.crash();
    outside.last = 20;
    await mesh.sleep(30_000);
    expect([kinds.slice(0, 2), outside.asked]).toEqual([
      ["spare", "started"],
      [undefined, "14"],
    ]);
    await expectAll(office, 20);
  }));
