import { afterAll, beforeAll, expect, test } from "vitest";
import { type FakeConsole, fakeConsole, mesh } from "../../testing/command.js";

const site = (digit: string, label: string | null, state = "present") => {
  return { id: digit.repeat(64), name: `shop.till.${digit.repeat(6)}`, label, state };
};
const SITES = [
  site("a", "Zürich, till 2"),
  site("b", "Zürich, till 2", "retired"),
  site("c", "Rome"),
  site("d", "Rome"),
  site("e", "shop.till.aaaaaa"),
  site("f", "100234", "away"),
];
const NAME = "shop.till.aaaaaa";

let fake: FakeConsole;
beforeAll(async () => {
  const nodes = [{ name: NAME, mesh: "shop", type: "till", state: "alive", accusedBy: [] }];
  fake = await fakeConsole({ "GET /api/sites": { sites: SITES, rosters: [] }, "GET /api/nodes": { nodes } });
});
afterAll(() => fake.close());
const run = (...args: string[]) => mesh([...args, ...fake.flags]);

test.each(["ping X", "send X op", "describe X", "profile X", "seed X", "trace X", "events --node X", "members --as X"])(
  "mesh %s takes a label",
  async (line) => {
    await run(...line.split(" ").map((word) => (word === "X" ? "ZU\u0308RICH, till 2" : word)));
    expect(JSON.stringify(fake.requests.at(-1))).toContain(NAME);
  },
);

test("a name wins over a label, and a shared label names no site", async () => {
  for (const text of [NAME, `Zürich, till 2 (${NAME})`]) {
    await run("describe", text);
    expect(fake.requests.at(-1)?.path).toBe(`/api/nodes/${NAME}`);
  }
  expect((await run("ping", "rome")).err).toContain("Rome (shop.till.cccccc); Rome (shop.till.dddddd)");
  expect((await run("ping", "100234")).err).toContain("100234 (shop.till.ffffff) is offline");
  expect((await run("describe", "Oslo, till 9")).err).toContain("no site has this label");
});

test("mesh members prints labels, except in JSON", async () => {
  expect((await run("members")).out).toContain(`\nZürich, till 2 (${NAME})  alive`);
  expect(JSON.parse((await run("members", "--json")).out).nodes[0].name).toBe(NAME);
});
