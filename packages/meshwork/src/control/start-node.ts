/** `startNode` of the library, and the way in which all processes of this package start nodes: with a socket for commands. */
import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { ClientOptions } from "@meshwork/clients";
import {
  type MeshNode,
  type NodeOptions,
  readEnvironment,
  readSwitch,
  startNode as startMeshNode,
} from "@meshwork/node";
import { MeshError } from "@meshwork/protocol";
import type { Beside, RunCommand } from "../terminal/command.js";
import type { Io } from "../terminal/io.js";
import { serveCommands } from "./command-server.js";
import { checkPorts } from "./free-ports.js";
import { prepareMqtt } from "./prepare-mqtt.js";

/** What `commands.js` exports (../cli/program.ts). */
interface Commands {
  runCommand(args: readonly string[], io: Io, bundleUrl: string, beside: Beside): Promise<number>;
}

/** Of the bundle or of one of its chunks. In a CommonJS bundle, only `__dirname` exists. */
const HERE = import.meta.dirname ?? __dirname;

/**
 * Starts a node. The promise resolves when the node has its identity and its name and accepts connections.
 * It then joins its mesh in the background, so a seed that is down does not delay the start.
 *
 * @example
 * const node = await startNode({ mesh: "mesh1", type: "broker", seeds: ["<id>@127.0.0.1:4711"] });
 * node.handle("ping", () => ({ body: "pong" }));
 *
 * @throws MeshError with a code from docs/errors.md, for example MESH_E_NO_MESH, MESH_E_BAD_SEED, MESH_E_DATA_DIR or MESH_E_BIND.
 */
export function startNode(options: NodeOptions = {}): Promise<MeshNode> {
  return startNodeWith(options, process.env);
}

/** Like `startNode`, with other variables than those of the process. */
export async function startNodeWith(options: NodeOptions, env: Io["env"]): Promise<MeshNode> {
  const mqtt = await prepareMqtt(options, env);
  // A start that fails at a port would leave an identity that nobody uses.
  const hooks = { env, onNewIdentity: () => checkPorts(options, env) };
  const node = await startMeshNode(mqtt === undefined ? options : { ...options, keep: mqtt.keep }, hooks);
  await takeCommands(node, options.control ?? allowsCommands(env));
  await servePrograms(node, clientOptions(options, env));
  await mqtt?.serve(node);
  return node;
}

/** Returns the settings for programs beside the node. An option wins over its variable. */
export function clientOptions(options: NodeOptions, variables: Io["env"]): ClientOptions {
  const env = readEnvironment(variables);
  const { http = env.MESH_HTTP, serve = env.MESH_SERVE } = options;
  const { httpHosts = env.MESH_HTTP_HOSTS, httpCertificate = env.MESH_HTTP_CERTIFICATE } = options;
  const { httpKey = env.MESH_HTTP_KEY } = options;
  return { http, httpHosts, httpCertificate, httpKey, serve };
}

/** Programs beside the node can use it, if the settings say so. Otherwise none of that is loaded. */
async function servePrograms(node: MeshNode, options: ClientOptions): Promise<void> {
  if (options.http === undefined && options.serve === undefined) return;
  try {
    const { serveClients } = await import("@meshwork/clients");
    await serveClients(node, options);
  } catch (error) {
    await node.close("the address for clients cannot be used");
    throw error;
  }
}

const allowsCommands = (env: Io["env"]): boolean => readSwitch(env.MESH_CONTROL ?? "1") ?? true;

/**
 * Commands of this user can use the node from now on, unless the option or MESH_CONTROL forbids it. A directory that cannot hold a socket is reported,
 * and the node runs without.
 */
export async function takeCommands(node: MeshNode, isAllowed = allowsCommands(process.env)): Promise<void> {
  if (!isAllowed) return;
  try {
    const server = await serveCommands(node, commandsLoader());
    void node.closed.then(() => server.close());
  } catch (error) {
    process.emitWarning(`\`mesh\` commands cannot use ${node.name}: ${(error as Error).message}`, "MeshworkWarning");
  }
}

/**
 * The commands are a file of their own in `dist`, so that bundlers do not add them to the user's program.
 *
 * An upgrade replaces the package under running nodes. They then run the new commands, because the files of the old ones have gone. Throws MESH_E_REPLACED
 * if that is impossible.
 */
function commandsLoader(): () => Promise<RunCommand> {
  const path = ["commands.js", "../commands.js"].map((name) => join(HERE, name)).find((file) => existsSync(file));
  const started = path && stampOf(path);
  return async () => {
    if (path === undefined) throw new Error("the program of this node was bundled without the commands of meshwork");
    const stamp = stampOf(path);
    const isReplaced = stamp !== started;
    const url = pathToFileURL(path).href;
    try {
      // Node keeps what it has imported under the same address.
      const from = isReplaced ? `${url}?${stamp}` : url;
      const { runCommand }: Commands = await import(/* webpackIgnore: true */ /* @vite-ignore */ from);
      return (args, io, beside) => runCommand(args, io, url, { ...beside, isReplaced });
    } catch (cause) {
      if (!isReplaced) throw cause;
      throw new MeshError("MESH_E_REPLACED", (cause as Error).message, { cause });
    }
  };
}

/** Changes with each installation. */
function stampOf(path: string): string {
  const found = statSync(path, { throwIfNoEntry: false });
  return found === undefined ? "" : `${found.ino}-${found.size}-${found.mtimeMs}`;
}
