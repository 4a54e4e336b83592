/**
 * A closed mesh on the hosts of a lab, for the scenarios in this folder. A gateway with a public address serves a relay
 * and issues the tickets with which the other nodes join.
 */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { Authority } from "@meshwork/node";
import { Lab } from "meshwork/chaos";
import { temporaryDirectory } from "../kit/leftovers.mjs";
import { Hosts } from "../kit/node-hosts.mjs";
import { eventually } from "../kit/wait.mjs";

export const MESH = "mesh1";
export const RELAY_PORT = 3340;

export class LabMesh {
  /** @type {import("../kit/node-hosts.mjs").HostedNode[]} */
  nodes = [];
  /** @type {import("../kit/node-hosts.mjs").HostedNode[]} */
  gateways = [];
  #hosts = new Hosts();

  /** @param {Lab} lab */
  constructor(lab, name = MESH) {
    this.lab = lab;
    this.name = name;
    this.authority = Authority.create(join(temporaryDirectory(), `${name}.authority`), name, "closed");
  }

  /** @param {import("meshwork/chaos").LabOptions} options */
  static async up(options) {
    return new LabMesh(await Lab.up(options));
  }

  /** Starts a member that has the authority's file, and so can invite others. It serves a relay unless `options` say otherwise. */
  async gateway(labHost, options = {}, env = {}) {
    const relay = { relay: `0.0.0.0:${RELAY_PORT}` };
    const bind = "0.0.0.0:4711";
    const authority = this.authority.path;
    const gateway = await this.start(
      labHost,
      { mesh: this.name, type: "gateway", bind, authority, ...relay, ...options },
      env,
    );
    this.gateways.push(gateway);
    return gateway;
  }

  /** Starts a node that joins with a new ticket, which the node `gateway` issues. */
  async join(labHost, gateway, type = "node", options = {}, env = {}, program = undefined) {
    const ticket = await gateway.call("invite", { options: { type } });
    return this.start(labHost, { ticket, ...options }, env, program);
  }

  /** Starts a node on a host. `program` replaces node-host.mjs, for example to run an earlier version. */
  async start(labHost, options, env = {}, program = undefined) {
    const host = await this.#hosts.spawn(env, labHost.namespace, program);
    const node = await host.start(options);
    node.labHost = labHost;
    this.nodes.push(node);
    return node;
  }

  /** Waits until all nodes list each other. */
  async converged(nodes = this.nodes) {
    const ids = nodes.map(({ id }) => id);
    const lists = (node) => ids.every((id) => id === node.id || node.listed.has(id));
    await eventually("all nodes list each other", () => nodes.every(lists));
  }

  /** Stops the nodes but keeps the lab, which another mesh may share. */
  async stop() {
    await this.#hosts.stop();
  }

  async down() {
    await this.stop();
    const left = await this.lab.down();
    if (left.length > 0) throw new Error(`the lab left ${left.join(", ")}`);
  }
}

/** Runs `work` with a mesh in a new lab, and removes both. */
export async function withMesh(options, work) {
  const mesh = await LabMesh.up(options);
  try {
    return await work(mesh);
  } finally {
    await mesh.down();
  }
}

/** Blocks all outgoing UDP of the network behind this router. */
export function blockUdp(router) {
  const rule = ["insert", "rule", "ip", "nat", "forward", "iifname", "lan", "meta", "l4proto", "udp", "drop"];
  execFileSync("ip", ["netns", "exec", router.namespace, "nft", ...rule]);
}

/** Drops all UDP over IPv4 that this host sends, to itself as well. Returns a function that allows it again. */
export function dropUdp({ namespace }) {
  const nft = (...args) => execFileSync("ip", ["netns", "exec", namespace, "nft", ...args]);
  nft("add table ip firewall");
  nft("add chain ip firewall out { type filter hook output priority 0; }");
  nft("add rule ip firewall out meta l4proto udp drop");
  return () => nft("delete table ip firewall");
}

/** Returns the options with which `fork` runs a program on this host. */
export const inNamespace = ({ namespace }) => ({
  execPath: "ip",
  execArgv: ["netns", "exec", namespace, process.execPath],
});

/** Calls `to` until the answer comes over a path of this kind. Returns the time since the first call. */
export async function untilPath(from, to, kind, limitMs) {
  const startMs = performance.now();
  await eventually(
    `${from.name} reaches ${to.name} by a ${kind} path`,
    async () => (await reach(from, to)).path?.kind === kind,
    limitMs,
  );
  return performance.now() - startMs;
}

export const reach = (from, to, options = {}) => from.call("reach", { target: to.id, ...options });
