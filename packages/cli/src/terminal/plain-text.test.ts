import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ownColours, relayed } from "./clean-output.js";
import { ERASE_LINE, ownLines, plainStack, plainText, printable, withPlainTexts } from "./plain-text.js";

test("text of all languages stays as it is, and nothing controls the terminal", () => {
  for (const text of ["👩‍💻", "می‌خواهم", "e\u0301"]) expect(plainText(text)).toBe(text);
  expect(plainText("one\r\ntwo\r\n")).toBe("one\\ntwo\\n");
  expect(plainText("\u001b[2J\u202Etxt.exe\r")).toBe("�[2J�txt.exe�");
});

test("all texts of an answer become safe, and other values stay", () => {
  const answer = { name: "a\u001b]0;title\u0007", list: [1, null, true, { "key\u202E": "\u009b31m" }] };
  expect(withPlainTexts(answer)).toEqual({ name: "a�]0;title�", list: [1, null, true, { "key�": "�31m" }] });
});

test("only the product's own colours and lines reach the terminal, also from a node", () => {
  const own = `${ERASE_LINE}${ownLines("a\n\tb ")}${ownColours(true).red("c\n\u001b[31m")}\n`;
  const printed = "\r\u001b[2Ka\n\tb \u001b[31mc\\n�[31m\u001b[39m\n";
  expect(printable(own)).toBe(printed);
  expect(printable(relayed(printed))).toBe(printed);
  expect(printable(relayed("\u001b[8m\u009b2J"))).toBe("�[8m�2J");
});

test("JSON keeps its value, and has no control characters", () => {
  const unit = fc.constantFrom(...'a\\"\n\t\u001b\u007f\u0085\u009b\u2028\u202E\u2066');
  fc.assert(
    fc.property(fc.string({ unit }), (value) => {
      const line = printable(`${JSON.stringify(value)}\n`, true);
      expect(JSON.parse(line)).toBe(value);
      expect(line).toMatch(/^[ -~]+\n$/);
    }),
  );
});

test("a stack keeps only the lines of its frames", () => {
  expect(plainStack("Error: a\nb\n    at c")).toBe("Error: a\\nb\n    at c");
});
