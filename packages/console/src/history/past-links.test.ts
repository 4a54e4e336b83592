/**
 * Tests that the console's history records which nodes are gossip neighbours, even while no client watches the console.
 * The history must also state whether this information comes from the nodes' records or from their stats.
 */
import { expect, test } from "vitest";
import { entryOf, FakeNode, statsOf } from "../../test/fake-node.js";
import { ConsoleModel } from "../model/model.js";

test("links come from records until nodes report them, and again when no client watches any more", async () => {
  let nowMs = 1_000;
  const node = new FakeNode();
  const model = new ConsoleModel({
    node: node.asNode,
    supervisor: undefined,
    demo: undefined,
    clock: { nowMs: () => nowMs, wallMs: () => nowMs },
  });
  const [a, b, c] = [1, 2, 3].map((seed) => entryOf("mesh1", "broker", seed)) as [Entry, Entry, Entry];
  type Entry = ReturnType<typeof entryOf>;
  const naming = (entry: Entry, neighbors: string[], sequence = 1) => ({
    ...entry,
    record: { ...entry.record, sequence, neighbors },
  });
  for (const entry of [naming(a, [b.id]), naming(b, [a.id]), c]) node.join(entry);
  model.live.sync();
  const linksNow = () => {
    const { links, linksFrom } = model.history.at(nowMs)!;
    return [linksFrom, ...links.map((link) => [link.a, link.b, link.aReports, link.bReports])];
  };
  expect(linksNow()).toEqual(["records", [a.id, b.id, true, true]]);

  nowMs = 2_000;
  const leave = model.live.attention.hold();
  expect(linksNow()[0]).toBe("records");
  node.pushStats(statsOf(c, { activeViews: { mesh1: [b.id] } }));
  await expect.poll(linksNow).toEqual(["reports", [b.id, c.id, null, true]]);
  node.update(naming(a, [c.id], 2));

  nowMs = 3_000;
  leave();
  expect(linksNow()).toEqual(["records", [a.id, c.id, true, false], [a.id, b.id, false, true]]);
  expect(model.history.at(2_500)?.linksFrom).toBe("reports");
  model.close();
});
