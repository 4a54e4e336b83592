/**
 * Finds the node that answers a `mesh` command. It searches these locations in order:
 *
 * 1. the node in the directory of `--node`
 * 2. the node in MESH_DATA_DIR
 * 3. the nodes below `./.mesh`
 * 4. the user's other nodes on this machine
 * 5. the nodes that run as services
 *
 * The user has not explicitly chosen locations 3 and 4, so nodes of other users are ignored there
 * (console-client/file-owner.ts). If the command specifies no mesh but the file `mesh.env` does, a node in these two
 * locations must belong to the mesh in `mesh.env`. Some commands send a call to a further node, their target. For these
 * commands, a node of the target's mesh is accepted too.
 *
 * Among several nodes, a member of the requested mesh is preferred, and then an observer of that mesh. If no mesh is
 * requested, a member of the target's mesh is preferred. Nodes whose process is suspended are reported and skipped.
 *
 * A command that changes something never guesses its node. It asks the user to specify a node or mesh in two cases: a
 * stopped node comes before the first running node in the search order, or location 4 or 5 has several candidates.
 */

import { setMaxListeners } from "node:events";
import { existsSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { resolve } from "node:path";
import { listed, MeshError } from "@meshwork/base";
import { readVariable } from "@meshwork/node/parts";
import { DEFAULT_DATA_DIR } from "../console-client/console-client.js";
import { isOfOtherUser } from "../console-client/file-owner.js";
import { configuredMesh } from "../settings/configured-node.js";
import { wasLeaf } from "../settings/last-start.js";
import { ReportedError, undecided } from "../terminal/failure.js";
import type { Io } from "../terminal/io.js";
import { type Greeting, read } from "./messages.js";
import { directoriesOfNodes, hasIdentity, isInUse } from "./node-directories.js";
import { listedDirectories } from "./running-list.js";
import { serviceDirectories } from "./services.js";
import { addressOf, socketOf } from "./socket.js";

const GREETING_MS = 5_000;
/**
 * A command contacts several local nodes at once, to choose the one that will run it. After the first suitable node has
 * answered, the command waits at most this long for the others. A node whose process is suspended never answers, so it
 * delays each command by this time.
 */
const FURTHER_MS = 1_000;
/** The maximum number of nodes that an error or warning lists by name. */
const MAX_NAMED = 3;
/**
 * The maximum number of data directories in which a command looks for a running node at once. One parent folder can
 * hold several hundred data directories.
 */
const MAX_ASKED = 64;

export interface Conversation {
  readonly greeting: Greeting;
  readonly socket: Socket;
  readonly messages: AsyncGenerator<unknown>;
}

export interface NodeChoice {
  /** The data directory of the node that should run the command, as given with `--node`. */
  readonly node?: string | undefined;
  readonly mesh?: string | undefined;
  /**
   * If the command sends a call to a node, this is that node's mesh. The command preferably runs on a local node of
   * this mesh. If there is none, it runs on a local node of another mesh.
   */
  readonly targetMesh?: string | undefined;
  /** If true, the command is answered by a node whose mesh is linked with `mesh`. */
  readonly isLinked?: boolean;
  /** The names of nodes to skip, because they ended while they were running this command. */
  readonly except?: ReadonlySet<string>;
  /**
   * Whether the command changes one node or the whole mesh. Undefined for a read-only command. A change to the mesh can
   * run on any of its nodes.
   */
  readonly changes?: "node" | "mesh" | undefined;
}

/**
 * Connects to the node that should answer the command. Returns undefined if no suitable node runs. Throws if the node
 * that the user specified does not run or belongs to another user. Also throws if only unresponsive nodes were found
 * and the command names no mesh.
 */
export async function findNode(
  io: Io,
  { node, mesh, targetMesh, except, isLinked = false, changes }: NodeChoice,
): Promise<Conversation | undefined> {
  // The directory of `mesh up` or `mesh console` is not a node's, but has the directories of its nodes below it.
  const below = node === undefined ? [] : nodesBelow(resolve(io.cwd, node));
  if (node !== undefined && below.length === 0) return greetNamed(io, node);
  const wanted = mesh ?? targetMesh;
  const isMember = ({ greeting }: Conversation) => greeting.mesh === wanted;
  const ofFile = mesh === undefined ? configuredMesh(io) : undefined;
  const isForeign = (one: Conversation) => ofFile !== undefined && one.greeting.mesh !== ofFile && !isMember(one);
  const canAnswer = ({ greeting }: Conversation) =>
    except?.has(greeting.name) !== true &&
    (mesh === undefined || (isLinked ? greeting.links?.includes(mesh) === true : takesPart(greeting, mesh)));
  const mustBeSure = changes === "node" || (changes === "mesh" && mesh === undefined);
  const silent: string[] = [];
  let passed: string | undefined;
  for (const { directories, kind } of node === undefined
    ? placesOf(io)
    : [{ directories: below, kind: "named" } as const]) {
    const isFitting = (one: Conversation) => canAnswer(one) && (kind === "named" || !isForeign(one));
    const greeted = await greetAll(directories.slice(0, MAX_ASKED), isFitting);
    if (kind === "named" && greeted.closed[0] !== undefined) throw ofOtherUser(greeted.closed[0]);
    if (kind === "service" && greeted.closed[0] !== undefined)
      io.err(`the service in ${greeted.closed[0]} belongs to another user; run the command with sudo to use it\n`);
    silent.push(...greeted.silent);
    const fitting = greeted.answered
      .filter(isFitting)
      .sort((a, b) => Number(isMember(b)) - Number(isMember(a)) || leavesLast(a, b) || byName(a, b));
    const [chosen] = fitting;
    for (const other of greeted.answered) if (other !== chosen) other.socket.destroy();
    if (chosen === undefined) {
      passed ??= directories.find(hasIdentity);
      continue;
    }
    const doubt = mustBeSure ? doubtAbout(fitting, changes, kind, passed) : undefined;
    if (doubt !== undefined) {
      chosen.socket.destroy();
      const flags = changes === "mesh" ? "--node DIR or --mesh MESH" : "--node DIR";
      throw undecided(doubt, `${passed === undefined ? "choose" : "start it, or choose another"} with ${flags}`);
    }
    const { name, mesh: itsMesh, dataDir } = chosen.greeting;
    if (silent.length > 0) io.err(`${describeSilent(silent)}; ${name} answers instead\n`);
    const meshes = new Set(fitting.map(({ greeting }) => greeting.mesh));
    // Tell the user which node will answer the command. The node that the user has in mind may have crashed, so that a
    // different node was chosen.
    if (kind === "elsewhere" && !isMember(chosen))
      io.err(`no node runs below ${DEFAULT_DATA_DIR}; asking ${name} of mesh ${itsMesh} in ${dataDir}\n`);
    else if (meshes.size > 1 && mesh === undefined && io.interactive)
      io.err(`asking ${name}; --node DIR or --mesh chooses another node\n`);
    return chosen;
  }
  if (node !== undefined && silent.length === 0)
    throw new MeshError("MESH_E_UNREACHABLE", `no node${mesh === undefined ? "" : ` of ${mesh}`} runs below ${node}`);
  if (silent.length === 0) return undefined;
  // Only unresponsive nodes were found. That is an error if the user has named no mesh. Otherwise only warn: these
  // nodes may belong to other meshes, and the command can still join the named mesh with a temporary node.
  if (wanted === undefined) throw new MeshError("MESH_E_UNREACHABLE", describeSilent(silent));
  io.err(`${describeSilent(silent)}\n`);
  return undefined;
}

/**
 * Checks whether a command that changes data may run on the first node in `found`. Returns an error message if the user
 * might mean a different node, and otherwise undefined. `passed` is the directory of a node that came earlier in the
 * search order but does not answer.
 */
function doubtAbout(
  found: readonly Conversation[],
  changes: NodeChoice["changes"],
  kind: "named" | "here" | "elsewhere" | "service",
  passed: string | undefined,
): string | undefined {
  const running = listOf(found.map(describeRunning));
  if (passed !== undefined)
    return `the node in ${passed} does not answer, and this command does not change ${running} unless you name it`;
  const choices = new Set(found.map(({ greeting }) => (changes === "node" ? greeting.dataDir : greeting.mesh)));
  return (kind === "elsewhere" || kind === "service") && choices.size > 1
    ? `no node runs below ${DEFAULT_DATA_DIR}, but several elsewhere: ${running}`
    : undefined;
}

const nodesBelow = (directory: string): string[] =>
  hasIdentity(directory) || existsSync(socketOf(directory))
    ? []
    : directoriesOfNodes(directory).filter(
        (each) => existsSync(socketOf(each)) && !isOfOtherUser(socketOf(each), each),
      );

async function greetNamed(io: Io, given: string): Promise<Conversation> {
  const directory = resolve(io.cwd, given);
  const found = await greet(directory, AbortSignal.timeout(GREETING_MS));
  if (found === "closed") throw ofOtherUser(directory);
  if (found === "silent") throw new MeshError("MESH_E_UNREACHABLE", describeSilent([directory]));
  if (found !== "none") return found;
  const running = hasIdentity(directory) ? [] : (await runningNodes(io)).running.map(describeRunning);
  if (running.length > 0)
    throw new MeshError("MESH_E_UNREACHABLE", `no node runs in ${directory}, but these do: ${listOf(running)}`);
  throw new MeshError(
    "MESH_E_UNREACHABLE",
    isInUse(directory)
      ? `the node in ${directory} takes no commands; if MESH_CONTROL does not forbid them, its socket was removed and comes back within seconds`
      : `no node runs in ${directory}; start it with \`mesh node --data-dir ${given}\``,
  );
}

/** Returns the running nodes that commands can find. `closed` lists the directories that this user may not open. */
export async function runningNodes(io: Io) {
  const directories = new Set([...placesOf(io)].flatMap((place) => place.directories));
  const { answered, silent, closed } = await greetAll([...directories].slice(0, MAX_ASKED), () => true);
  for (const { socket } of answered) socket.destroy();
  // One node can be found under two paths.
  const running = [...new Map(answered.sort(byName).map((each) => [each.greeting.name, each])).values()];
  return { running, silent, closed };
}

const listOf = (names: readonly string[]): string => listed(names, MAX_NAMED);

const describeRunning = ({ greeting }: Conversation) => `${greeting.name} in ${greeting.dataDir}`;

const takesPart = (greeting: Greeting, mesh: string) => greeting.mesh === mesh || greeting.observes.includes(mesh);

const ofOtherUser = (directory: string) =>
  new ReportedError(
    "MESH_E_DATA_DIR",
    `the node in ${directory} belongs to another user`,
    "run the command as that user, for example with `sudo -u USER`",
  );

function describeSilent(directories: readonly string[]): string {
  const named = listOf(directories);
  return directories.length === 1
    ? `the node in ${named} does not answer; it may be stopped (Ctrl+Z) or busy`
    : `the nodes in ${named} do not answer; they may be stopped (Ctrl+Z) or busy`;
}

/**
 * Sorts leaves after full members, so that a command prefers a full member. A leaf cannot answer all commands, and may
 * be on a metered connection.
 */
const leavesLast = (a: Conversation, b: Conversation) =>
  Number(wasLeaf(a.greeting.dataDir)) - Number(wasLeaf(b.greeting.dataDir));

const byName = (a: Conversation, b: Conversation) => a.greeting.name.localeCompare(b.greeting.name);

function* placesOf(io: Io) {
  const { env, cwd } = io;
  const named = env.MESH_DATA_DIR?.trim();
  if (named) yield { directories: [resolve(cwd, named)], kind: "named" } as const;
  const root = resolve(cwd, DEFAULT_DATA_DIR);
  const below = directoriesOfNodes(root);
  yield { directories: below.filter((directory) => !isOfOtherUser(socketOf(directory), root)), kind: "here" } as const;
  // If MESH_CONSOLE_URL is set, the user means that console's cluster, so other nodes on this machine are not searched.
  if (readVariable(env, "MESH_CONSOLE_URL") !== undefined) return;
  const listed = listedDirectories(env).filter((directory) => !below.includes(directory));
  yield { directories: listed.filter((one) => !isOfOtherUser(socketOf(one), one)), kind: "elsewhere" } as const;
  yield { directories: serviceDirectories(io), kind: "service" } as const;
}

/**
 * Connects to the node in each of the given data directories. Once a node that satisfies `isFitting` has answered, the
 * other nodes get only `FURTHER_MS` to answer.
 */
async function greetAll(directories: readonly string[], isFitting: (one: Conversation) => boolean) {
  /**
   * `silent` lists the data directories of nodes whose process has its command socket open, but does not answer.
   * `closed` lists those whose socket the current user has no permission to open.
   */
  const greeted = { answered: [] as Conversation[], silent: [] as string[], closed: [] as string[] };
  const ended = new AbortController();
  setMaxListeners(0, ended.signal);
  const end = () => ended.abort();
  let timer = setTimeout(end, GREETING_MS);
  let isFound = false;
  await Promise.all(
    directories.map(async (directory) => {
      const found = await greet(directory, ended.signal);
      if (found === "none") return;
      if (found === "silent" || found === "closed") {
        greeted[found].push(directory);
        return;
      }
      greeted.answered.push(found);
      if (isFound || !isFitting(found)) return;
      isFound = true;
      clearTimeout(timer);
      timer = setTimeout(end, FURTHER_MS);
    }),
  );
  clearTimeout(timer);
  return greeted;
}

async function greet(directory: string, signal: AbortSignal): Promise<Conversation | "none" | "silent" | "closed"> {
  const address = addressOf(socketOf(directory));
  if (address === undefined) return "none";
  const socket = connect(address);
  const giveUp = () => socket.destroy();
  signal.addEventListener("abort", giveUp, { once: true });
  try {
    await new Promise<void>((done, fail) => socket.once("connect", done).once("error", fail).once("close", fail));
    socket.on("error", () => {});
    const messages = read<unknown>(socket);
    const first = await messages.next();
    if (!first.done) return { greeting: first.value as Greeting, socket, messages };
  } catch (error) {
    socket.destroy();
    const { code } = (error ?? {}) as NodeJS.ErrnoException;
    if (code === "EACCES" || code === "EPERM") return "closed";
    // EAGAIN means that the socket's backlog is full. That happens when many commands are waiting for a suspended node.
    if (code === "EAGAIN") return "silent";
  } finally {
    signal.removeEventListener("abort", giveUp);
  }
  return signal.aborted ? "silent" : "none";
}
