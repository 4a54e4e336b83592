/** Tests the examples of RFC 7396, appendix A, and that applying a generated patch reproduces the target object. */
import fc from "fast-check";
import { expect, test } from "vitest";
import { applyMergePatch, createMergePatch, type JsonObject } from "./merge-patch.js";

test.each([
  [{ a: "b" }, { a: "c" }, { a: "c" }],
  [{ a: "b" }, { b: "c" }, { a: "b", b: "c" }],
  [{ a: "b" }, { a: null }, {}],
  [{ a: "b", b: "c" }, { a: null }, { b: "c" }],
  [{ a: ["b"] }, { a: "c" }, { a: "c" }],
  [{ a: "c" }, { a: ["b"] }, { a: ["b"] }],
  [{ a: { b: "c" } }, { a: { b: "d", c: null } }, { a: { b: "d" } }],
  [{ a: [{ b: "c" }] }, { a: [1] }, { a: [1] }],
  [{ e: null }, { a: 1 }, { e: null, a: 1 }],
  [{}, { a: { bb: { ccc: null } } }, { a: { bb: {} } }],
])("%j patched with %j is %j", (target, patch, result) => {
  expect(applyMergePatch(target, patch)).toEqual(result);
});

const leaf = fc.oneof(fc.integer(), fc.string(), fc.boolean(), fc.array(fc.integer(), { maxLength: 3 }));
const { object } = fc.letrec<{ object: JsonObject }>((tie) => ({
  object: fc.dictionary(
    fc.oneof(fc.constantFrom("a", "b", "__proto__", "constructor"), fc.string()),
    fc.oneof(leaf, tie("object")),
    {
      maxKeys: 5,
    },
  ),
}));

test("a patch turns the old object into the new one, changes neither of them, and is empty if they are equal", () => {
  fc.assert(
    fc.property(object, object, (before, after) => {
      const [wasBefore, wasAfter] = [before, after].map((value) => JSON.stringify(value));
      const overWire = JSON.parse(JSON.stringify(createMergePatch(before, after))) as JsonObject;
      expect(applyMergePatch(before, overWire)).toEqual(after);
      expect(createMergePatch(after, after)).toEqual({});
      expect([before, after].map((value) => JSON.stringify(value))).toEqual([wasBefore, wasAfter]);
    }),
  );
});

test("a key named __proto__ changes no object's prototype", () => {
  const patch = JSON.parse('{"__proto__":{"polluted":true},"a":{"__proto__":{"polluted":true}}}') as JsonObject;
  const merged = applyMergePatch({ a: {} }, patch) as { polluted?: boolean; a: { polluted?: boolean } };
  expect([merged.polluted, merged.a.polluted, ({} as { polluted?: boolean }).polluted]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
  expect(Object.keys(merged).sort()).toEqual(["__proto__", "a"]);
});
