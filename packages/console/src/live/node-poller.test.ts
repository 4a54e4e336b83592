import type { TopicFigures } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { TopicChecks } from "./node-poller.js";

function start(...ids: string[]) {
  const mesh = { ids, nowMs: 0, asked: [] as string[], silent: new Set<string>(), waiting: 0 };
  const checks = new TopicChecks({
    nowMs: () => mesh.nowMs,
    nodes: () => mesh.ids.map((id) => ({ id, name: id, keeps: id.startsWith("office"), isOwn: id === "own" })),
    ask: async (id) => {
      mesh.asked.push(id);
      return mesh.silent.has(id) ? undefined : [{ topic: "sales", waiting: mesh.waiting } as TopicFigures];
    },
  });
  const pass = async (ms: number) => {
    for (const endMs = mesh.nowMs + ms; mesh.nowMs < endMs; mesh.nowMs += 10_000) {
      checks.askDue();
      await new Promise(setImmediate);
    }
  };
  return { mesh, checks, pass, countOf: (id: string) => mesh.asked.filter((each) => each === id).length };
}

test("keepers and this node are asked once a minute, and other members every ten minutes", async () => {
  const { pass, countOf, checks } = start("office", "own", "till");
  await pass(1_200_000);
  expect(["office", "own", "till"].map(countOf)).toEqual([20, 20, 2]);
  expect(checks.answerOf("till")).toBeDefined();
});

test("an open page makes only keepers and this node answer more often", async () => {
  const { mesh, checks, countOf } = start("office", "own", "till");
  for (; mesh.nowMs < 600_000; mesh.nowMs += 5_000) {
    checks.askDue({ isWatched: true });
    await new Promise(setImmediate);
  }
  expect(["office", "own", "till"].map(countOf)).toEqual([40, 40, 1]);
});

test("a member whose events wait for a keeper is asked once a minute", async () => {
  const { pass, countOf, mesh } = start("till");
  mesh.waiting = 1;
  await pass(360_000);
  expect(countOf("till")).toBe(5);
});

test("a keeper is unchecked while it has no recent answer, and forgotten when it is gone", async () => {
  const { pass, mesh, checks } = start("office", "till");
  const unchecked = () => checks.unchecked.map(({ name }) => name);
  mesh.silent = new Set(mesh.ids);
  await pass(10_000);
  expect(unchecked()).toEqual(["office"]);
  mesh.silent.clear();
  await pass(20_000);
  expect(unchecked()).toEqual([]);
  mesh.silent.add("office");
  await pass(160_000);
  expect(unchecked()).toEqual(["office"]);
  mesh.ids = ["till"];
  await pass(10_000);
  expect([unchecked(), checks.size]).toEqual([[], 1]);
});

test("a large mesh is asked in turn", async () => {
  const { pass, mesh } = start(...Array.from({ length: 500 }, (_, n) => `till ${n}`));
  await pass(70_000);
  expect(mesh.asked).toHaveLength(16);
  await pass(400_000);
  expect([mesh.asked.length, new Set(mesh.asked).size]).toEqual([500, 500]);
});

test.each([
  [false, 0],
  [true, 1],
  [undefined, 1],
])("a full list that ends with isTroubled %s leaves %i keepers unchecked", async (isTroubled, count) => {
  const { pass, checks } = start("office");
  await pass(10_000);
  checks.take("office", Array(200).fill({ topic: "sales", isTroubled }));
  expect(checks.unchecked).toHaveLength(count);
});

test("requests for the summary share one fresh answer of each keeper", async () => {
  const { pass, mesh, checks, countOf } = start("office", "till");
  await pass(10_000);
  mesh.waiting = 3;
  await checks.freshAnswers();
  expect(checks.answerOf("office")?.topics).toMatchObject([{ waiting: 3 }]);
  await checks.freshAnswers();
  expect(["office", "till"].map(countOf)).toEqual([2, 0]);
});
