import { expect, test } from "vitest";
import { VirtualMesh, type VirtualNode } from "../testing/index.js";

const keep = ["sales", "toys"];
const COUNT = 60;
const ALL = Array.from({ length: COUNT }, (_, n) => n);

const derive = (node: VirtualNode, from = "sales") => node.derive({ from, to: "toys" }, ({ json }) => json());

async function results(node: VirtualNode): Promise<number[]> {
  const found: number[] = [];
  for await (const { json } of node.read<number>("toys", { live: false })) found.push(json());
  return found;
}

/** Appends all sales, and calls `fault` in the middle. */
async function sell(mesh: VirtualMesh, till: VirtualNode, fault: () => void): Promise<void> {
  for (const n of ALL) {
    await till.append("sales", n);
    await mesh.sleep(10);
    if (n === COUNT / 2) fault();
  }
  await mesh.sleep(40_000);
}

const FAULTS: Record<string, (mesh: VirtualMesh, node: VirtualNode) => void> = {
  "is killed": (_, node) => node.crash(),
  "loses power": (_, node) => node.crash({ losesPower: true }),
  "is cut off": (mesh, node) => mesh.split(node.name),
  "stands still": (_, node) => node.freeze(15_000),
};

test.each([
  ...Object.keys(FAULTS).map((fault) => ["a node", fault] as const),
  ...["is killed", "loses power"].map((fault) => ["one of two keepers", fault] as const),
])("no result is repeated if %s derives, %s, and returns", async (who, fault) => {
  for (let seed = 1; seed <= 3; seed++) {
    await VirtualMesh.test(async (mesh) => {
      const office = mesh.start("office", { keep });
      const first = mesh.start("first", { keep: who === "a node" ? [] : ["toys"] });
      await mesh.sleep(2_000);
      await derive(first);
      const second = await derive(mesh.start("second"));
      await sell(mesh, office, () => FAULTS[fault]!(mesh, first));
      mesh.heal();
      if (!first.life.isAlive) await derive(mesh.start("first"));
      await second.close();
      await office.append("sales", COUNT);
      await mesh.sleep(40_000);
      expect(await results(office)).toEqual([...ALL, COUNT]);
    }, seed);
  }
});

test.each(["deriver", "office"])("a derivation goes on after the disk of the %s was full", (name) =>
  VirtualMesh.test(async (mesh) => {
    const till = mesh.start("till", { keep: ["sales"] });
    const office = mesh.start("office", { keep: ["toys"] });
    await derive(mesh.start("deriver"));
    const { drive } = mesh.machine(name);
    await sell(mesh, till, () => drive.setFull(true));
    drive.setFull(false);
    await mesh.sleep(120_000);
    expect(await results(office)).toEqual(ALL);
  }),
);

test("a keeper with a full disk does not stop the results for the other keeper", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    mesh.start("full", { keep: ["toys"] });
    await derive(mesh.start("deriver"));
    await sell(mesh, office, () => mesh.machine("full").drive.setFull(true));
    expect(await results(office)).toEqual(ALL);
  }));

test("a keeper that restarts causes no notice, and gets all results in order", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    const other = mesh.start("other", { keep: ["toys"] });
    const deriver = mesh.start("deriver");
    await derive(deriver);
    await sell(mesh, office, () => {
      other.crash();
      mesh.clock.after(200, () => mesh.start("other"));
    });
    expect(await results(mesh.machine("other").node!)).toEqual(ALL);
    expect(deriver.notices.filter(({ kind }) => kind === "derive-stalled")).toEqual([]);
  }));

test("two keepers derive from two sources into one topic, to which they also append", () =>
  VirtualMesh.test(async (mesh) => {
    const nodes = ["one", "two"].map((name) => mesh.start(name, { keep: [name, "toys"] }));
    await mesh.sleep(2_000);
    for (const node of nodes) await derive(node, node.name);
    const appends: Promise<unknown>[] = [];
    for (const n of ALL) {
      const node = nodes[n % 2]!;
      appends.push(node.append(n % 3 === 0 ? "toys" : node.name, n));
      await mesh.sleep(5);
    }
    await Promise.all(appends);
    await mesh.sleep(1_500);
    expect((await results(nodes[0]!)).sort((one, other) => one - other)).toEqual(ALL);
    for (const node of nodes) expect(Object.values(await node.close()).filter((count) => count > 0)).toEqual([]);
  }));
