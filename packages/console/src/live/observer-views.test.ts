/**
 * Tests, with a fake clock, how long the console keeps other nodes' reports about a member's state, and how many
 * requests it sends to refresh them.
 */
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { entryOf, FakeNode, remoteOf } from "../../test/fake-node.js";
import { spanOf } from "../../test/harness.js";
import { FactsCollector } from "../alert-watch/facts-collector.js";
import { ConsoleModel } from "../model/model.js";

const [a, b, c, d] = [1, 2, 3, 4].map((seed) => entryOf("mesh1", "broker", seed)) as [Entry, Entry, Entry, Entry];
type Entry = ReturnType<typeof entryOf>;

let nowMs: number;
let node: FakeNode;
let model: ConsoleModel;
let asked: string[];
beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "setTimeout", "clearTimeout"] });
  nowMs = 10_000;
  node = new FakeNode();
  asked = [];
  const answer = node.directoryOf.bind(node);
  node.directoryOf = (target) => {
    asked.push(String(target));
    return answer(target);
  };
  model = new ConsoleModel({
    node: node.asNode,
    supervisor: undefined,
    demo: undefined,
    clock: { nowMs: () => nowMs, wallMs: () => nowMs },
  });
  for (const entry of [a, b, c, d]) node.join(entry);
});
afterEach(() => {
  model.close();
  vi.useRealTimers();
});

const says = (observer: Entry, what: "suspected" | "refuted" | "dead", member: Entry) =>
  model.live.receivePeerSpan(
    spanOf({
      name: `mesh.peer.${what}`,
      attributes: { "mesh.peer.id": member.id },
      resource: { "mesh.node.id": observer.id },
    }),
  );
/** Advances the clock by `minutes`. Each node in `reporting` sends one report a minute. */
async function pass(minutes: number, reporting: readonly Entry[], suspected = 1): Promise<void> {
  for (let second = 0; second < 60 * minutes; second += 1) {
    if (second % 60 === 0) for (const { id } of reporting) model.live.observers.receiveReport(id, suspected);
    nowMs += 1_000;
    await vi.advanceTimersByTimeAsync(1_000);
    model.live.sync();
  }
}
const viewsOf = (member: Entry) => {
  const view = model.live.nodes().find(({ id }) => id === member.id)!;
  return view.observers.map(({ observer, state }) => `${state} for ${observer}`).sort();
};
const doubted = () => new FactsCollector(model).collect(0).meshes[0]?.doubted;

test("a view that differs stays while its observer reports, and ends when the observer changes it", async () => {
  for (const observer of [a, b]) says(observer, "suspected", c);
  await pass(11, [a, b]);
  expect(viewsOf(c)).toEqual([`suspected for ${a.name}`, `suspected for ${b.name}`]);
  expect(doubted()).toEqual([c.name]);
  says(a, "refuted", c);
  expect(viewsOf(c)).toEqual([`suspected for ${b.name}`]);
  expect(doubted()).toEqual([]);
  // Node `b` no longer suspects `c`. It normally tells the console so in a trace span, but here that span is lost. The
  // console learns of the change from the next periodic report of `b`, which counts 0 suspected members.
  await pass(1, [b], 0);
  expect(viewsOf(c)).toEqual([]);
  expect(asked).toEqual([]);
});

test("the views of an observer that falls silent end", async () => {
  says(a, "suspected", c);
  await pass(2, []);
  expect(viewsOf(c)).toEqual([`suspected for ${a.name}`]);
  await pass(1, []);
  expect(viewsOf(c)).toEqual([]);
});

test("in a network split, the views of the other half are shown until the halves join again", async () => {
  for (const lost of [c, d]) node.depart(lost.id, "dead", [a.id, b.id], nowMs);
  for (const observer of [c, d]) for (const member of [a, b]) says(observer, "dead", member);
  await pass(10, [c, d]);
  for (const member of [a, b]) expect(viewsOf(member)).toEqual([`dead for ${c.name}`, `dead for ${d.name}`]);
  expect(doubted()).toEqual([a.name, b.name]);
  node.join({ ...c, record: { ...c.record, sequence: 2 } });
  expect(viewsOf(a)).toEqual([`dead for ${d.name}`]);
  await pass(3, []);
  expect(viewsOf(a)).toEqual([]);
});

test("a node that has left has no views, whatever still arrives from it", () => {
  node.depart(c.id, "left");
  says(c, "dead", a);
  says(a, "suspected", c);
  expect([viewsOf(a), viewsOf(c)]).toEqual([[], []]);
});

test("while a client watches, observers that disagree are asked again, one at a time", async () => {
  const list = (state: string) => [{ ...remoteOf(c), state }, remoteOf(b)];
  node.directories.set(a.id, list("suspected"));
  says(a, "suspected", c);
  says(b, "suspected", d);
  await pass(5, [a, b]);
  expect(asked).toEqual([]);
  const leave = model.live.attention.hold();
  await pass(1, [a, b]);
  expect(asked).toEqual([a.id, b.id, a.id, b.id]);
  // Node `a` no longer suspects anyone. It normally tells the console so in a trace span, but here that span is lost.
  // The console learns of the change by querying the directory of `a`. Node `b` does not answer the same query, so its
  // suspicion stays listed.
  node.directories.set(a.id, list("alive"));
  await pass(1, [a, b]);
  expect([viewsOf(c), viewsOf(d)]).toEqual([[], [`suspected for ${b.name}`]]);
  leave();
  asked.length = 0;
  await pass(2, [a, b]);
  expect(asked).toEqual([]);
});
