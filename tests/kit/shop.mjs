/**
 * Builds a closed mesh on loopback as a user would, with `mesh init` and the commands that it prints. The mesh has an
 * office that keeps all topics, a till, and a console with its own node.
 */
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { startNode } from "meshwork";
import { consoleApi } from "./cluster.mjs";
import { temporaryDirectory } from "./leftovers.mjs";
import { mesh } from "./mesh-command.mjs";
import { runningCommand } from "./running-command.mjs";
import { eventually } from "./wait.mjs";

/** Returns an address on loopback whose UDP port was free a moment ago. */
export async function freeUdpAddress() {
  const socket = createSocket("udp4").bind(0, "127.0.0.1");
  await once(socket, "listening");
  const { port } = socket.address();
  await once(socket.close(), "close");
  return `127.0.0.1:${port}`;
}

/**
 * Simulates a machine with an empty working directory. `HOME` points to the same directory, so that the machine's
 * commands find no node of another simulated machine.
 */
export const emptyMachine = () => machineIn(temporaryDirectory());

/**
 * Like `emptyMachine`, but with an existing directory.
 * @param {string} cwd
 * @param {string} [bin] The `mesh` program, which can be that of a released version.
 */
export function machineIn(cwd, bin) {
  const env = { HOME: cwd, XDG_CACHE_HOME: join(cwd, ".cache") };
  /** @param {...string} args */
  const attempt = (...args) => mesh(args, env, cwd, bin);
  return {
    cwd,
    env,
    attempt,
    /** Returns the command's output, and throws if it fails. @param {...string} args */
    async run(...args) {
      const { code, stdout, stderr } = await attempt(...args);
      if (code !== 0) throw new Error(`mesh ${args[0]} has ended with ${code}: ${stderr}`);
      return stdout;
    },
    /** @param {...string} args */
    start: (...args) => runningCommand(args, { cwd, env, bin }),
  };
}

/** Resolves when the console lists the office and the till as alive. @param {string} [name] The name of the mesh. */
export async function startShop(name = `shop${process.pid}`) {
  const [office, till] = [emptyMachine(), emptyMachine()];
  await office.run("init", name, "--bind", await freeUdpAddress());
  const officeNode = await office.start("node");
  const page = await office.start("console", "--mesh", name, "--bind", "127.0.0.1:0", "--port", "0");
  writeFileSync(join(till.cwd, "ticket.txt"), await office.run("invite", "--type", "till"));
  await till.run("init", "--ticket-file", "ticket.txt");
  const tillNode = await till.start("node");
  /** @type {{ url: string, token: string }} */
  const { url, token } = JSON.parse(readFileSync(join(office.cwd, ".mesh", "console.json"), "utf8"));
  const api = consoleApi({ url, token });
  await eventually("the console lists the office and the till", async () => {
    const { nodes } = await api("/api/nodes");
    return [officeNode, tillNode].every(({ name }) =>
      nodes.some((node) => node.name === name && node.state === "alive"),
    );
  });
  /** @type {import("meshwork").MeshNode[]} */
  const programs = [];
  return {
    mesh: name,
    url,
    token,
    api,
    console: page,
    office: { ...office, node: officeNode },
    till: { ...till, node: tillNode },
    /** Invites a further node, and starts it in this process. @param {string} type */
    async join(type) {
      const ticket = await office.run("invite", "--type", type);
      const node = await startNode({ ticket, dataDir: temporaryDirectory(), control: false });
      programs.push(node);
      return node;
    },
    async stop() {
      await Promise.all(programs.map((node) => node.close()));
      await Promise.all([tillNode, page, officeNode].map((process) => process.stop()));
    },
  };
}
