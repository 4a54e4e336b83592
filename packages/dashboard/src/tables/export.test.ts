import { expect, test } from "vitest";
import { csvOf, exportRow } from "./save-buttons.js";

test("ages become times, and other fields stay as they are", () => {
  const value = { name: "a", ageMs: 5_000, raisedAgeMs: 1_000, atMs: 1_000, forMs: 7, value: null, by: ["x"] };
  expect(exportRow(value, 2_000, 60_000)).toEqual({
    name: "a",
    at: "1970-01-01T00:00:01.000Z",
    raisedAt: "1970-01-01T00:00:57.000Z",
    forMs: 7,
    value: null,
    by: ["x"],
  });
});

test("a spreadsheet reads texts as texts and numbers as numbers", () => {
  const texts = ["=1+1", "+1-2", "-a", "@SUM(A1)", "\t=1", "-0.5", "a,b", 'say "hi"\n', "ok"];
  const cells = csvOf(texts.map((text) => ({ text }))).slice(1);
  expect(cells).toBe(
    `text\r\n'=1+1\r\n'+1-2\r\n'-a\r\n'@SUM(A1)\r\n'\t'=1\r\n-0.5\r\n"a,b"\r\n"say ""hi""\n"\r\nok\r\n`,
  );
});

test("rows may have different fields, and lists stay together", () => {
  expect(csvOf([{ a: 1 }, { b: ["x", "y"], a: null }]).slice(1)).toBe('a,b\r\n1,\r\n,"[""x"",""y""]"\r\n');
  expect(csvOf([]).slice(1)).toBe("\r\n");
});

test("no cell is a formula if a spreadsheet splits at semicolons or tabs", () => {
  const texts = ["a;=1+1", "a,b;+1", 'a;"=1"', "a; @SUM(A1)", "a\n=1", "a\t-b", ["x;=1"]];
  const csv = csvOf(texts.map((text) => ({ number: -1, "a;=b": text })));
  for (const cell of csv.split(/[;\t\r\n]/)) expect(cell).not.toMatch(/^[ "]*[=+\-@]/);
  expect(csvOf([{ a: "x; y", b: -1 }]).slice(1)).toBe("a,b\r\nx; y,-1\r\n");
});
