/**
 * The full tests of the network lab. They cover packet loss, delay, the `mesh lab` commands, and the clean-up after the
 * process that created a lab is killed. lab.test.ts is the short version.
 */
import { spawn, spawnSync } from "node:child_process";
import { createInterface } from "node:readline";
import { Cluster, detectAbilities, Lab, type LabHost } from "meshwork/chaos";
import { afterEach, expect, test } from "vitest";
import { MESH_BIN, mesh } from "../kit/mesh-command.mjs";
import { isRunning } from "../kit/processes.mjs";
import { eventually } from "../kit/wait.mjs";
import { namespacesOf, ping, reaches } from "./support/lab-state.js";

const abilities = detectAbilities();
const labs: Lab[] = [];
afterEach(async () => {
  for (const lab of labs.splice(0)) expect(await lab.down()).toEqual([]);
});

async function labOf(hosts: number): Promise<Lab> {
  const lab = await Lab.up({ hosts, abilities });
  labs.push(lab);
  return lab;
}

test("a lossy link drops about the requested share of packets", async ({ skip }) => {
  if (!abilities.cuts.ok) skip(abilities.cuts.detail);
  const lab = await labOf(2);
  const [a, b] = lab.hosts as [LabHost, LabHost];
  await lab.links.shape(a, b, { lossPercent: 30 });
  const { lost } = ping(a, b, 400, 1);
  // 30 % of 400 packets should be lost. The bounds are seven standard deviations of the binomial distribution around
  // that mean.
  expect(lost).toBeGreaterThan(55);
  expect(lost).toBeLessThan(185);
  expect(lab.links.lostPackets()).toBe(lost);
});

test("delay can change while packets flow, and a cut also applies to delayed links", async ({ skip }) => {
  if (!abilities.delay.ok) skip(abilities.delay.detail);
  const lab = await labOf(3);
  const [a, b, c] = lab.hosts as [LabHost, LabHost, LabHost];
  await lab.links.both(a, b, { delayMs: 500 });
  const slow = ping(a, b, 10);
  expect(slow.lost).toBe(0);
  expect(slow.meanMs).toBeGreaterThan(999);
  expect(ping(a, c, 3).meanMs).toBeLessThan(slow.meanMs);
  await lab.links.both(a, b, { delayMs: 50, cut: true });
  expect(reaches(a, b)).toBe(false);
  await lab.links.both(a, b, {});
  expect(ping(a, b, 3).meanMs).toBeLessThan(slow.meanMs);
});

test("when a lab's owner is killed, its processes die, even frozen ones, and the next lab removes the rest", async ({
  skip,
}) => {
  if (!abilities.namespaces.ok) skip(abilities.namespaces.detail);
  const program = `
    const { Lab } = await import("meshwork/chaos");
    const { spawn } = await import("node:child_process");
    const lab = await Lab.up({ hosts: 1 });
    const child = spawn("ip", ["netns", "exec", lab.hosts[0].namespace, "setpriv", "--pdeathsig", "KILL", "--", "sh", "-c", "echo up; exec sleep 600"]);
    lab.ledger.addProcess(child.pid);
    child.stdout.once("data", () => { process.kill(child.pid, "SIGSTOP"); console.log(lab.id + " " + child.pid); });
  `;
  const owner = spawn(process.execPath, ["--input-type=module", "-e", program], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const line = await new Promise<string>((resolve) => createInterface({ input: owner.stdout }).once("line", resolve));
  const [id = "", pid = ""] = line.split(" ");
  owner.kill("SIGKILL");
  await eventually("the frozen process is gone", async () => !isRunning(Number(pid)));
  expect(namespacesOf(id)).toHaveLength(2);
  await labOf(1);
  expect(namespacesOf(id)).toEqual([]);
});

test("the commands `mesh lab up` with a NAT, `down` and `doctor`", async ({ skip }) => {
  if (!abilities["nat-symmetric"].ok) skip(abilities["nat-symmetric"].detail);
  const run = async (...args: string[]) => JSON.parse((await mesh(["lab", ...args, "--json"])).stdout);
  const { id, hosts } = await run("up", "--hosts", "2", "--nat", "symmetric");
  const router = { name: "n1", namespace: `mwl${id}n1`, address: "10.77.200.1", kind: "symmetric" };
  expect(hosts.map(({ behind }: { behind?: object }) => behind)).toEqual([router, undefined]);
  expect(await run("down", id)).toMatchObject({ removed: [id], left: [] });
  expect((await run("doctor")).abilities.length).toBeGreaterThan(5);
});

test("a lab can run several clusters one after the other", async ({ skip }) => {
  if (!abilities.cuts.ok) skip(abilities.cuts.detail);
  const lab = await labOf(0);
  for (const _ of [1, 2]) {
    const cluster = await Cluster.up({ lab, meshes: ["mesh1"], types: { broker: 2 } });
    expect(cluster.nodes).toHaveLength(2);
    await cluster.setCollector("gone");
    await cluster.down();
  }
});

test.each([
  ["up", "--chaos", "--lab", "--port", "0"],
  ["soak", "--lab", "--out", "/tmp/none"],
])("without root, `mesh %s` says what is missing and starts nothing", (...args) => {
  const { status, stderr } = spawnSync(process.execPath, [MESH_BIN, ...args], {
    uid: 65_534,
    gid: 65_534,
    cwd: "/tmp",
    encoding: "utf8",
    env: { PATH: process.env.PATH, HOME: "/tmp", NO_COLOR: "1" },
  });
  expect(status).toBe(1);
  expect(stderr).toContain("MESH_E_LAB_UNABLE");
  expect(stderr).toContain("it needs root");
});
