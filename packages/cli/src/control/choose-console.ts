/** Chooses among the consoles on this machine for a command whose flags name none. */
import { once } from "node:events";
import { basename, join, resolve } from "node:path";
import { outgoingSocket } from "@meshwork/base/system";
import { ConsoleClient, DEFAULT_DATA_DIR, findConsoleIfAny } from "../console-client/console-client.js";
import { configuredMesh } from "../settings/configured-node.js";
import type { ConsoleAddress } from "../terminal/command.js";
import { undecided } from "../terminal/failure.js";
import type { Io } from "../terminal/io.js";
import { directoriesOfNodes, isInUse } from "./node-directories.js";
import { listedDirectories } from "./running-list.js";
import { installedConsoleOf, serviceDirectories } from "./services.js";

/** The timeout for checking whether a console listens. It is short, because that console is on this machine. */
const CONNECT_MS = 2_000;

/** Returns the names of the meshes that a console shows. */
export async function meshesOf(client: ConsoleClient): Promise<string[]> {
  const { mesh, observes } = (await client.call("GET /api/cluster")).console;
  return [mesh, ...observes];
}

/** Whether the console accepts connections, and shows `mesh` if one is given. */
export async function serves(address: ConsoleAddress, mesh?: string): Promise<boolean> {
  if (!(await isListening(address.url))) return false;
  return mesh === undefined || (await meshesOf(new ConsoleClient(address, true)).catch(() => [""])).includes(mesh);
}

/**
 * Returns the running console that `mesh init --service` has installed for the mesh that the user means. `given` and
 * `node` are the mesh and the data directory that the command's flags name.
 */
export async function installedConsole(
  io: Io,
  given: string | undefined,
  node: string | undefined,
): Promise<ConsoleAddress | undefined> {
  const mesh = given ?? (node === undefined ? io.env.MESH_ID?.trim() || configuredMesh(io) : undefined);
  const running = new Map<string, ConsoleAddress>();
  for (const dataDir of new Set(meantNodes(io, node, mesh))) {
    const directory = installedConsoleOf(dataDir);
    if (directory === undefined) continue;
    // Ignore MESH_CONSOLE_URL and its token, which belong to another console.
    const address = findConsoleIfAny({ ...io, env: {} }, { dataDir: directory });
    const name = basename(dataDir);
    if (address !== undefined && (await serves(address, mesh))) running.set(name, address);
    else if ((mesh ?? name) === name)
      io.err(`the console in ${directory} does not answer; see \`systemctl status meshwork-console@${name}\`\n`);
  }
  if (running.size > 1 && mesh === undefined)
    throw undecided(`several consoles run here: ${[...running.keys()].join(", ")}`, "choose one with --mesh");
  return [...running.values()][0];
}

/** Returns the data directories whose consoles may answer. As for a node, the services are the last choice. */
function meantNodes(io: Io, node: string | undefined, mesh: string | undefined): string[] {
  // A command that names a stopped node reports that, and does not ask somebody else.
  if (node !== undefined) return [resolve(io.cwd, node)].filter(isInUse);
  const configured = io.env.MESH_DATA_DIR?.trim();
  const named = configured ? [resolve(io.cwd, configured)] : [];
  if (mesh !== undefined) return [...named, ...serviceDirectories(io)];
  if (configured) return named;
  const own = [...directoriesOfNodes(join(io.cwd, DEFAULT_DATA_DIR)), ...listedDirectories(io.env)];
  const services = serviceDirectories(io);
  return own.some((directory) => !services.includes(directory) && isInUse(directory)) ? [] : services;
}

async function isListening(url: string): Promise<boolean> {
  const { hostname, port, protocol } = new URL(url);
  const host = hostname.replace(/^\[|\]$/g, "");
  const socket = outgoingSocket().connect(Number(port) || (protocol === "https:" ? 443 : 80), host);
  try {
    await once(socket, "connect", { signal: AbortSignal.timeout(CONNECT_MS) });
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
