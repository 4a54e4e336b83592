/** Tests `mesh init` and `mesh revoke` after a machine or its data is lost (docs/how-to/close-a-mesh.md). */
import { readdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { startNode } from "meshwork";
import { expect, onTestFinished, test } from "vitest";
import { emptyMachine, freeUdpAddress } from "../kit/shop.mjs";
import { eventually } from "../kit/wait.mjs";

const MESH = `again${process.pid}`;
const JOIN = ["init", "--ticket-file", "ticket.txt"];
type Machine = ReturnType<typeof emptyMachine>;

async function start(machine: Machine) {
  const node = await machine.start("node");
  onTestFinished(() => node.stop());
  return node;
}

async function invite(office: Machine, { cwd }: Machine, ...flags: string[]): Promise<void> {
  writeFileSync(join(cwd, "ticket.txt"), await office.run("invite", ...flags));
}

/** Sets up a mesh with a running office and an admitted till. */
async function shop(label = "Berlin") {
  const [office, till] = [emptyMachine(), emptyMachine()];
  const init = ["init", MESH, "--bind", await freeUdpAddress()];
  await office.run(...init);
  const keeper = await start(office);
  await invite(office, till, "--type", "till", "--label", label);
  await till.run(...JOIN);
  return { office, till, keeper, init, tillData: join(till.cwd, ".mesh", `${MESH}.till`) };
}

const untilListed = (office: Machine, label: string, count: number) =>
  eventually(`the roster has ${label}`, async () => (await office.run("sites", "--all")).split(label).length > count);

test("a revoked till is refused with the steps that bring it back, and its events stay", async () => {
  const { office, till, tillData } = await shop("Berlin: till 2");
  const old = await start(till);
  await till.run("append", "sales", "--data", "tea");
  await untilListed(office, "Berlin: till 2", 1);
  await old.stop();
  expect(await office.run("revoke", "Berlin: till 2")).toContain(`${old.name} is revoked`);

  await invite(office, till, "--type", "till");
  const refused = await till.attempt(...JOIN);
  expect(refused).toMatchObject({ code: 1, stderr: expect.stringMatching(/was not used; rename .*\.till,/) });
  const dataDir = join(till.cwd, "revoked");
  renameSync(tillData, dataDir);
  await till.run(...JOIN);
  await start(till);
  await till.run("append", "sales", "--data", "coffee");
  await eventually("the office has the event", async () => (await office.run("read", "sales")).includes("coffee"));

  const revoked = await startNode({ dataDir, control: false, drainMs: 0, onRefused: () => {} });
  onTestFinished(() => revoked.close());
  const events: unknown[] = [];
  for await (const event of revoked.read("sales", { from: "disk", live: false })) events.push(event.text());
  expect(events).toEqual(["tea"]);
});

test("a label that a retired site and its replacement share revokes neither", async () => {
  const { office } = await shop();
  await untilListed(office, "Berlin", 1);
  await office.run("sites", "retire", "Berlin");
  const next = emptyMachine();
  await invite(office, next, "--type", "till", "--label", "Berlin");
  await next.run(...JOIN);
  await untilListed(office, "Berlin", 2);
  const { stderr } = await office.attempt("revoke", "Berlin");
  expect(stderr).toContain("MESH_E_AMBIGUOUS_NAME");
  // Take a till's name from the error message. No member has ever met that till, so `revoke` can find the name only in
  // the roster.
  const [name = ""] = /\w+\.till\.[0-9a-f]+/.exec(stderr) ?? [];
  expect(await office.run("revoke", name)).toContain(`${name} is revoked`);
});

test("a till without its data directory refuses to start until it has a new ticket", async () => {
  const { office, till, tillData } = await shop();
  rmSync(tillData, { recursive: true });
  for (const args of [["node", "--check"], ["node"]])
    expect((await till.attempt(...args)).stderr).toMatch(/has no pass.*mesh init --ticket-file/s);
  expect(readdirSync(join(till.cwd, ".mesh"))).toEqual([]);
  await invite(office, till, "--type", "till");
  await till.run(...JOIN);
  await till.run("node", "--check");
});

test("an office without its data directory is set up again, and a new ticket replaces a till's void pass", async () => {
  const { office, till, keeper, init } = await shop();
  await keeper.stop();
  const before = await start(till);
  await till.run("append", "sales", "--data", "tea");
  rmSync(join(office.cwd, ".mesh"), { recursive: true });
  expect((await office.attempt("node", "--check")).stderr).toContain(`mesh init ${MESH}`);
  expect(await office.attempt(...init)).toMatchObject({ code: 0, stderr: expect.stringContaining("a new identity") });
  await start(office);
  const status = JSON.parse(await office.run("authority", "status", "--json"));
  const lost = status.issuers.find(({ id }: { id: string }) => keeper.seed.startsWith(id));
  await office.run("revoke", lost.id, "--yes");

  await invite(office, till, "--type", "till");
  expect((await till.attempt(...JOIN)).stderr).toContain("stop the node");
  await before.stop();
  await till.run(...JOIN);
  expect((await start(till)).name).toBe(before.name);
  await eventually("the office has the event", async () => (await office.run("read", "sales")).includes("tea"));
});

test("a ticket of the office's type sets up a second keeper", async () => {
  const { office, till } = await shop();
  const second = emptyMachine();
  await invite(office, second, "--type", "office");
  expect(await second.run(...JOIN)).toMatch(/keeps +all topics/);
  expect(readFileSync(join(second.cwd, "mesh.env"), "utf8")).toContain("MESH_KEEP=*\n");
  expect(readFileSync(join(till.cwd, "mesh.env"), "utf8")).not.toContain("MESH_KEEP");
});

test("a repeated run removes the temporary files of a killed run, and no other file", async () => {
  const office = emptyMachine();
  // Create temporary files of a process that no longer exists. No system assigns a process id as high as the one in
  // their names.
  const left = [`${MESH}.authority`, `${MESH}.rules`, "mesh.env"].map((name) => `${name}.99999999.tmp`);
  const others = [`${MESH}.authority.${process.pid}.tmp`, "notes.99999999.tmp"];
  for (const name of [...left, ...others]) writeFileSync(join(office.cwd, name), "secret");
  await office.run("init", MESH, "--bind", await freeUdpAddress());
  expect(
    readdirSync(office.cwd)
      .filter((name) => name.endsWith(".tmp"))
      .sort(),
  ).toEqual(others);
});

test("a service is set up again if only systemd's link to its data directory is left", async () => {
  const office = emptyMachine();
  const init = ["init", MESH, "--root", "root", "--bind", await freeUdpAddress(), "--json"];
  const { dataDir } = JSON.parse(await office.run(...init));
  rmSync(dataDir, { recursive: true });
  symlinkSync(`../private/meshwork/${MESH}`, dataDir);
  expect(JSON.parse(await office.run(...init)).isReplacement).toBe(true);
  expect(readdirSync(join(office.cwd, "root/var/lib/private/meshwork", MESH))).toContain("membership.json");
  expect(JSON.parse(await office.run(...init)).isReplacement).toBe(false);
});
