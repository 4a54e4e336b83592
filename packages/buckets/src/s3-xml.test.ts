import { DecodeError } from "@meshwork/base";
import fc from "fast-check";
import { expect, test } from "vitest";
import { parsePage } from "./s3-xml.js";

const pageOf = (keys: string[]): string =>
  `<?xml version="1.0"?><ListBucketResult xmlns="a/"><IsTruncated>false</IsTruncated>${keys.map((key) => `<Contents><Key>${key}</Key><Size>1</Size><LastModified>2026-01-01T00:00:00Z</LastModified></Contents>`).join("\n")}</ListBucketResult>`;
const namesIn = (xml: string): string[] => parsePage(xml).objects.map(({ name }) => name);
const PAGE = pageOf(["&amp;lt;&#34;&apos;", "<![CDATA[<&>]]><!-- note -->"]);

test("any name survives its escapes", () => {
  expect(namesIn(PAGE)).toEqual(["&lt;\"'", "<&>"]);
  fc.assert(
    fc.property(
      fc.array(fc.string({ unit: fc.nat(0x10ffff).map((code) => String.fromCodePoint(code)), minLength: 1 })),
      (names) => {
        const keys = names.map((name) => name.replace(/\W/gu, (mark) => `&#x${mark.codePointAt(0)!.toString(16)};`));
        expect(namesIn(pageOf(keys))).toEqual(names);
      },
    ),
  );
});

test("no truncated page passes as a shorter listing", () => {
  for (let end = 0; end < PAGE.length; end++) expect(() => parsePage(PAGE.slice(0, end))).toThrow(DecodeError);
});

test("a damaged page gives valid objects or a DecodeError", () => {
  const piece = fc.oneof(fc.string(), fc.constantFrom("<", "</Key>", "<Contents/>", "&#x110000;", "<!--", "&"));
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(PAGE.length), fc.nat(9), piece), { maxLength: 3 }), (edits) => {
      const xml = edits.reduce((text, [at, cut, added]) => text.slice(0, at) + added + text.slice(at + cut), PAGE);
      try {
        return parsePage(xml).objects.every(
          (each) => each.name !== "" && Number.isFinite(each.bytes + each.storedAtMs),
        );
      } catch (error) {
        return error instanceof DecodeError;
      }
    }),
    { numRuns: 3_000 },
  );
});

test.each(["<a>", "<a ", "<!--", "<?", "<![CDATA[", "&", "a"])("a megabyte of %s is refused", (piece) => {
  expect(() => parsePage(`<a><b${piece === "a" ? "" : ">"}`.padEnd(1 << 20, piece))).toThrow(DecodeError);
});
