/**
 * The flags with which a command finds its mesh (docs/how-to/monitoring.md#commands). A command says how it uses a
 * mesh, and gets all its flags from here, so that they have the same names and meanings everywhere.
 */
import { type Command, Option } from "commander";
import { collect } from "./command.js";
import { undecided } from "./failure.js";

/**
 * - `node`: The command runs inside any node of the mesh.
 * - `console`: The command calls a console. If it finds none, a node answers in the console's place.
 * - `history`: Like `console`, but a node knows much less than a console, because the answer needs the past.
 * - `authority`: The command joins the mesh with the authority's file.
 * - `this node`: The command runs inside one particular node on this machine.
 * - `local`: The command uses the files of one particular node on this machine.
 */
type MeshUse = "node" | "console" | "history" | "authority" | "this node" | "local";

export interface MeshFlags {
  readonly mesh?: string;
  readonly node?: string;
  /** The directory of `--data-dir` or of `--node`. */
  readonly dataDir?: string;
  readonly seed?: string[];
  readonly ticket?: string;
  readonly authority?: string;
  readonly url?: string;
  readonly token?: string;
}

export const MESH_FLAGS_HEADING = "Finding the mesh:";

const LOCAL = {
  "--mesh <mesh>": "name of the mesh, if this machine has several (default: MESH_ID, then the mesh that is found)",
  "--node <dir>": "data directory of the node or console to use (default: the one that is found on this machine)",
  "--data-dir <dir>": "the same as --node",
};
const REMOTE = {
  "--seed <seed>": "member to reach the mesh through, as <node id>@<host:port>; repeat it for several",
  "--ticket <ticket>": "ticket from `mesh invite --observer` to reach a closed mesh with; - reads standard input",
  "--authority <file>": "file of the mesh's authority (default: MESH_AUTHORITY, then <mesh>.authority here)",
  "--url <url>": "URL of a console of the mesh (default: MESH_CONSOLE_URL)",
  "--token <token>": "token of that console (default: MESH_CONSOLE_TOKEN)",
};

const uses = new WeakMap<Command, MeshUse>();

/** Notes how the command uses its mesh. `addMeshFlags` adds the flags when the command has its own. */
export function withMeshFlags(command: Command, use: MeshUse): Command {
  uses.set(command, use);
  return command;
}

/** Returns undefined if the command uses no mesh. */
export const meshUseOf = (command: Command): MeshUse | undefined => uses.get(command);

export const callsConsole = (command: Command): boolean => ["console", "history"].includes(uses.get(command) ?? "");

/** Whether the command has this flag from here. Some commands define a flag themselves, to give it more meanings. */
export const hasMeshFlag = (command: Command, long: string): boolean =>
  command.options.some((option) => option.long === long && option.helpGroupHeading === MESH_FLAGS_HEADING);

/** Gives the command and all its subcommands the flags for their use of a mesh. */
export function addMeshFlags(command: Command): void {
  for (const each of command.commands) addMeshFlags(each);
  const use = uses.get(command);
  if (use === undefined) return;
  const isLocal = use === "local" || use === "this node";
  for (const [flags, help] of Object.entries({ ...LOCAL, ...REMOTE })) {
    const option = new Option(flags, help).helpGroup(MESH_FLAGS_HEADING);
    if (command.options.some((own) => own.attributeName() === option.attributeName())) continue;
    if (option.long === "--seed") option.argParser(collect);
    if (option.long === "--data-dir" && !callsConsole(command)) option.conflicts("node");
    if (isLocal && flags in REMOTE) option.hideHelp().argParser(() => refuseRemote(command, option));
    command.addOption(option);
  }
}

function refuseRemote(command: Command, { long }: Option): never {
  throw undecided(
    `\`mesh ${wordsOf(command).join(" ")}\` works on a node of this machine, so ${long} does not apply`,
    "run the command on the node's machine. If several nodes are there, choose one with --node DIR or --mesh MESH",
  );
}

/** Returns the words after `mesh` that name the command, such as `groups` and `retry`. */
export const wordsOf = (command: Command): string[] =>
  command.parent === null ? [] : [...wordsOf(command.parent), command.name()];
