import type { TopicFigures } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { entryOf, statsOf } from "../../test/fake-node.js";
import { currentOf } from "../status/node-status.js";
import { NodeStatuses } from "../status/node-statuses.js";
import { NodePoller } from "./node-poller.js";

function start(...ids: string[]) {
  const mesh = { ids, nowMs: 0, asked: [] as string[], disks: [] as string[], silent: new Set<string>(), waiting: 0 };
  const statuses = new NodeStatuses();
  const poller = new NodePoller({
    nowMs: () => mesh.nowMs,
    nodes: () =>
      mesh.ids.map((id) => {
        return {
          id,
          name: id,
          keeps: id.startsWith("office"),
          isOwn: id === "own",
          isWell: true,
          status: statuses.hold(id),
        };
      }),
    askTopics: async (id) => {
      mesh.asked.push(id);
      if (id === "old") return "unable";
      return mesh.silent.has(id) ? "silent" : [{ topic: "sales", waiting: mesh.waiting } as TopicFigures];
    },
    askStats: async (id) => {
      mesh.disks.push(id);
      return statsOf(entryOf("mesh1", "office", 1));
    },
  });
  const answerOf = (id: string) => currentOf(statuses.get(id)?.answer, mesh.nowMs);
  const pass = async (ms: number) => {
    for (const endMs = mesh.nowMs + ms; mesh.nowMs < endMs; mesh.nowMs += 10_000) {
      poller.askDue();
      await new Promise(setImmediate);
    }
  };
  return {
    mesh,
    poller,
    statuses,
    answerOf,
    pass,
    countOf: (id: string) => mesh.asked.filter((each) => each === id).length,
  };
}

test("keepers and this node are asked once a minute, and other members every ten minutes", async () => {
  const { mesh, pass, countOf, answerOf } = start("office", "own", "till");
  await pass(1_200_000);
  expect(["office", "own", "till"].map(countOf)).toEqual([20, 20, 2]);
  expect(answerOf("till")).toBeDefined();
  expect(mesh.disks.toSorted()).toEqual([...Array(20).fill("office"), "till", "till"]);
});

test("an open page makes only keepers and this node answer more often", async () => {
  const { mesh, poller, countOf } = start("office", "own", "till");
  for (; mesh.nowMs < 600_000; mesh.nowMs += 5_000) {
    poller.askDue({ isWatched: true });
    await new Promise(setImmediate);
  }
  expect(["office", "own", "till"].map(countOf)).toEqual([40, 40, 1]);
  expect(mesh.disks.toSorted()).toEqual([...Array(10).fill("office"), "till"]);
});

test("a member whose events wait for a keeper is asked once a minute", async () => {
  const { pass, countOf, mesh } = start("till");
  mesh.waiting = 1;
  await pass(360_000);
  expect(countOf("till")).toBe(5);
});

test("a keeper is unchecked while it has no recent answer, and forgotten when it is gone", async () => {
  const { pass, mesh, poller } = start("office", "till");
  const unchecked = () => poller.unchecked.map(({ name }) => name);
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
  expect([unchecked(), poller.size]).toEqual([[], 1]);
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
  const { pass, poller, statuses } = start("office");
  await pass(10_000);
  statuses.get("office")!.takeAnswer(Array(200).fill({ topic: "sales", isTroubled }), 0, 60_000);
  expect(poller.unchecked).toHaveLength(count);
});

test("requests for the summary share one fresh answer of each keeper", async () => {
  const { pass, mesh, poller, countOf, answerOf } = start("office", "till");
  await pass(10_000);
  mesh.waiting = 3;
  await poller.hurryKeepers();
  expect(answerOf("office")).toMatchObject([{ waiting: 3 }]);
  await poller.hurryKeepers();
  expect(["office", "till"].map(countOf)).toEqual([2, 0]);
});

test("pages share one hurried round, whose answers replace the regular queries", async () => {
  const { pass, mesh, poller, countOf } = start("till", "office", "office 2");
  mesh.silent.add("office 2");
  await pass(10_000);
  const rounds = await Promise.all([poller.hurry(), poller.hurry()]);
  expect(rounds).toEqual(Array(2).fill({ answered: ["office", "till"], silent: ["office 2"], unasked: 0 }));
  expect(["office", "till", "office 2"].map(countOf)).toEqual([2, 1, 2]);
  await pass(60_000);
  // The silent keeper is still asked at 20, 40 and 60 s, with the longer timeout that it may need.
  expect(["office", "till", "office 2"].map(countOf)).toEqual([2, 1, 5]);
});

test("the answer of a keeper that was away does not count when the keeper returns", async () => {
  const { pass, mesh, poller } = start("office");
  await pass(10_000);
  mesh.ids = [];
  await pass(10_000);
  mesh.ids = ["office"];
  mesh.silent.add("office");
  await pass(10_000);
  expect(poller.unchecked).toEqual([{ name: "office", forMs: 10_000 }]);
});

test("a member counts as unanswered until it has answered, unless it has no topics", async () => {
  const { mesh, poller, pass } = start("office", "till", "kiosk", "old");
  mesh.silent.add("kiosk");
  await pass(10_000);
  expect(poller.unanswered).toBe(3);
  await pass(120_000);
  expect(poller.unanswered).toBe(1);
});
