import { DecodeError } from "@meshwork/base";
import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { PostcardReader, PostcardWriter } from "./postcard.js";

const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");
const bytes = (text: string) => new Uint8Array(Buffer.from(text, "hex"));

describe("varints", () => {
  test.each([
    [0, "00"],
    [127, "7f"],
    [128, "8001"],
    [300, "ac02"],
    [4433, "d122"],
    [65_535, "ffff03"],
  ])("u16 %i is %s", (value, encoded) => {
    expect(hex(new PostcardWriter().u16(value).finish())).toBe(encoded);
    expect(new PostcardReader(bytes(encoded)).u16()).toBe(value);
  });

  test("each width accepts its largest value and rejects the next one", () => {
    expect(new PostcardReader(bytes("ffffffff0f")).u32()).toBe(0xffff_ffff);
    expect(() => new PostcardReader(bytes("808004")).u16()).toThrow(DecodeError);
    expect(() => new PostcardReader(bytes("8080808010")).u32()).toThrow(DecodeError);
    expect(() => new PostcardReader(bytes("80808000")).u16()).toThrow(/too long/);
    expect(() => new PostcardWriter().u16(65_536)).toThrow(RangeError);
    expect(() => new PostcardWriter().u16(1.5)).toThrow(RangeError);
  });

  test("accepts varints that are longer than necessary, like Rust", () => {
    expect(new PostcardReader(bytes("8100")).u16()).toBe(1);
  });

  test("round trip", () => {
    fc.assert(
      fc.property(fc.nat(0xffff), fc.nat(0xff), (a, b) => {
        const reader = new PostcardReader(new PostcardWriter(1).u16(a).u8(b).finish());
        expect([reader.u16(), reader.u8(), reader.remaining]).toEqual([a, b, 0]);
      }),
    );
  });
});

test("strings, bytes, ids, options and bools round-trip, and the reader returns copies", () => {
  fc.assert(
    fc.property(
      fc.string({ unit: "binary" }),
      fc.uint8Array({ maxLength: 300 }),
      fc.uint8Array({ minLength: 32, maxLength: 32 }),
      fc.boolean(),
      (text, content, id, flag) => {
        const encoded = new PostcardWriter(0)
          .string(text)
          .bytes(content)
          .id(hex(id))
          .bool(flag)
          .bool(flag)
          .raw(id)
          .finish();
        const reader = new PostcardReader(encoded);
        const read = [reader.string(), reader.bytes(), reader.id(), reader.bool(), reader.bool(), reader.fixed(32)];
        encoded.fill(0);
        expect(read).toEqual([text, content, hex(id), flag, flag, id]);
      },
    ),
  );
});

test("a claimed length is rejected before anything is allocated", () => {
  // These inputs claim 2^32 - 1, 2^35 and 2^63 bytes or elements but contain none.
  for (const claim of ["ffffffff0f", "808080808001", "80808080808080808001", "ffffffffffffffffffff"]) {
    expect(() => new PostcardReader(bytes(claim)).bytes()).toThrow(DecodeError);
    expect(() => new PostcardReader(bytes(claim)).length(33)).toThrow(DecodeError);
  }
  expect(() => new PostcardReader(bytes("02aa")).bytes()).toThrow(/exceeds the input/);
  expect(() => new PostcardReader(bytes("02aabb")).bytes(1)).toThrow(/limit/);
});

test.each([
  ["bool", "02"],
  ["id", "00"],
  ["string", "02c328"],
  ["string", "01ff"],
  ["u8", ""],
] as const)("%s of %s is a DecodeError", (kind, encoded) => {
  expect(() => new PostcardReader(bytes(encoded))[kind]()).toThrow(DecodeError);
});

test("random input gives a value or a DecodeError and is never read past its end", () => {
  const kinds = ["u8", "u16", "u32", "bool", "bytes", "id", "string"] as const;
  fc.assert(
    fc.property(
      fc.uint8Array({ maxLength: 80 }),
      fc.array(fc.constantFrom(...kinds), { maxLength: 12 }),
      (input, calls) => {
        const reader = new PostcardReader(input);
        try {
          for (const call of calls) reader[call]();
        } catch (error) {
          expect(error).toBeInstanceOf(DecodeError);
        }
        expect(reader.remaining).toBeGreaterThanOrEqual(0);
      },
    ),
  );
});
