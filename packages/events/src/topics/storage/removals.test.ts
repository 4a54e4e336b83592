/** Tests that a rule deletes a topic on every node, and that the name can be used again when the rule is cleared. */
import { expect, test } from "vitest";
import { eventually, listEachOther, textsOf } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";
import type { VirtualNode } from "../../testing/virtual-node.js";

const DELETED = [{ topic: "trial", isDeleted: true }];
const REFUSED = { code: "MESH_E_REFUSED", message: expect.stringContaining("mesh rules trial --clear") };
const foldersOf = (mesh: VirtualMesh, name: string) => mesh.machine(name).drive.foldersAt("topics/shop").sort();
const errorOf = (work: Promise<unknown>) => work.then(() => undefined).catch((error) => error);

test("a deletion ends all users of the topic, and leaves only the topic that looks like a companion", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["trial", "copy"] });
    const till = mesh.start("till");
    await listEachOther(mesh, office, till);
    await till.append("trial.payment.failed", "declined", { copies: 1 });
    const table = await till.table("trial");
    await table.set("tea", 3, { copies: 1 });
    await till.work("trial", { group: "checks", retries: 0 }, () => Promise.reject(new Error("no")));
    await till.derive({ from: "trial", to: "copy" }, ({ json }) => json());
    const loops = [{}, { reader: "billing" }].flatMap((options) =>
      [office, till].map(async (node) => {
        for await (const _ of node.read("trial", options));
      }),
    );
    const ended = loops.map(errorOf);
    await mesh.until(() => foldersOf(mesh, "office").includes("trial.checks.failed"));
    await mesh.sleep(6_000);
    ended.push(errorOf(till.append("trial", "waits", { copies: 2, timeoutMs: 60_000 })));
    mesh.signRules(DELETED, "office");
    for (const error of await Promise.all(ended)) expect(error).toMatchObject(REFUSED);
    await mesh.sleep(5_000);
    expect(() => table.get("tea")).toThrow(/is deleted/);
    for (const node of [office, till]) {
      const calls = [node.append("trial", 1), textsOf(node, "trial"), node.table("trial")];
      for (const error of await Promise.all([...calls, node.work("trial", { group: "a" }, () => {})].map(errorOf)))
        expect(error).toMatchObject(REFUSED);
      expect(foldersOf(mesh, node.name).filter((name) => name.includes("trial"))).toEqual(["trial.payment.failed"]);
      const { shares } = node.host;
      expect(shares.pool("topics").taken + shares.pool("companionTopics").taken).toBe(
        foldersOf(mesh, node.name).length,
      );
    }
    expect([...mesh.machine("till").drive.textsAt("tables/shop")]).toEqual([]);
    expect(till.events.sizes()).toMatchObject({ topicTables: 0, groupMembers: 0, derivedTopics: 0, topicReadings: 0 });
    expect(till.notices.filter(({ kind }) => kind === "ended-by-deletion")).toHaveLength(2);
    expect(await textsOf(till, "trial.payment.failed")).toEqual(["declined"]);
    mesh.signRules([], "till");
    await till.append("trial", "anew", { copies: 1 });
    expect(await textsOf(office, "trial")).toEqual(["anew"]);
    expect((await till.table("trial")).size).toBe(0);
    for (const node of [till, office]) expect(await node.close()).toEqual({ timers: 0, files: 0, streams: 0 });
  }));

test("a node that was off removes its unsent events, and a keeper of the deleted topic still starts", () =>
  VirtualMesh.test(async (mesh) => {
    const till = mesh.start("till");
    await till.append("trial", "unsent");
    await till.close();
    mesh.signRules(DELETED, "office");
    const office = mesh.start("office", { keep: ["trial", "sales"] });
    await mesh.start("till").append("sales", "tea", { copies: 1 });
    await eventually(mesh, () => expect(foldersOf(mesh, "till")).toEqual(["sales"]));
    expect(foldersOf(mesh, "office")).toEqual(["sales"]);
    expect(office.notices.filter(({ kind }) => kind === "removal-fails" || kind === "topic-unopened")).toEqual([]);
  }));

test.each([0, 3, 8, 15, 30])("a removal is finished after a crash %i ms into it, even if the rule is gone", (ms) =>
  VirtualMesh.test(async (mesh) => {
    const first = mesh.start("office", { keep: ["trial"], fileBytes: 1_024 });
    for (let n = 0; n < 20; n++) await first.append("trial", "x".repeat(600));
    mesh.signRules(DELETED, "office");
    if (ms > 0) await mesh.sleep(ms);
    first.crash();
    mesh.signRules([], "office");
    const office = mesh.start("office");
    await eventually(mesh, async () => expect(await textsOf(office, "trial")).toEqual([]));
    expect(office.notices).toEqual([]);
  }),
);

test.each([0, 3_000])("a named reader confirms at once in a topic that was cleared after %i ms", (pauseMs) =>
  VirtualMesh.test(async (mesh) => {
    const nodes = [mesh.start("office", { keep: ["trial"] }), mesh.start("till")];
    await listEachOther(mesh, nodes[0]!, nodes[1]!);
    const sign = async (rules: typeof DELETED) => {
      mesh.signRules(rules, "office");
      await mesh.until(() => mesh.machine("till").rules === mesh.machine("office").rules, 1_000);
    };
    const read = async (node: VirtualNode, confirmed: number) => {
      const events = [];
      for await (const event of node.read("trial", { reader: node.name, live: false })) {
        if (events.push(event) <= confirmed) await event.done();
      }
      return events;
    };
    await nodes[1]!.appendAll("trial", ["a", "b", "c"], { copies: 1 });
    const earlier = await Promise.all(nodes.map((node) => read(node, 2)));
    await sign(DELETED);
    await mesh.sleep(pauseMs);
    await sign([]);
    await nodes[1]!.appendAll("trial", ["d", "e", "f"], { copies: 1 });
    for (const [at, node] of nodes.entries()) {
      const textsAfter = async (confirmed: number) => (await read(node, confirmed)).map(({ text }) => text()).join("");
      // The confirmation of a deleted event neither skips nor repeats a new event.
      const { done } = earlier[at]!.at(-1)!;
      if (pauseMs === 0) await done();
      expect(await textsAfter(1)).toBe("def");
      await done();
      expect([await textsAfter(2), await textsAfter(0)]).toEqual(["ef", ""]);
    }
  }),
);
