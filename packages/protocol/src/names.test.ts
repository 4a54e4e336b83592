import { MeshError } from "@meshwork/base";
import { expect, test } from "vitest";
import {
  isKeepName,
  isMeshName,
  isNodeType,
  isOperationName,
  isReservedOperation,
  nodeName,
  parseKeptName,
  parseName,
} from "./names.js";
import { keepsTopic } from "./topics/companions.js";

const ID = `239dc9${"0".repeat(58)}`;

test("a node's name is mesh, type and the first six digits of its id", () => {
  expect(nodeName("mesh2", "broker", ID)).toBe("mesh2.broker.239dc9");
  expect(() => nodeName("Mesh", "broker", ID)).toThrow(expect.objectContaining({ code: "MESH_E_BAD_MESH" }));
  expect(() => nodeName("mesh", "bro.ker", ID)).toThrow(expect.objectContaining({ code: "MESH_E_BAD_TYPE" }));
  expect(() => nodeName("", "broker", ID)).toThrow(MeshError);
});

test.each([
  ["mesh1", true],
  ["0", true],
  ["a-b-c", true],
  ["a".repeat(63), true],
  ["a".repeat(64), false],
  ["", false],
  ["-a", false],
  ["a.b", false],
  ["a_b", false],
  ["A", false],
  ["a\n", false],
  ["é", false],
])("mesh or type %j is valid: %s", (text, valid) => {
  expect(isMeshName(text)).toBe(valid);
  expect(isNodeType(text)).toBe(valid);
});

test("operation names may contain dots and underscores, and the prefix `mesh.` is reserved", () => {
  for (const name of ["produce", "log.append_v2", "0-a", "a".repeat(64)])
    expect(isOperationName(name), name).toBe(true);
  for (const name of ["", ".a", "A", "a b", "a".repeat(65), "a\n"]) expect(isOperationName(name), name).toBe(false);
  expect(isReservedOperation("mesh.directory")).toBe(true);
  expect(isReservedOperation("meshed")).toBe(false);
});

test("parseName accepts only complete names", () => {
  expect(parseName("mesh2.broker.239dc9")).toEqual({ mesh: "mesh2", type: "broker", idPrefix: "239dc9" });
  expect(parseName(`m.t.${ID}`)?.idPrefix).toBe(ID);
  for (const text of ["", "m.t", "m.t.", "m.t.xyz", `m.t.${ID}0`, "m.t.ab.c", "M.t.ab", ".t.ab", "m.t.AB"]) {
    expect(parseName(text), text).toBeUndefined();
  }
});

test.each([
  ["orders", undefined, "orders"],
  ["shop.orders", undefined, "shop.orders"],
  ["@acme/orders", "acme", "orders"],
])("%s is a topic", (text, tenant, topic) => {
  expect(parseKeptName(text)).toEqual({ tenant, topic });
  expect(isKeepName(text)).toBe(true);
});

test.each([
  "",
  "@acme",
  "@acme/",
  "@/orders",
  "acme/orders",
  "@acme/@other/orders",
  "@acme/../orders",
  "@acme/a/b",
  "**",
  "sales*",
])("%j is none", (text) => {
  expect(parseKeptName(text)).toBeUndefined();
  expect(isKeepName(text)).toBe(false);
});

test("a node can keep all topics of its own mesh, and keeps none of linked meshes with it", () => {
  expect(isKeepName("*")).toBe(true);
  expect(parseKeptName("*")).toBeUndefined();
  expect(["sales", "x", "@acme/sales"].map((topic) => keepsTopic(["*"], topic))).toEqual([true, true, false]);
});

test("a node can keep all topics of a linked mesh, and keeps no others with it", () => {
  expect(isKeepName("@acme/*")).toBe(true);
  expect(parseKeptName("@acme/*")).toBeUndefined();
  const names = ["sales", "@acme/*"];
  expect(["sales", "@acme/sales", "@acme/x"].map((topic) => keepsTopic(names, topic))).toEqual([true, true, true]);
  expect(["orders", "@other/sales"].map((topic) => keepsTopic(names, topic))).toEqual([false, false]);
  expect(keepsTopic(undefined, "sales")).toBe(false);
});
