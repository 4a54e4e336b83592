import { expect, test } from "vitest";
import { keptTopics } from "./kept-topics.js";
import { readVariable } from "./variables.js";

test.each([
  [["sales", "orders"], { sales: {}, orders: {} }],
  [["sales=30d", "orders = 50 GB"], { sales: { days: 30 }, orders: { bytes: 50e9 } }],
  ["sales=30days, sales=8MiB", { sales: { days: 30, bytes: 8 * 1024 ** 2 } }],
  ["sales=1y, sales=50G, logs=1w12h", { sales: { days: 365, bytes: 50e9 }, logs: { days: 7.5 } }],
  ["prices=compact, prices=7d", { prices: { compact: true, days: 7 } }],
  ["*=30d, sales", { "*": { days: 30 }, sales: {} }],
  [["@acme/*=1GB"], { "@acme/*": { bytes: 1e9 } }],
  [{ sales: { days: 30 } }, { sales: { days: 30 } }],
  [{ _schemas: { compact: true } }, { "k_schemas--qg4u1": { compact: true } }],
])("%j is understood", (keep, expected) => {
  expect(Object.fromEntries(keptTopics(keep))).toEqual(expected);
});

test.each([
  [["sales="], "such as 30d"],
  [["sales=500M"], "such as 50GB"],
  [["sales=6m"], "megabytes, minutes or months"],
  [["sales=6 months"], "180d"],
  ["sales=1,5GB", "with a point"],
  [["sales=30"], "sales.bytes is 30"],
  [["sales=0d"], "sales.days is 0"],
  [["=30d"], "not a valid topic name"],
  [["sales:30d"], "not a valid topic name"],
  [{ sales: 30 }, "{ days: 30 }"],
  [{ sales: { compact: "yes" } }, "must be true or false"],
  ["sales=compact, sales=50GB", "leave out one of them"],
])("%j is refused", (keep, why) => {
  expect(() => keptTopics(keep as never)).toThrow(why);
});

test("a misspelt limit causes a warning", async () => {
  const warned = new Promise<Error>((resolve) => process.once("warning", resolve));
  keptTopics({ sales: { day: 30 } as never });
  expect((await warned).message).toContain("did you mean days?");
});

test("a name with capitals in MESH_KEEP stands for the topic in lower case, and for Kafka's topic", () => {
  const read = readVariable({ MESH_KEEP: "sales, shop.public.Items=30D,_schemas,@Acme/*" }, "MESH_KEEP");
  expect(read).toBe("sales, shop.public.items=30d,shop.public.items--gfiu1kw=30d,k_schemas--qg4u1,@acme/*");
  expect(readVariable({ MESH_KEEP: read }, "MESH_KEEP")).toBe(read);
});

test("a list with capitals that has no room for Kafka's topics stands only for the topics in lower case", () => {
  const list = Array.from({ length: 25 }, (_, n) => `Plant${n}.Temperature`).join();
  expect(readVariable({ MESH_KEEP: list }, "MESH_KEEP")).toBe(list.toLowerCase());
});
