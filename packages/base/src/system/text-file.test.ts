import { expect, test } from "vitest";
import { decodeText } from "./text-file.js";

const TEXT = "mesh1:abc… é\r\n";
const utf16 = Buffer.from(TEXT, "utf16le");

test.each([
  ["UTF-8", Buffer.from(TEXT)],
  ["UTF-8 with a mark", Buffer.from(`\ufeff${TEXT}`)],
  ["UTF-16 with a mark", Buffer.from(`\ufeff${TEXT}`, "utf16le")],
  ["UTF-16 without a mark", utf16],
  ["big-endian UTF-16 with a mark", Buffer.from(`\ufeff${TEXT}`, "utf16le").swap16()],
  ["big-endian UTF-16 without a mark", Buffer.from(utf16).swap16()],
])("reads %s", (_, bytes) => {
  expect(decodeText(bytes)).toBe(TEXT);
});

test("an empty file is empty", () => {
  expect(decodeText(new Uint8Array(0))).toBe("");
});
