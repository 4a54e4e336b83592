/**
 * Fault scenarios for a mesh that spans networks: a node moves, a direct path fails, or a relay dies. Each scenario
 * also has an unaffected bystander node. No node, including the bystander, may declare a running node dead.
 */

import { nowMs } from "../kit/node-hosts.mjs";
import { eventually, sleep } from "../kit/wait.mjs";
import { reach, untilPath, withMesh } from "./lab-mesh.mjs";

/**
 * How long a scenario is watched. Some failures appear late, after connection timeouts or a relay client's long retry
 * delay.
 */
export const TWO_MINUTES_MS = 120_000;

/** The direct path between two sites silently fails while the relay still works. */
export async function directPathCut({ watchMs = TWO_MINUTES_MS } = {}) {
  return withPair("port-restricted", async (mesh, one, two) => {
    await untilPath(one, two, "direct");
    const [a, b] = mesh.lab.nats.map(({ router }) => router);
    const judge = watch(mesh, [one, two], { watchMs });
    await Promise.all([mesh.lab.links.shape(a, b, { cut: true }), mesh.lab.links.shape(b, a, { cut: true })]);
    const silentMs = await silence(one, two);
    return { silentMs, path: (await reach(one, two)).path.kind, ...(await judge()) };
  });
}

/** A node moves to another network while others call it. */
export async function moves() {
  return withPair("port-restricted", async (mesh, laptop, home) => {
    await untilPath(home, laptop, "direct");
    const judge = watch(mesh, [home, laptop]);
    mesh.lab.moveHost(laptop.labHost, mesh.lab.addNat("restricted"));
    const silentMs = await silence(home, laptop);
    return { silentMs, path: (await reach(home, laptop)).path.kind, ...(await judge()) };
  });
}

/** Two nodes communicate through a relay. That relay dies, and a second relay takes over. */
export const relayOfRelayedDies = () => relayDies("symmetric", "relay");

/** Two nodes have a direct path. Their relay, which they no longer need, dies. */
export const relayOfDirectDies = () => relayDies("port-restricted", "direct");

async function relayDies(nat, kind) {
  return withPair(nat, async (mesh, one, two) => {
    await untilPath(one, two, kind);
    const before = (await reach(one, two)).path;
    // Choose the gateway to kill, which is the one whose relay carries the two nodes' traffic. If the nodes have a
    // direct path, choose the gateway through which they joined.
    const [first, second] = mesh.gateways;
    const dies = before.address.includes(first.labHost.address) ? first : second;
    const judge = watch(mesh, [one, two], { killed: dies });
    await dies.host.kill();
    const silentMs = await silence(one, two);
    const after = (await reach(one, two)).path;
    return { silentMs, path: after.kind, isSamePath: after.address === before.address, ...(await judge()) };
  });
}

/**
 * Runs `work` in a mesh of five nodes. Two are gateways that serve relays, one is a bystander with a public address,
 * and two are behind NATs of the given `kind`.
 */
async function withPair(kind, work) {
  const nats = [3, 4].map((host) => ({ kind, hosts: [host] }));
  return withMesh({ hosts: 5, nats }, async (mesh) => {
    const [first, second, open, ...hidden] = mesh.lab.hosts;
    const gateway = await mesh.gateway(first);
    const other = await mesh.gateway(second, { seeds: [gateway.seed] });
    await gateway.untilListed(other);
    await mesh.join(open, gateway);
    const pair = await Promise.all(hidden.map((host) => mesh.join(host, other)));
    await mesh.converged();
    return work(mesh, ...pair);
  });
}

/**
 * Starts watching the mesh, and returns a function to call after the fault. That function makes `from` call `to` every
 * second for `watchMs`, and then waits until all running nodes list each other. It returns the number of unanswered
 * calls, and how often a running node was declared dead.
 */
export function watch(mesh, [from, to], { killed = undefined, watchMs = TWO_MINUTES_MS } = {}) {
  const sinceMs = nowMs();
  const living = mesh.nodes.filter((node) => node !== killed);
  return async () => {
    let lostCalls = 0;
    for (const untilMs = nowMs() + watchMs; nowMs() < untilMs; await sleep(1_000))
      await reach(from, to, { options: { timeoutMs: 2_000 } }).catch(() => lostCalls++);
    await mesh.converged(living);
    const deaths = living.flatMap(({ changes }) =>
      changes.filter(({ kind, id, atMs }) => kind === "dead" && atMs >= sinceMs && id !== killed?.id),
    );
    return { lostCalls, falseDeaths: deaths.length };
  };
}

/** Calls `to` repeatedly until answers arrive steadily again, and returns the longest time without an answer. */
export async function silence(from, to) {
  let lastMs = performance.now();
  let failedMs = lastMs;
  let longestMs = 0;
  await eventually("answers come again", async () => {
    const isAnswered = await reach(from, to, { options: { timeoutMs: 2_000 } }).then(
      () => true,
      () => false,
    );
    const atMs = performance.now();
    if (isAnswered) {
      longestMs = Math.max(longestMs, atMs - lastMs);
      lastMs = atMs;
    } else failedMs = atMs;
    return isAnswered && atMs - failedMs > 4_000;
  });
  return longestMs;
}
