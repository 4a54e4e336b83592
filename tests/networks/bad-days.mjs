/**
 * Network scenarios that faults.mjs does not cover, such as a gateway's death, a hostile relay client or a firewall.
 * Each scenario is watched for two minutes.
 */
import { execFile, execFileSync, fork } from "node:child_process";
import { generateKeyPairSync } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { killOnExit, temporaryDirectory } from "../kit/leftovers.mjs";
import { sleep } from "../kit/wait.mjs";
import { silence, TWO_MINUTES_MS, watch } from "./faults.mjs";
import { blockUdp, dropUdp, inNamespace, MESH, RELAY_PORT, reach, untilPath, withMesh } from "./lab-mesh.mjs";

const TLS_PORT = 3443;
const MESH_COMMAND = new URL("../../packages/meshwork/bin/mesh.js", import.meta.url);

/** Runs a program of this folder on a host of the network lab. The program is killed when this process exits. */
function run(host, program, ...args) {
  const child = fork(fileURLToPath(new URL(program, import.meta.url)), args, inNamespace(host));
  killOnExit(child);
  return child;
}

/**
 * The mesh has two gateways that run relays, and a node whose router blocks UDP. The test kills the gateway through
 * which that node has joined.
 */
export async function gatewayDies() {
  return withMesh({ hosts: 4, nats: [{ kind: "port-restricted", hosts: [3] }] }, async (mesh) => {
    const [first, second, open, hidden] = mesh.lab.hosts;
    const gateway = await mesh.gateway(first);
    blockUdp(hidden.router);
    const laptop = await mesh.join(hidden, gateway);
    const other = await mesh.gateway(second, { seeds: [await gateway.call("seed")] });
    await mesh.join(open, gateway);
    await mesh.converged();
    await untilPath(other, laptop, "relay");
    const judge = watch(mesh, [other, laptop], { killed: gateway });
    await gateway.host.kill();
    const silentMs = await silence(other, laptop);
    return { silentMs, ...(await judge()) };
  });
}

/**
 * Starts many nodes with fixed addresses at the same moment, so that some nodes are dialled while they are still
 * starting.
 */
export async function fleetStartsTogether(size = 12) {
  return withMesh({ hosts: size }, async (mesh) => {
    const directory = temporaryDirectory();
    const fleet = mesh.lab.hosts.map((host, index) => {
      const { privateKey, publicKey } = generateKeyPairSync("ed25519");
      const hexOf = (key, type) => key.export({ format: "der", type }).subarray(-32).toString("hex");
      const secretKeyFile = join(directory, `${index}.key`);
      writeFileSync(secretKeyFile, hexOf(privateKey, "pkcs8"), { mode: 0o600 });
      return { host, secretKeyFile, seed: `${hexOf(publicKey, "spki")}@${host.address}:4711` };
    });
    const seeds = fleet.map(({ seed }) => seed);
    const env = { MESH_ALLOW_OPEN: "1" };
    const start = ({ host, secretKeyFile }) =>
      mesh.start(host, { mesh: MESH, type: "sensor", bind: "0.0.0.0:4711", secretKeyFile, seeds }, env);
    await Promise.all(fleet.map(start));
    await mesh.converged();
    let calls = 0;
    let lostCalls = 0;
    for (const untilMs = performance.now() + TWO_MINUTES_MS; performance.now() < untilMs; await sleep(5_000)) {
      for (const from of mesh.nodes)
        for (const to of mesh.nodes) {
          if (from === to) continue;
          calls++;
          await reach(from, to, { options: { timeoutMs: 5_000 } }).catch(() => lostCalls++);
        }
    }
    return { nodes: size, calls, lostCalls };
  });
}

/**
 * For two minutes, a stranger sends malformed frames through a relay to a member that depends on this relay. iroh's
 * relay client rejects such frames.
 */
export async function strangerAtRelay() {
  return withMesh({ hosts: 3, nats: [{ kind: "port-restricted", hosts: [2] }] }, async (mesh) => {
    const [open, outside, hidden] = mesh.lab.hosts;
    const gateway = await mesh.gateway(open);
    blockUdp(hidden.router);
    const laptop = await mesh.join(hidden, gateway);
    await mesh.converged();
    await untilPath(gateway, laptop, "relay");
    const stranger = run(outside, "stranger.mjs", open.address, String(RELAY_PORT), gateway.id, laptop.id);
    const figures = await watch(mesh, [gateway, laptop])();
    stranger.send("how many frames?");
    const [frames] = await once(stranger, "message");
    return { frames, ...figures };
  });
}

/**
 * Two nodes run on one machine, each bound to an IPv4 address. A firewall rule for IPv4 must separate them, and they
 * must reconnect when the rule is removed.
 */
export async function firewallForOneFamily() {
  return withMesh({ hosts: 1 }, async (mesh) => {
    const [host] = mesh.lab.hosts;
    const start = (port, seeds) => mesh.start(host, { mesh: MESH, type: "node", bind: `127.0.0.1:${port}`, seeds });
    const one = await start(4711, []);
    const two = await start(4712, [one.seed]);
    await mesh.converged();
    const allow = dropUdp(host);
    let answers = 0;
    for (const untilMs = performance.now() + TWO_MINUTES_MS; performance.now() < untilMs; await sleep(1_000))
      await reach(one, two, { options: { timeoutMs: 2_000 } }).then(
        () => answers++,
        () => {},
      );
    const isListed = one.listed.has(two.id) || two.listed.has(one.id);
    allow();
    await mesh.converged();
    return { answers, isListed };
  });
}

