import { type Rule, rightsRuleFor } from "@meshwork/protocol";
import { expect, test } from "vitest";
import type { Fleet } from "./fleet.js";
import { changedRules, feltLosses, lockedOut } from "./rule-change.js";
import { consequencesOf } from "./rule-sentences.js";
import { UNKNOWN_USE } from "./topic-use.js";

const FAILED = "orders.payment.failed";

test("the first rule for a companion's name begins with the rights of its owner, but with its own days", () => {
  const rules: Rule[] = [
    { topic: "orders", readers: ["billing"], days: 7 },
    { topic: "orders.*", days: 365 },
  ];
  const next = changedRules(rules, FAILED, { writers: ["bank"] }, UNKNOWN_USE);
  expect(rightsRuleFor(next, FAILED)).toMatchObject({ topic: FAILED, readers: ["billing"], days: 365 });
});

test("after its own rule is cleared, the history of a companion's name stays readable", () => {
  const rules: Rule[] = [
    { topic: "orders", writers: ["till"] },
    { topic: FAILED, writers: ["bank"] },
  ];
  const next = changedRules(rules, FAILED, { isCleared: true }, UNKNOWN_USE);
  expect(rightsRuleFor(next, FAILED)).toMatchObject({ writers: ["till"], formerWriters: ["bank"] });
});

test("a topic that outlasts the deletion of its owner keeps its rights", () => {
  const next = changedRules([{ topic: "*", readers: ["billing"] }], "orders", { isDeleted: true }, UNKNOWN_USE);
  expect(rightsRuleFor(next, FAILED)).toMatchObject({ readers: ["billing"] });
});

test("an operator that loses the right to write can still write through a keeper", () => {
  const nodes = ["desk", "till"].map((type) => ({
    name: type,
    type,
    hasProvenType: true,
    isOperator: type === "desk",
  }));
  const rule = { topic: "sales", writers: ["hub"], readers: ["till"] };
  const losers = lockedOut({ nodes } as unknown as Fleet, undefined, rule, UNKNOWN_USE);
  expect(consequencesOf("sales", undefined, rule, losers)).toEqual([
    "These members may no longer write sales: till",
    "These members may no longer read sales: desk",
    "These operators may then write sales only through a keeper: desk",
  ]);
});

test("a console that only reads is not named for the loss of the right to write", () => {
  const fleet = {
    nodes: ["console", "till"].map((type) => ({ name: type, type, hasProvenType: true })),
  } as unknown as Fleet;
  const named = (rule: Omit<Rule, "topic">, use = UNKNOWN_USE) =>
    feltLosses(lockedOut(fleet, undefined, { topic: "sales", ...rule }, use), fleet, use).map(({ name }) => name);
  expect(named({ writers: ["hub"] })).toEqual(["till"]);
  expect(named({ writers: ["hub"] }, { ...UNKNOWN_USE, writerTypes: ["console"] })).toEqual(["console", "till"]);
  expect(named({ readers: ["till"] })).toEqual(["console"]);
});
