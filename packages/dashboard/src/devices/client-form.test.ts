import { expect, test } from "vitest";
import { formOf } from "./client-form.js";

test("Kafka's clients are offered to consume only what their node keeps, and HTTP programs read anywhere", () => {
  const readOf = (...given: Parameters<typeof formOf>) => formOf(...given).fields.find(([right]) => right === "read");
  expect(readOf("kafka", [])).toBeUndefined();
  expect(readOf("kafka", ["devices"])).toEqual(["read", "Consumes", "devices"]);
  expect(formOf("kafka", ["devices"]).note).toContain("This node keeps devices.");
  expect(formOf("kafka", ["*"])).toEqual({ fields: [expect.anything(), expect.arrayContaining(["Consumes"])] });
  expect(readOf("http", [])).toBeDefined();
});
