import { expect, test } from "vitest";
import { RangeCopier } from "./bytes.js";

const FLOATS = {
  "a signalling NaN": "010000000000f07f",
  "a quiet NaN": "ffffffffffffffff",
  infinity: "000000000000f0ff",
  "negative zero": "0000000000000080",
  "a subnormal number": "0100000000000000",
};

test.each(Object.entries(FLOATS))("a copy keeps the bytes of %s at every offset", (_, hex) => {
  const copier = new RangeCopier();
  for (let at = 0; at <= 33; at++) {
    const [bytes, copy] = [Buffer.alloc(41, "a"), Buffer.alloc(41)];
    bytes.write(hex, at, "hex");
    expect(copier.copy(bytes, 0, 41, copy, 0)).toBe(41);
    expect(copy).toEqual(bytes);
  }
});
