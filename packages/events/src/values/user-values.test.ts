/**
 * Further cases are in packages/node/src/values/reply-bytes.test.ts, which checks that `toBody` encodes values in the
 * same way as a handler's reply.
 */
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { toBody } from "./user-values.js";

const textOf = (body: Uint8Array | string) =>
  typeof body === "string" ? { refused: body } : Buffer.from(body).toString();

/** Instances of this class have no own fields, because its only field is optional. */
class Filter {
  declare item?: string;
}

// The values are wrapped in functions, because the test runner itself fails on some of them.
test.each<[string, () => unknown, string]>([
  ["a string", () => "tea", "tea"],
  ["a number", () => 3, "3"],
  ["NaN", () => Number.NaN, "NaN"],
  ["a BigInt", () => 3n, "3"],
  ["nothing", () => undefined, ""],
  ["an empty object", () => ({}), "{}"],
  ["an object of another realm", () => runInNewContext("({})"), "{}"],
  ["an object without a prototype", () => Object.create(null), "{}"],
  ["an instance without fields", () => new Filter(), "{}"],
  ["undefined fields", () => ({ item: undefined, more: { item: undefined } }), '{"more":{}}'],
  ["methods beside fields", () => ({ item: "tea", price: () => 3 }), '{"item":"tea"}'],
  ["NaN in an object", () => ({ price: Number.NaN }), '{"price":null}'],
  ["a URL", () => ({ at: new URL("http://shop.example") }), '{"at":"http://shop.example/"}'],
  ["an object with toJSON", () => ({ toJSON: () => ({}) }), "{}"],
  ["boxed and typed values", () => [Object(3), Object("tea"), new Uint8Array(0)], '[3,"tea",{}]'],
  [
    "the fields of an error",
    () => ({ message: "sold out", name: "E", stack: "" }),
    '{"message":"sold out","name":"E","stack":""}',
  ],
])("%s stays as it is", (_, value, text) => {
  expect(textOf(toBody(value()))).toBe(text);
});
