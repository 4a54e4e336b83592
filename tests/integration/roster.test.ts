/** Tests the roster and completeness queries, in a closed mesh that `mesh init` has set up (docs/how-to/sites.md). */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { mesh } from "../kit/mesh-command.mjs";
import { emptyMachine, freeUdpAddress } from "../kit/shop.mjs";
import { eventually } from "../kit/wait.mjs";

const MESH = `roster${process.pid}`;
const [office, paris, rome] = [emptyMachine(), emptyMachine(), emptyMachine()];
type Machine = typeof office;
const running = new Map<Machine, Awaited<ReturnType<Machine["start"]>>>();
const start = async (machine: Machine) => void running.set(machine, await machine.start("node"));
const stop = (machine: Machine) => running.get(machine)!.stop();
const sites = async (machine = office) => JSON.parse(await machine.run("sites", "--json", "--all")).sites;
const siteOf = async (label: string) => (await sites()).find((site) => site.label === label);
const becomes = (label: string, state: string) =>
  eventually(`${label} is ${state}`, async () => (await siteOf(label))?.state === state);

beforeAll(async () => {
  await office.run("init", MESH, "--bind", await freeUdpAddress());
  await start(office);
  for (const [till, label] of [
    [paris, "Paris"],
    [rome, "Rome, till 2"],
  ] as const) {
    writeFileSync(join(till.cwd, "ticket.txt"), await office.run("invite", "--type", "till", "--label", label));
    await till.run("init", "--ticket-file", "ticket.txt");
    await start(till);
    await becomes(label, "present");
    await till.run("append", "sales", "--data", label);
  }
}, 120_000);
afterAll(() => Promise.all([...running.keys()].map(stop)));

test("each site sees the roster, and only the office changes it", async () => {
  expect((await sites(paris)).map(({ label, type }) => label ?? type).sort()).toEqual([
    "Paris",
    "Rome, till 2",
    "office",
  ]);
  expect(await office.run("sites", "retire", "0123456789abcdef")).toContain("was not among the sites");
  const refused = await paris.attempt("sites", "retire", "Rome, till 2");
  expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining("only nodes of type office")]);
  expect(await office.run("sites", "expect", "--type", "till", "14h", "--writes", "sales")).toBe(
    "each site of type till may be silent for 14 h, and writes sales\n",
  );
  expect((await office.attempt("sites", "expect", "Paris", "14")).code).toBe(2);
  expect((await office.attempt("invite", "--label", "Oslo", "--uses", "2")).stderr).toContain("only one use");
  expect(await office.run("topics")).not.toContain("mesh.sites");
});

test("a stopped till keeps a topic incomplete until it is back, also across a restart of the office", async () => {
  expect(await office.run("topics", "sales", "--until", "now", "--wait")).toBe("2 of 2 writers complete\n");
  await stop(paris);
  await becomes("Paris", "stopped");
  const { lastContactMs } = await siteOf("Paris");
  await stop(office);
  await start(office);
  await becomes("Rome, till 2", "present");
  expect(await siteOf("Paris")).toMatchObject({ state: "stopped", lastContactMs });

  const until = new Date().toISOString();
  expect(await rome.run("topics", "sales", "--until", until, "--accept-stopped", "--wait")).toContain("2 of 2");
  const inTokyo = await mesh(["topics", "sales", "--until", until], { ...office.env, TZ: "Asia/Tokyo" }, office.cwd);
  expect(inTokyo).toMatchObject({
    code: 1,
    stdout: expect.stringMatching(/^1 of 2 writers complete; Paris \(\S+\) stopped, delivered until [\d :-]+\n$/),
    stderr: expect.stringContaining("(Asia/Tokyo)"),
  });
  const waiting = office.run("topics", "sales", "--until", until, "--wait");
  await start(paris);
  expect(await waiting).toBe("2 of 2 writers complete\n");
});

test("a site that is overdue comes first, and revoking retires it", async () => {
  await office.run("sites", "expect", "rome, till 2", "1s");
  await stop(rome);
  await eventually("Rome is silent", async () => (await siteOf("Rome, till 2")).isSilent);
  expect((await office.run("sites")).split("\n")[1]).toMatch(/^Rome, till 2 .* silent /);
  await office.run("revoke", (await siteOf("Rome, till 2")).id, "--yes");
  await becomes("Rome, till 2", "retired");
  expect(await office.run("sites")).not.toContain("Rome");
  expect(await office.run("topics", "sales", "--until", "now", "--wait")).toBe("1 of 1 writer complete\n");
});

test("a command that has changed a table with a node of its own does not keep the topic waiting", async () => {
  const { name, seed } = running.get(office)!;
  const own = ["--mesh", MESH, "--seed", seed, "--authority", join(office.cwd, `${MESH}.authority`)];
  await office.run("table", "prices", "tea", "--set", "2");
  await emptyMachine().run("table", "prices", "tea", "--set", "3", ...own);
  expect(await office.run("topics", "prices", "--until", "now", "--wait")).toBe("1 of 1 writer complete\n");
  expect((await sites()).filter(({ type }) => type !== "till")).toMatchObject([{ name }]);
});