/** Addresses that count as public (RFC 5737). The lab's own addresses are private. */
const [HOME_PUBLIC, STRANGER] = ["203.0.113.1", "203.0.113.9"];

/**
 * Two nodes of an open mesh run on a home network. The router opens a public port for each program that asks by UPnP,
 * and iroh's npm package asks for such a port. A stranger who has found this port must not get into the mesh.
 */
export async function routerOpensPort() {
  return withMesh({ hosts: 3, nats: [{ kind: "port-restricted", hosts: [1, 2] }] }, async (mesh) => {
    const [outside, ...home] = mesh.lab.hosts;
    const [{ router, address }] = home;
    for (const [{ namespace }, ip] of [
      [router, HOME_PUBLIC],
      [outside, STRANGER],
    ])
      execFileSync("ip", ["-n", namespace, "addr", "add", `${ip}/24`, "dev", "eth0"]);
    const upnp = run(router, "upnp-router.mjs", address.replace(/\d+$/, "1"), HOME_PUBLIC);
    await once(upnp, "message");
    const opening = once(upnp, "message");
    const env = { MESH_IROH_BINDING: "npm" };
    const options = { mesh: MESH, bind: "0.0.0.0:4711" };
    const first = await mesh.start(home[0], options, env);
    const second = await mesh.start(home[1], { ...options, seeds: [first.seed] }, env);
    await mesh.converged();
    const [{ port }] = await opening;
    const seeds = [`${first.id}@${HOME_PUBLIC}:${port}`];
    const stranger = await mesh.start(outside, { mesh: MESH, bind: `${STRANGER}:0`, seeds }, env);
    mesh.nodes.splice(mesh.nodes.indexOf(stranger), 1);
    const figures = await watch(mesh, [first, second])();
    const isInside = stranger.listed.has(first.id) || mesh.nodes.some(({ listed }) => listed.has(stranger.id));
    return { ...figures, strangers: isInside ? 1 : 0 };
  });
}

/**
 * A node without UDP depends on a relay whose certificate comes from a private CA. When a member stops answering, the
 * other nodes check whether the relay still answers. Like their normal connections to the relay, that check must trust
 * the private CA. The scenario needs the native library.
 */
export async function memberDiesBesidePrivateRelay() {
  return withMesh({ hosts: 3, nats: [{ kind: "port-restricted", hosts: [2] }] }, async (mesh) => {
    const [open, doomed, hidden] = mesh.lab.hosts;
    await once(run(open, "tls-proxy.mjs", String(TLS_PORT), String(RELAY_PORT)), "message");
    const env = { MESH_RELAY_CA_FILE: fileURLToPath(new URL("../native/authority.pem", import.meta.url)) };
    const relayUrl = `https://${open.address}:${TLS_PORT}/`;
    const gateway = await mesh.gateway(open, { relay: `127.0.0.1:${RELAY_PORT}`, relayUrl }, env);
    blockUdp(hidden.router);
    const laptop = await mesh.join(hidden, gateway, "node", {}, env);
    const dies = await mesh.join(doomed, gateway, "node", {}, env);
    await mesh.converged();
    await untilPath(gateway, laptop, "relay");
    const judge = watch(mesh, [gateway, laptop], { killed: dies });
    await dies.host.kill();
    return judge();
  });
}

/**
 * Returns what `mesh netcheck` reports in three cases:
 * - on a gateway that knows only a node on its own machine;
 * - on a gateway that knows a member on another machine;
 * - at a site without UDP.
 */
export async function netcheckSaysWhatItKnows() {
  return withMesh({ hosts: 3, nats: [{ kind: "port-restricted", hosts: [2] }] }, async (mesh) => {
    const [open, outside, hidden] = mesh.lab.hosts;
    const gateway = await mesh.gateway(open);
    const beside = await mesh.join(open, gateway);
    blockUdp(hidden.router);
    const elsewhere = await mesh.join(outside, gateway, "node", { bind: "0.0.0.0:4711" });
    await mesh.converged();
    const check = async (host, ...nodes) => {
      const seeds = await Promise.all(nodes.map((node) => node.call("seed")));
      const args = [fileURLToPath(MESH_COMMAND), "netcheck", "--json", ...seeds.flatMap((seed) => ["--seed", seed])];
      const command = ["netns", "exec", host.namespace, process.execPath, ...args];
      const { stdout } = await promisify(execFile)("ip", command, { cwd: temporaryDirectory() });
      const { members, relays } = JSON.parse(stdout);
      const answers = (checks, figure) => checks.some((c) => !c.isOnThisMachine && c[figure] !== undefined);
      return { udp: answers(members, "roundTripMs"), relay: answers(relays, "latencyMs") };
    };
    return {
      alone: await check(open, beside),
      gateway: await check(open, beside, elsewhere),
      withoutUdp: await check(hidden, gateway),
    };
  });
}
