/** Tests that a handler's return value is encoded in the same way as a request's body. */
import { Readable } from "node:stream";
import { toBody } from "@meshwork/events/values";
import { expect, test } from "vitest";
import { replyBytes } from "./reply-bytes.js";

const textOf = (body: Uint8Array | string) =>
  typeof body === "string" ? { refused: body } : Buffer.from(body).toString();
const refused = (why: string) => ({ refused: expect.stringContaining(why) });

class Money {
  readonly #cents = 3;
  cents(): number {
    return this.#cents;
  }
}
class Query {
  // biome-ignore lint/suspicious/noThenProperty: clients of databases have such objects, which send their query when somebody awaits them.
  readonly then = () => {};
}
class Euros extends Money {}

test("a date is written as JSON writes it", () => {
  expect(textOf(toBody(new Date(0)))).toBe('"1970-01-01T00:00:00.000Z"');
});

test("an error has its name, message, cause and fields", () => {
  const cause = Object.assign(new TypeError("no tea"), { code: "E_TEA" });
  const error = { name: "Error", message: "sold out", cause: { code: "E_TEA", name: "TypeError", message: "no tea" } };
  for (const body of [toBody, replyBytes]) {
    expect(JSON.parse(textOf(body(new Error("sold out", { cause }))) as string)).toEqual(error);
    expect(JSON.parse(textOf(body({ error: new Error("sold out", { cause }) })) as string)).toEqual({ error });
  }
  const several = new AggregateError([new DOMException("late", "TimeoutError")], "both failed");
  expect(JSON.parse(textOf(toBody(several)) as string)).toMatchObject({
    errors: [{ name: "TimeoutError", message: "late" }],
  });
});

// The values are wrapped in functions, because the test runner itself fails on some of them.
test.each<[string, () => unknown, string]>([
  [
    "a promise",
    () => Promise.resolve("tea"),
    "expected text, bytes or a value that JSON can express (did you forget await?)",
  ],
  ["a promise of a library", () => new Query(), "did you forget await?"],
  [
    "a promise in an object",
    () => ({ order: { item: Promise.resolve("tea") } }),
    "item is a promise: did you forget await?",
  ],
  ["promises in an array", () => [1, 2].map(async () => "tea"), "0 is a promise: did you forget await?"],
  ["a blob", () => new Blob(["tea"]), "JSON has no form for Blob {"],
  ["a map", () => new Map([["tea", 3]]), "JSON has no form for Map(1)"],
  ["a set in an object", () => ({ items: new Set(["tea"]) }), "JSON has no form for items: Set(1) { 'tea' }"],
  ["a weak map", () => new WeakMap(), "JSON has no form"],
  ["a regular expression", () => ({ like: /tea/ }), "JSON has no form for like: /tea/"],
  ["a response", () => new Response("tea"), "JSON has no form for Response"],
  ["a web stream", () => new Blob(["tea"]).stream(), "JSON has no form for ReadableStream"],
  ["a stream", () => Readable.from(["tea"]), "JSON has no form for"],
  ["a buffer in an object", () => ({ data: new ArrayBuffer(3) }), "JSON has no form for data: ArrayBuffer"],
  ["an iterator", () => new Map().values(), "JSON has no form"],
  ["an async iterator", () => (async function* () {})(), "JSON has no form"],
  ["functions alone", () => ({ price: () => 3 }), "it has no fields"],
  ["private fields", () => new Euros(), "it has no fields"],
  ["inherited fields", () => Object.create({ item: "tea" }), "it has no fields"],
  ["a BigInt in an object", () => ({ price: 3n }), "serialize a BigInt"],
  ["a function", () => () => 3, "expected text, bytes"],
])("%s is refused", (_, value, why) => {
  expect(textOf(toBody(value()))).toEqual(refused(why));
  expect(textOf(replyBytes({ body: value() }))).toEqual(refused(why));
});

test("a value that a short handler returns by accident is an empty reply", () => {
  const returned = [{}, new Map([[1, 2]]), new Set([1]), new WeakMap(), new Euros(), () => 3];
  for (const value of returned) expect(textOf(replyBytes(value))).toBe("");
  for (const value of [new Blob(["tea"]), /tea/, new Map().values(), new Response("tea")])
    expect(textOf(replyBytes(value))).toEqual(refused("JSON has no form for"));
});
