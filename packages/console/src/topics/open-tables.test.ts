import type { MeshNode } from "@meshwork/node";
import { afterEach, expect, test, vi } from "vitest";
import { OpenTables } from "./open-tables.js";

afterEach(() => vi.useRealTimers());

test("the last two tables stay open, until they are idle or the console closes", async () => {
  vi.useFakeTimers();
  const open: string[] = [];
  const table = async (topic: string) => {
    open.push(topic);
    return { close: async () => void open.splice(open.indexOf(topic), 1) };
  };
  const directory = { entries: () => [{ record: { keeps: ["*"] } }] };
  const tables = new OpenTables({ directory, table } as unknown as MeshNode);
  const use = (topic: string) => tables.use({ mesh: "shop", topic }, () => {});
  for (const topic of ["prices", "stock", "prices", "staff"]) await use(topic);
  expect(open).toEqual(["prices", "staff"]);
  vi.runAllTimers();
  expect(open).toEqual([]);
  await Promise.all([use("prices"), tables.close()]);
  expect([open, tables.size]).toEqual([[], 0]);
});
