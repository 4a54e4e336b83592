/** `mesh` without a command: says what runs on this machine, and what to try next. It asks no other machine. */
import { existsSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { DEFAULT_DATA_DIR, findConsoleIfAny } from "../console-client/console-client.js";
import { serves } from "../control/choose-console.js";
import { directoriesOfNodes, hasIdentity, isInUse } from "../control/node-directories.js";
import { runningNodes } from "../control/running-nodes.js";
import { installedConsoleOf, serviceDirectories } from "../control/services.js";
import { CONFIG_FILE } from "../settings/config-file.js";
import type { Io } from "../terminal/io.js";
import { pairs } from "../terminal/table.js";

type Row = readonly [string, string];

/** The overview lists this many nodes. The demo alone has 18. */
const MAX_NODES = 8;

const FIRST_STEPS: readonly Row[] = [
  ["mesh init shop", "create a mesh, with this machine as its first node"],
  ["mesh init --ticket-file FILE", "join a mesh, with a ticket from `mesh invite`"],
  ["mesh up", "start a demo on this machine"],
];
const STATUS: Row = ["mesh status", "see whether all is well"];
const DAILY_STEPS: readonly Row[] = [
  STATUS,
  ["mesh topics", "list the topics"],
  ["mesh append TOPIC --data TEXT", "store an event"],
  ["mesh read TOPIC", "print the stored events"],
];

export async function showOverview(io: Io): Promise<void> {
  const shown = (path: string) => (relative(io.cwd, path).startsWith("..") ? path : relative(io.cwd, path) || ".");
  const { running, silent, closed } = await runningNodes(io);
  const services = serviceDirectories(io);
  const root = join(io.cwd, DEFAULT_DATA_DIR);
  const configured = io.env.MESH_DATA_DIR?.trim() ? [resolve(io.cwd, io.env.MESH_DATA_DIR.trim())] : [];
  const known = [...new Set([...configured, ...directoriesOfNodes(root), ...services])];
  const stopped = known.filter((directory) => hasIdentity(directory) && !isInUse(directory));
  const nodes = [
    ...running.map(({ greeting }): Row => ["running", `${greeting.name} in ${shown(greeting.dataDir)}`]),
    ...silent.map((directory): Row => ["not answering", `the node in ${shown(directory)}`]),
    ...closed.map((directory): Row => ["of another user", `the node in ${shown(directory)}`]),
    ...stopped.map((directory): Row => ["stopped", `the node in ${shown(directory)}`]),
  ];
  const rows = nodes.slice(0, MAX_NODES);
  if (nodes.length > MAX_NODES) rows.push(["", `and ${nodes.length - MAX_NODES} more nodes`]);
  const installed = known.flatMap((directory) => installedConsoleOf(directory) ?? []);
  for (const dataDir of [undefined, ...installed]) {
    const address = findConsoleIfAny({ ...io, env: {} }, dataDir === undefined ? {} : { dataDir });
    if (address !== undefined && (await serves(address)))
      rows.push(["console", `${address.url} (token in ${shown(join(dataDir ?? root, "console.json"))})`]);
    else if (dataDir !== undefined) rows.push(["stopped", `the console in ${shown(dataDir)}`]);
  }
  io.out(rows.length > 0 ? pairs(rows) : "No node runs on this machine.\n");
  const withConsole = rows.some(([state]) => state === "console") ? [STATUS] : [];
  const found = { services, stopped, closed, silent };
  const steps = running.length > 0 ? DAILY_STEPS : [...withConsole, ...startSteps(io, found)];
  io.out("\n");
  io.out("Next:\n");
  io.out(pairs([...steps, ["mesh help", "list all commands"]].map(([line, what]) => [`  ${line}`, `# ${what}`])));
}

type Directories = Record<"services" | "stopped" | "closed" | "silent", readonly string[]>;

function startSteps(io: Io, found: Directories): readonly Row[] {
  if (found.closed.length > 0) return [["sudo mesh status", "see whether all is well"]];
  const service = found.services.find((directory) => found.stopped.includes(directory));
  if (service !== undefined)
    return [[`systemctl start meshwork@${relative(io.servicesDir!, service)}`, "start the node"]];
  const frozen = found.services.find((directory) => found.silent.includes(directory));
  if (frozen !== undefined)
    return [[`systemctl restart meshwork@${relative(io.servicesDir!, frozen)}`, "if the node stays frozen"]];
  // A node that does not answer still holds its data directory, so `mesh node` would fail.
  if (found.silent.length > 0 && found.stopped.length === 0) return [];
  return existsSync(join(io.cwd, CONFIG_FILE)) ? [["mesh node", `start the node of ${CONFIG_FILE}`]] : FIRST_STEPS;
}
