import { expect, test } from "vitest";
import { numbered, safeFileName } from "./file-name.js";

test.each([
  ["report.pdf", "report.pdf"],
  ["Grüße aus Köln.txt", "Grüße aus Köln.txt"],
  ["../../etc/passwd", "passwd"],
  ["..\\..\\boot.ini", "boot.ini"],
  ["/", "file"],
  ["..", "file"],
  ["", "file"],
  [".bashrc", "_bashrc"],
  ["a\u0000b\nc.txt", "a_b_c.txt"],
  ["invoice\u202Efdp.exe", "invoice_fdp.exe"],
  ["CON", "_CON"],
  ["nul.txt", "_nul.txt"],
  ["a.txt. . ", "a.txt"],
  ["what?.txt", "what_.txt"],
])("%j is stored as %j", (given, stored) => {
  expect(safeFileName(given)).toBe(stored);
});

test("a long name keeps its extension and whole characters", () => {
  const name = safeFileName(`${"😀".repeat(100)}.tar.gz`);
  expect(name).toMatch(/^(😀)+\.gz$/u);
  expect(Buffer.byteLength(name)).toBeLessThanOrEqual(240);
});

test("the number of a further file stands before the extension", () => {
  expect([1, 2, 3].map((number) => numbered("a.txt", number))).toEqual(["a.txt", "a (2).txt", "a (3).txt"]);
  expect(numbered("notes", 2)).toBe("notes (2)");
});
