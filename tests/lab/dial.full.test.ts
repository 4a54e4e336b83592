/**
 * Tests the first connection to a peer over a slow network, when the host's network interfaces change during the
 * handshake.
 */
import { type ChildProcess, execFileSync } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { Cluster, detectAbilities, Lab, type LabHost } from "meshwork/chaos";
import { afterEach, expect, test } from "vitest";
import { eventually } from "../kit/wait.mjs";
import { startOnHost } from "./support/start-on-host.js";

const PROGRAM = join(import.meta.dirname, "support", "transport-process.mjs");
const PEERS = 8;

const abilities = detectAbilities();
const labs: Lab[] = [];
const clusters: Cluster[] = [];
afterEach(async () => {
  for (const cluster of clusters.splice(0)) await cluster.down();
  for (const lab of labs.splice(0)) expect(await lab.down()).toEqual([]);
});

interface Peer {
  readonly id: string;
  readonly addresses: readonly string[];
}
type Dialled = { readonly tookMs: number } | { readonly code: string };

async function transportsOn(lab: Lab, host: LabHost, count: number) {
  const child = startOnHost(lab, host, [PROGRAM], {
    stdio: ["ignore", "inherit", "inherit", "ipc"],
    // Give the QUIC library one worker thread, as `mesh up` does for its nodes.
    env: { ...process.env, TOKIO_WORKER_THREADS: "1" },
  });
  await once(child, "message");
  const peers = await order<Peer[]>(child, "open", { count, bind: `${host.address}:0` });
  return { peers, dial: (whom: readonly Peer[]) => order<Dialled[]>(child, "dial", { peers: whom }) };
}

/** Sends one command to the child process, and waits for its answer. */
async function order<T>(child: ChildProcess, name: string, input: object): Promise<T> {
  const answer = once(child, "message");
  child.send({ order: name, input });
  const [{ value, error }] = await answer;
  if (error !== undefined) throw new Error(error);
  return value;
}

/**
 * Adds a network interface, as Docker or a VPN does. The native library reacts by reopening its sockets a quarter of a
 * second later.
 */
function addInterface({ namespace }: LabHost): void {
  const steps = ["link add docker0 type bridge", "addr add 172.17.0.1/16 dev docker0", "link set docker0 up"];
  execFileSync("ip", ["-n", namespace, "-batch", "-"], { input: steps.join("\n") });
}

for (const delayMs of [150, 300]) {
  for (const change of ["", ", while the caller's network changes"]) {
    test(`${delayMs} ms in each direction: first connections succeed${change}`, async ({ skip }) => {
      if (!abilities.delay.ok) skip(abilities.delay.detail);
      const lab = await Lab.up({ hosts: 2, abilities });
      labs.push(lab);
      const [near, far] = lab.hosts as [LabHost, LabHost];
      await lab.links.both(near, far, { delayMs });
      const [caller, called] = await Promise.all([transportsOn(lab, near, 1), transportsOn(lab, far, PEERS)]);
      const dials = caller.dial(called.peers);
      if (change !== "") addInterface(near);
      const dialled = await dials;
      expect(dialled).toEqual(Array.from({ length: PEERS }, () => ({ tookMs: expect.any(Number) })));
      for (const dial of dialled) expect("tookMs" in dial && dial.tookMs).toBeGreaterThan(2 * delayMs);
    });
  }
}

test("300 ms in each direction: a node joins by its seed and exchanges requests with every member", async ({
  skip,
}) => {
  if (!abilities.delay.ok) skip(abilities.delay.detail);
  const lab = await Lab.up({ abilities });
  labs.push(lab);
  const cluster = await Cluster.up({ lab, meshes: ["far"], types: { broker: 3 } });
  clusters.push(cluster);
  const members = [...cluster.nodes];
  const newcomer = cluster.place("far", "broker");
  await lab.links.uplink(newcomer.host as LabHost, lab.hosts, { delayMs: 300 });
  await newcomer.start([members[0]!.seed]);
  const everybody = [...members, newcomer];
  await eventually("every node lists every other", async () => {
    const directories = await Promise.all(everybody.map((node) => node.call("directory", {})));
    return directories.every((entries) => everybody.every(({ id }) => entries.some((entry) => entry.id === id)));
  });
  const pairs = members.flatMap((member) => [[newcomer, member] as const, [member, newcomer] as const]);
  for (const [from, to] of pairs) {
    const { roundTripMs } = await from.call("echo", { target: to.id, timeoutMs: 60_000 });
    expect(roundTripMs).toBeGreaterThan(600);
  }
});
