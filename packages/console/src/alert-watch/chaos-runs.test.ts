/**
 * Tests that faults during a chaos run count as expected, and that they affect the health status only if they persist
 * after the run.
 */
import { expect, test } from "vitest";
import { FakeChaos, runOf } from "../../test/fake-chaos.js";
import { entryOf, FakeNode } from "../../test/fake-node.js";
import { callOf } from "../../test/harness.js";
import { judge } from "../alerts/rules.js";
import { ConsoleModel } from "../model/model.js";
import { FactsCollector } from "./facts-collector.js";

const [shop, payment] = [entryOf("mesh1", "shop", 2), entryOf("mesh1", "payment", 3)] as const;

test("calls that fail during a chaos run are known, and turn the sentence red only if they go on to fail", () => {
  let nowMs = 10_000;
  const [chaos, node] = [new FakeChaos(), new FakeNode([shop, payment])];
  const clock = { nowMs: () => nowMs, wallMs: () => nowMs };
  const model = new ConsoleModel({ node: node.asNode, clock, chaos });
  const facts = new FactsCollector(model);
  const pass = (ms: number) => {
    nowMs += ms;
    model.alerts.apply(judge(facts.collect(0)));
    return model.health();
  };
  const fail = () => {
    for (let call = 0; call < 3; call += 1) {
      const times = { startMs: nowMs - 10, endMs: nowMs };
      model.store.add(callOf(shop.name, payment.name, "pay", true).map((span) => ({ ...span, ...times })));
    }
  };
  const [began, failing] = [nowMs, { text: "Calls of pay fail", names: [payment.name] }];
  chaos.held = [];
  expect(pass(0)).toMatchObject({ state: "good" });
  const runs = (tookMs: number | null) => {
    chaos.held = [runOf(1, { ageMs: nowMs - began, tookMs })];
  };
  nowMs += 1_000;
  fail();
  runs(null);
  pass(0);
  nowMs += 5_000;
  runs(null);
  expect(pass(0)).toMatchObject({ ...failing, state: "known", advice: "A chaos run causes this." });
  nowMs += 1_000;
  runs(6_500);
  expect(pass(0)).toMatchObject({ state: "good" });

  fail();
  pass(0);
  nowMs += 20_000;
  runs(6_500);
  expect(pass(0)).toMatchObject({ ...failing, state: "bad" });
  model.close();
});
