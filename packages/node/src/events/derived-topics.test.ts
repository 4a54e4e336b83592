/** Tests derived topics on real nodes. packages/events tests their detailed behaviour with a virtual clock. */
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { MemoryNodes } from "../testing/memory-nodes.js";

let nodes: MemoryNodes;
beforeEach(() => {
  nodes = new MemoryNodes();
});
afterEach(() => nodes.close());

test("an event whose result fails is retried before all later events, and causes one warning", async () => {
  const warnings = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warnings.mockRestore());
  const office = await nodes.start("office", { keep: ["sales", "toys"] });
  for (let n = 1; n <= 3; n++) await office.append("sales", n);
  const tried: string[] = [];
  await office.derive<number>({ from: "sales", to: "toys" }, ({ json, id }) => {
    tried.push(id);
    if (json() === 2 && tried.length < 4) throw new Error("no database");
    return json();
  });
  const results: number[] = [];
  for await (const { json } of office.read<number>("toys")) if (results.push(json()) === 3) break;
  expect([results, tried.length]).toEqual([[1, 2, 3], 5]);
  const warning = `${office.name}: m/toys waits for the result of event ${tried[1]} of m/sales: no database`;
  expect(warnings.mock.calls.map(([text]) => text)).toEqual([expect.stringContaining(warning)]);
  expect(office.stats().sizes).toMatchObject({ derivedTopics: 1 });
  // No node keeps the topic `nowhere`, so `derive` waits until `office` closes.
  const waiting = office.derive({ from: "sales", to: "nowhere" }, () => undefined);
  const closed = expect(waiting).rejects.toMatchObject({ code: "MESH_E_CLOSED" });
  await office.close();
  await closed;
  expect(office.stats().sizes).toMatchObject({ derivedTopics: 0 });
});
