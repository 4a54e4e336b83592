import type { TopicFigures } from "@meshwork/protocol";
import { expect, onTestFinished, test, vi } from "vitest";
import { entryOf, FakeNode } from "../../test/fake-node.js";
import { judgeKeptTopic } from "../alerts/keeper-rules.js";
import { ConsoleModel } from "../model/model.js";
import { AlertWatch } from "./alert-watch.js";

const DAY_MS = 86_400_000;
const till = entryOf("mesh1", "till", 2);

function start() {
  let nowMs = performance.now();
  const node = new FakeNode([till]);
  const clock = { nowMs: () => nowMs, wallMs: () => Date.now() };
  const model = new ConsoleModel({ node: node.asNode, supervisor: undefined, demo: undefined, clock });
  const watch = new AlertWatch(model);
  onTestFinished(() => {
    watch.close();
    model.close();
  });
  const openAfter = async (ms: number) => {
    nowMs += ms;
    model.poller.onAnswer();
    await model.poller.judged();
    return model.alerts.views().flatMap(({ code, state }) => (state === "open" ? code : []));
  };
  return { node, model, openAfter };
}

test.each(["answers 0", "answers without the topic", "is retired", "is dismissed"])(
  "events wait at a silent till until it %s",
  async (end) => {
    const { node, model, openAfter } = start();
    const sales = {
      topic: "sales",
      keeps: false,
      bytes: 1,
      events: 3,
      writers: 1,
      damagedFiles: 0,
      forks: [],
      readers: [],
    };
    const answer = (topics: readonly TopicFigures[]) => {
      node.answer = async (target) => Buffer.from(JSON.stringify(target === till.id ? topics : []));
      return model.poller.hurry().finally(() => {
        node.answer = () => Promise.reject(new Error("the till is silent"));
      });
    };
    await openAfter(0);
    await answer([{ ...sales, waiting: 3, waitingMs: DAY_MS }]);
    expect(await openAfter(0)).toContain("M019");
    expect(await openAfter(DAY_MS)).toContain("M019");
    node.depart(till.id, "left");
    expect(await openAfter(DAY_MS)).toContain("M019");
    if (end === "is dismissed") model.alerts.dismiss(model.alerts.views().find(({ code }) => code === "M019")!.id);
    else if (end === "is retired") {
      const sites = [{ id: till.id, name: till.name, state: "retired" }];
      vi.spyOn(model.rosters.copies[0]!, "sites", "get").mockReturnValue(sites as never);
    } else {
      node.join(till);
      expect(await openAfter(1_000)).toContain("M019");
      await answer(end === "answers 0" ? [{ ...sales, waiting: 0 }] : []);
    }
    expect(await openAfter(1_000)).not.toContain("M019");
  },
);

test("after a restart of the console, a topic is missed until a keeper is back", async () => {
  const { node, model, openAfter } = start();
  const verdict = judgeKeptTopic({ mesh: "mesh1", topic: "sales", lastKeeper: "office", lostForMs: 0 });
  model.alerts.restore([{ alert: { id: 1, verdict, badForMs: 0, raisedAgeMs: 0 }, agoMs: 0 }]);
  expect(await openAfter(2 * DAY_MS)).toContain("M028");
  const office = entryOf("mesh1", "office", 3);
  node.join({ ...office, record: { ...office.record, keeps: ["*"] } });
  expect(await openAfter(1_000)).not.toContain("M028");
});
