/** Tests that the console reports at once when a topic loses its last keeper. */
import { expect, onTestFinished, test, vi } from "vitest";
import { entryOf, FakeNode } from "../../test/fake-node.js";
import { ConsoleModel } from "../model/model.js";
import { AlertWatch } from "./alert-watch.js";

function keeperOf(seed: number, ...keeps: string[]) {
  const entry = entryOf("mesh1", "office", seed);
  return { ...entry, record: { ...entry.record, keeps } };
}

const [till, office] = [entryOf("mesh1", "till", 2), keeperOf(3, "sales")];
const LOST = { state: "warn", text: "No node keeps sales" };

function watch(node: FakeNode) {
  const clock = { nowMs: () => performance.now(), wallMs: () => Date.now() };
  const model = new ConsoleModel({ node: node.asNode, supervisor: undefined, demo: undefined, clock });
  const alertWatch = new AlertWatch(model);
  onTestFinished(() => {
    alertWatch.close();
    model.close();
  });
  const health = async () => {
    await model.poller.judged();
    return model.health();
  };
  return { model, health };
}

test("a topic is missed from when its last keeper leaves until a keeper is back", async () => {
  const node = new FakeNode([till, office, keeperOf(4, "sales")]);
  const { health } = watch(node);
  node.depart(office.id, "left");
  expect(await health()).toMatchObject({ state: "warn", text: "The topic sales has fewer keepers than before" });
  node.depart(keeperOf(4).id, "left");
  expect(await health()).toMatchObject(LOST);
  node.join(keeperOf(5, "*"));
  node.join(office);
  expect(await health()).toMatchObject({ state: "good" });
});

test("a console that starts later misses the topic too, until somebody dismisses the alert", async () => {
  const node = new FakeNode([till, office]);
  node.depart(office.id, "left");
  const { model, health } = watch(node);
  expect(await health()).toMatchObject(LOST);
  const [alert] = model.alerts.views();
  expect(alert).toMatchObject({ code: "M028", cause: expect.stringContaining(office.name) });
  model.alerts.dismiss(alert!.id);
  node.join(keeperOf(5, "prices"));
  expect(await health()).toMatchObject({ state: "good" });
});

test("a keeper that starts again without its topic does not end the finding", async () => {
  const node = new FakeNode([till, office]);
  const { health } = watch(node);
  await health();
  node.depart(office.id, "left");
  node.join(keeperOf(3));
  expect(await health()).toMatchObject(LOST);
});

test("no topic is missed in a mesh whose nodes have all left", async () => {
  const node = new FakeNode([office]);
  const { model, health } = watch(node);
  node.depart(office.id, "left");
  await health();
  expect(model.alerts.views()).toEqual([]);
});

test("answers that arrive close together share one judgement", () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const { model } = watch(new FakeNode([till, office]));
  const apply = vi.spyOn(model.alerts, "apply");
  for (let count = 0; count < 30; count++) {
    model.poller.onAnswer();
    vi.advanceTimersByTime(10);
  }
  expect(apply).toHaveBeenCalledTimes(1);
});
