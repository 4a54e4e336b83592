/**
 * Tests that the option `contacts` and its environment variable accept all common notations, and that invalid values
 * cause a clear error.
 */
import { formatSeed } from "@meshwork/protocol";
import { expect, test } from "vitest";
import { contactsOf } from "./contacts.js";
import { resolveOptions } from "./options.js";

const [a, b, c] = ["a", "b", "c"].map((digit, at) => `${digit.repeat(64)}@10.0.0.${at + 1}:4000`) as [
  string,
  string,
  string,
];
const read = (given: Parameters<typeof contactsOf>[0]) =>
  Object.fromEntries([...contactsOf(given, "office")].map(([mesh, seeds]) => [mesh, seeds.map(formatSeed)]));

test.each([
  ["a mesh with several seeds, and another one", `shop=${a},${b},lima=${c}`, { shop: [a, b], lima: [c] }],
  ["spaces, line breaks, upper case and a comma at the end", ` Shop = ${a} ,\n${b},`, { shop: [a, b] }],
  ["a mesh that is named twice", `shop=${a},lima=${c},shop=${b}`, { shop: [a, b], lima: [c] }],
  ["a seed with a relay", `shop=${a}+https://r.example/`, { shop: [`${a}+https://r.example/`] }],
  ["nothing", "", {}],
  ["an object with lists and single texts", { shop: [a, b], Lima: c }, { shop: [a, b], lima: [c] }],
])("accepts %s", (_, given, expected) => {
  expect(read(given)).toEqual(expected);
});

test.each([
  ["a seed without a mesh", a, "MESH_E_BAD_OPTION", /names no mesh.*shop=<seed>/],
  ["a mesh without a seed", "shop=", "MESH_E_BAD_OPTION", /shop has no seed/],
  ["a broken seed", "shop=abc@x:1", "MESH_E_BAD_SEED", /64/],
  ["an invalid name", `my shop=${a}`, "MESH_E_BAD_MESH", /my shop/],
  ["the node's own mesh", `office=${a}`, "MESH_E_BAD_OPTION", /own mesh/],
  ["a list", [a] as never, "MESH_E_BAD_OPTION", /shop/],
  [
    "more than 64 seeds",
    { shop: Array.from({ length: 65 }, (_, at) => a.replace(":4000", `:${at + 1}`)) },
    "MESH_E_BAD_OPTION",
    /65 seeds/,
  ],
])("refuses %s", (_, given, code, message) => {
  expect(() => read(given)).toThrow(expect.objectContaining({ code, message: expect.stringMatching(message) }));
});

test("the option wins over MESH_CONTACTS", () => {
  const env = { MESH_CONTACTS: `shop=${a}` };
  const of = (options: object) => [
    ...resolveOptions({ mesh: "office", type: "desk", ...options }, env).contacts.keys(),
  ];
  expect([of({}), of({ contacts: { lima: b } })]).toEqual([["shop"], ["lima"]]);
});
