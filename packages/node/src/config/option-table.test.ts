/** Tests that a single entry in the option table is enough to define a new option. */
import { expect, test } from "vitest";
import { numberOptions } from "./known-options.js";
import { inheritedVariables, OPTIONS, type OptionEntry, variablesOf } from "./option-table.js";

const TABLE = {
  patienceMs: {
    kind: "number",
    variable: "MESH_PATIENCE_MS",
    unit: "ms",
    min: 5,
    max: 9_000,
    default: 70,
    isInherited: true,
    text: "How long to wait.",
  },
} as const satisfies Record<string, OptionEntry>;

test("from the entry of a number follow its value, its variable, its limits, its documentation and whether nodes inherit it", () => {
  const read = (given: object, env: Record<string, string> = {}) =>
    numberOptions(TABLE, given, (name) => env[name]).patienceMs;
  expect([read({}), read({}, { MESH_PATIENCE_MS: "2s" }), read({ patienceMs: 6 }, { MESH_PATIENCE_MS: "2s" })]).toEqual(
    [70, 2_000, 6],
  );
  expect(() => read({ patienceMs: 4 })).toThrow(
    "MESH_PATIENCE_MS (or its option) is 4; it must be a number from 5 to 9000",
  );
  expect(() => read({}, { MESH_PATIENCE_MS: "soon" })).toThrow("MESH_PATIENCE_MS");
  expect(variablesOf(TABLE)).toEqual({
    MESH_PATIENCE_MS: { unit: "ms", default: "70", text: "How long to wait. The range is 5 to 9,000." },
  });
  expect(inheritedVariables({ ...OPTIONS, ...TABLE })).toEqual([...inheritedVariables(), "MESH_PATIENCE_MS"]);
});
