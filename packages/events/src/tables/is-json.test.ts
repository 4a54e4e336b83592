import { Random } from "@meshwork/protocol/testing";
import { expect, test } from "vitest";
import { isJson, scansAsJson } from "./is-json.js";

const PARTS = [
  ...'{}[]{}[],,::" \n\t\\-+.e0\u0001\u00a0',
  '"a"',
  '"a":',
  '"\\u00e4\\n"',
  '"\\x"',
  '"ü\u2028"',
  "1",
  "01",
  "2.5e-3",
  "true",
  "nul",
];
const VALID = ['{"a":[1,{"b":"c\\"d"},[],{}],"e":-0.5E+2}', ' [ true , null , [ [ "x" ] ] ] ', '"text"', ""];

test("the scanner agrees with JSON.parse on changed documents", () => {
  const random = new Random(1);
  let valid = 0;
  for (let round = 0; round < 50_000; round++) {
    let text = random.pick(VALID);
    for (let changes = random.int(4); changes > 0; changes--) {
      const at = random.int(text.length + 1);
      text = text.slice(0, at) + (random.chance(0.7) ? random.pick(PARTS) : "") + text.slice(at + random.int(3));
    }
    if (scansAsJson(text) !== isJson(text)) expect.fail(`they differ on ${JSON.stringify(text)}`);
    if (isJson(text)) valid++;
  }
  expect(valid).toBeGreaterThan(10_000);
});

test("neither depth nor length overflows a stack", () => {
  const texts = [
    "[".repeat(500_000) + "]".repeat(500_000),
    JSON.stringify("\n".repeat(500_000)),
    JSON.stringify("x".repeat(1e6)),
  ];
  expect(texts.map(isJson)).toEqual([true, true, true]);
  expect(texts.map((text) => isJson(text.slice(0, -1)))).toEqual([false, false, false]);
});
