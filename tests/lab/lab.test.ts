/**
 * A short test of the network lab. It covers hosts, network links and NATs, a killed node that the other nodes must
 * detect, and the clean-up.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { createInterface } from "node:readline";
import { detectAbilities, Lab, type LabHost, type Nat, readLedgers, lab as runningLab } from "meshwork/chaos";
import { afterEach, expect, test } from "vitest";
import { killOnExit } from "../kit/leftovers.mjs";
import { mesh } from "../kit/mesh-command.mjs";
import { isRunning } from "../kit/processes.mjs";
import { eventually } from "../kit/wait.mjs";
import { namespacesOf, reaches } from "./support/lab-state.js";
import { UdpHost } from "./support/udp-host.js";

const abilities = detectAbilities();
const SHAPE = { meshes: ["mesh1"], types: { broker: 4 } };
const labs: Lab[] = [];
afterEach(async () => {
  for (const lab of labs.splice(0)) expect(await lab.down()).toEqual([]);
});

async function labOf(options: Parameters<typeof Lab.up>[0]): Promise<Lab> {
  const lab = await Lab.up({ ...options, abilities });
  labs.push(lab);
  return lab;
}

test("a cut affects only its own pair of hosts and direction, and can be reverted", async ({ skip }) => {
  if (!abilities.cuts.ok) skip(abilities.cuts.detail);
  const lab = await labOf({ hosts: 3 });
  const [a, b, c] = lab.hosts as [LabHost, LabHost, LabHost];
  expect(reaches(a, b)).toBe(true);
  await lab.links.shape(a, b, { cut: true });
  expect([reaches(a, b), reaches(a, c), reaches(c, b)]).toEqual([false, true, true]);
  await lab.links.clear();
  expect([reaches(a, b), lab.links.size]).toEqual([true, 0]);
});

test("a port-restricted NAT accepts only answers; once it is a full cone, it accepts packets from anyone", async ({
  skip,
}) => {
  const needed = abilities["nat-full-cone"];
  if (!needed.ok) skip(needed.detail);
  const lab = await labOf({ hosts: 3, nats: [{ kind: "port-restricted", hosts: [0] }] });
  const [nat] = lab.nats as [Nat];
  const [inside, known, stranger] = await Promise.all(
    lab.hosts.map(async (host) => (await UdpHost.on(lab, host)).open()),
  );
  const knock = async (text: string) => {
    await inside!.send(text, lab.hosts[1]!.address, known!.port);
    const { port } = await known!.receives(text);
    await stranger!.send(`stranger ${text}`, nat.router.address, port);
    await known!.send(`answer ${text}`, nat.router.address, port);
    await inside!.receives(`answer ${text}`);
  };
  await knock("before");
  nat.become("full-cone");
  await knock("after");
  await inside!.receives("stranger after");
  expect(inside!.texts.toSorted()).toEqual(["answer after", "answer before", "stranger after"]);
});

test("all other nodes detect a fault, and the cluster recovers", async ({ skip }) => {
  const running = await runningLab.up(SHAPE);
  try {
    // `patience` relaxes the time limits, because this machine may be busy. `mesh chaos run` tests the real limits on
    // an idle machine.
    const [verdict] = await running.run({ action: "kill-node", duration: 0 }, { patience: 20 });
    if (verdict?.outcome === "skipped") skip(verdict.reasons.join("; "));
    expect(verdict).toMatchObject({ outcome: "passed", reasons: [], reverted: true });
    expect(verdict?.targets).toHaveLength(1);
    expect(verdict?.witnesses).toHaveLength(3);
  } finally {
    expect(await running.down()).toEqual([]);
  }
});

test("taking a lab down leaves nothing and can be repeated; `mesh lab down` leaves nothing either", async ({
  skip,
}) => {
  if (!abilities.namespaces.ok) skip(abilities.namespaces.detail);
  const lab = await Lab.up({ hosts: 2, abilities });
  expect(namespacesOf(lab.id)).toHaveLength(3);
  expect([await lab.down(), await lab.down()]).toEqual([[], []]);
  expect([namespacesOf(lab.id), existsSync(lab.directory)]).toEqual([[], false]);
  const run = async (...args: string[]) => JSON.parse((await mesh(["lab", ...args, "--json"])).stdout);
  const { id } = await run("up", "--hosts", "2");
  expect((await run("status")).labs.map((each: { id: string }) => each.id)).toContain(id);
  expect(await run("down", id)).toMatchObject({ removed: [id], left: [] });
  expect(namespacesOf(id)).toEqual([]);
});

test("when a run is killed, its nodes die; `mesh chaos stop` removes the rest", async ({ skip }) => {
  if (!abilities.cuts.ok) skip(abilities.cuts.detail);
  const program = `
    const { lab } = await import("meshwork/chaos");
    const { cluster } = await lab.up(${JSON.stringify(SHAPE)});
    console.log(cluster.lab.id);
  `;
  const owner = spawn(process.execPath, ["--input-type=module", "-e", program], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  killOnExit(owner);
  const [id] = (await once(createInterface({ input: owner.stdout }), "line")) as [string];
  const state = readLedgers().find((each) => each.id === id)!;
  expect(namespacesOf(id)).toHaveLength(5);
  owner.kill("SIGKILL");
  await eventually("its processes have ended", async () => state.processes.every(({ pid }) => !isRunning(pid)));
  const stopped = await mesh(["chaos", "stop", "--json"]);
  expect(JSON.parse(stopped.stdout)).toEqual({ stopped: [], left: [] });
  expect(namespacesOf(id)).toEqual([]);
  expect(state.directories.filter((path) => existsSync(path))).toEqual([]);
});
