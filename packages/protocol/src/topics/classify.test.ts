import { expect, test } from "vitest";
import type { Rule } from "../admission/rules.js";
import { rightsRuleFor } from "./classify.js";

const STRICT = { readers: ["billing"] };
const NAMES = ["devices.retained", "devices.sessions", "devices.alarm.failed"];
/** None of these rules says anything about readers. */
const OTHERS: Rule[] = [
  { topic: "*", days: 30 },
  { topic: "devices", days: 30 },
  { topic: "devices", isDeleted: true },
  { topic: "devices", writers: ["hub"] },
];

test.each(NAMES)("no rule for its owner opens %s", (name) => {
  for (const topic of [name, "devices.*"])
    for (const other of OTHERS) expect(rightsRuleFor([{ topic, ...STRICT }, other], name)).toMatchObject(STRICT);
});

test.each([...NAMES, "mesh.groups.devices"])("no pattern opens %s of a protected topic", (name) => {
  for (const topic of ["*", "devices.*"])
    expect(rightsRuleFor([{ topic: "devices", ...STRICT }, { topic }], name)).toMatchObject(STRICT);
});

test("two lists without a common type allow nobody", () => {
  const rules = [
    { topic: "orders", readers: ["desk"] },
    { topic: "orders.*", ...STRICT },
  ];
  expect(rightsRuleFor(rules, "orders.payment.failed")?.readers).toEqual(["nobody"]);
});

test("the sessions of a topic without hubs are an ordinary topic", () => {
  expect(rightsRuleFor([{ topic: "web", ...STRICT }], "web.sessions")).toBeUndefined();
  expect(rightsRuleFor([{ topic: "web", isMqtt: true, ...STRICT }], "web.sessions")).toMatchObject(STRICT);
});
