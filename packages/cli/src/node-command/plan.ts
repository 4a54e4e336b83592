/**
 * Works out which node `mesh node` will start, and with which settings. `mesh node --check` uses the same plan as a
 * real start.
 */

import { attempt, defined, listItems, type Problems, remarkOn } from "@meshwork/base";
import { readEnvironment } from "@meshwork/node";
import { readVariable, rowOf } from "@meshwork/node/parts";
import { findSeeds } from "../authority/find-seeds.js";
import { readLocalNode } from "../authority/local-nodes.js";
import { type Choice, chooseNode } from "../authority/node-choice.js";
import { CLI_PROBLEMS } from "../problem-table.js";
import { type ConfigFile, readConfigFile } from "../settings/config-file.js";
import { asCommandLine, flagOf, type Values } from "../settings/flags.js";
import { dropWarnings, hasFlags, type LastStart, readLastStart, startOf, wasLeaf } from "../settings/last-start.js";
import { withCopies } from "../settings/service-copies.js";
import { mergeSettings, type Setting, type Sources, withSettings } from "../settings/settings.js";
import { withOrigin } from "../settings/with-origin.js";
import type { Io } from "../terminal/io.js";
import { printedProblems } from "../terminal/printed-problems.js";
import { checkPass, checkSameNode } from "./same-node.js";
import { ticketsOf } from "./tickets.js";

export interface Plan {
  /**
   * The `Io` for the node. Its environment contains the merged settings. Its current directory is the directory of the
   * settings file, if there is one.
   */
  readonly io: Io;
  readonly file: ConfigFile | undefined;
  readonly settings: readonly Setting[];
  readonly choice: Choice;
  /** The flags and settings to save in `last-start.json` once the node has started. */
  readonly start: LastStart;
  /** Messages about the decisions that the command has made on the user's behalf. */
  readonly notes: readonly string[];
  /** The problems of the settings and of the process, which the node lists once it runs. */
  readonly problems: Problems;
}

/** A node takes at most this many seeds. */
const MAX_SEEDS = 64;

/**
 * Works out which node to start and with which settings, and prints any warnings. With `isCheck` (`mesh node --check`),
 * it writes no files, and treats a running node as stopped.
 */
export async function planStart(given: Io, flags: Values, isCheck: boolean): Promise<Plan> {
  const named = flags.MESH_CONFIG ?? readVariable(given.env, "MESH_CONFIG");
  const problems = printedProblems(given);
  return planFile(
    given,
    readConfigFile(given.cwd, named, raising(problems, "doubtful-setting")),
    flags,
    isCheck,
    problems,
  );
}

const raising = (problems: Problems, kind: keyof typeof CLI_PROBLEMS) => (text: string) =>
  problems.raise(CLI_PROBLEMS[kind], text, text);

/** Like `planStart`, for a settings file that is already parsed. */
export async function planFile(
  given: Io,
  file: ConfigFile | undefined,
  flags: Values,
  isCheck: boolean,
  problems: Problems = printedProblems(given),
): Promise<Plan> {
  const warn = raising(problems, "setting-dropped");
  const sources = { flags, env: given.env, cwd: given.cwd, file };
  checkSameNode(file, mergeSettings(sources));
  const first = await choose(given, sources, isCheck);
  const { dataDir } = first.choice;
  const last = dataDir === undefined ? undefined : lastStartIn(dataDir, warn);
  const taken = hasFlags(flags) ? undefined : last;
  // A node that last ran as a leaf stays a leaf unless a setting says otherwise. Without this rule, a user who forgets
  // `--leaf` would turn the node into a full member, which sends gigabytes a month over the metered uplink.
  const leaf = dataDir !== undefined && wasLeaf(dataDir) && { MESH_LEAF: "1" };
  const remembered = { ...(taken?.flags ?? namesOfOpenNode(first.choice, last)), ...leaf };
  const plan = dataDir === undefined ? first : await again(first, dataDir, remembered);
  checkPass(plan.io, plan.choice);
  const start = startOf(plan.settings, taken);
  for (const text of last === undefined ? [] : dropWarnings(last, start)) warn(text);
  remarksOn(plan.settings).forEach(raising(problems, "doubtful-setting"));
  const isSet = (flag: string) => plan.settings.some(({ variable, value }) => flagOf(variable, value) === flag);
  const missing = taken?.withheld.filter((flag) => !isSet(flag)) ?? [];
  if (missing.length > 0)
    warn(`the last start with flags also had ${missing.join(" and ")}, but a node does not remember secrets`);
  return {
    ...plan,
    file,
    start,
    problems,
    notes: file === undefined ? plan.notes : [`using ${file.name}`, ...plan.notes],
  };

  /**
   * Works out a second time which node to start and with which settings, now including the flags of the node's last
   * start. These flags are stored in the node's data directory, so the first round (`before`) had to find that
   * directory.
   */
  async function again(before: Chosen, directory: string, remembered: Values): Promise<Chosen> {
    const used = mergeSettings({ ...sources, remembered }).filter(({ source }) => source === "remembered");
    if (used.length === 0) return before;
    const after = await choose(given, { ...sources, remembered }, isCheck, directory);
    const line = asCommandLine(Object.fromEntries(used.map(({ variable, value }) => [variable, value])));
    const notes = [...new Set([...before.notes, `using the flags of the last start: ${line}`, ...after.notes])];
    const hasOldSeeds = used.some(({ variable }) => variable === "MESH_SEED_NODES");
    return { ...after, notes, choice: hasOldSeeds ? await withLocalSeeds(after, directory) : after.choice };
  }
}

type Chosen = Omit<Plan, "file" | "start" | "problems">;

/**
 * Returns the mesh and type from the last start of a node in an open mesh. A start with new flags normally discards all
 * remembered flags. The mesh and type must be kept, because a node without a pass stores them nowhere else.
 */
function namesOfOpenNode({ mesh, type, dataDir }: Choice, last: LastStart | undefined): Values {
  if (dataDir === undefined || (mesh ?? type) !== undefined || readLocalNode(dataDir) !== undefined) return {};
  return defined({ MESH_ID: last?.flags.MESH_ID, MESH_NODE_TYPE: last?.flags.MESH_NODE_TYPE });
}

async function choose(given: Io, sources: Sources, isCheck: boolean, dataDir?: string): Promise<Chosen> {
  const settings = mergeSettings(sources);
  const values = withSettings(given.env, withCopies(settings, given.env));
  const env = readEnvironment({ ...values, ...(dataDir && { MESH_DATA_DIR: dataDir }) });
  const io = { ...given, env, cwd: sources.file?.directory ?? given.cwd };
  const notes: string[] = [];
  try {
    const choice = await chooseNode(io, { tickets: ticketsOf(io), isCheck }, (text) => notes.push(text));
    return { io, settings, choice, notes };
  } catch (error) {
    throw withOrigin(error, settings);
  }
}

/** Says how the doubtful spans in variables are read, such as `6M`. A flag has said so when it was parsed. */
function remarksOn(settings: readonly Setting[]): string[] {
  return settings.flatMap(({ variable, value, source }) => {
    if (variable === "MESH_KEEP")
      return remarksOnKeep(listItems(value), source === "flag").map((remark) => `${variable}: ${remark}`);
    const isSpan = ["ms", "filter=time,…"].includes(rowOf(variable)?.unit ?? "");
    const remark = isSpan && source !== "flag" ? remarkOn("time", value) : undefined;
    return remark === undefined ? [] : `${variable}: ${remark}`;
  });
}

/** Points out doubtful limits, and limits that lack their topic. Those are valid names of topics, so they still work. */
function remarksOnKeep(items: readonly string[], isFlag: boolean): string[] {
  return items.flatMap((item, at) => {
    if (item.includes("=")) return (isFlag ? undefined : remarkOn("time", item)) ?? [];
    const topic = items
      .slice(0, at)
      .findLast((each) => each.includes("="))
      ?.split("=")[0];
    const isLimit = /^(?:archive|compact|\d[\d.]*[a-z]{1,3})$/i.test(item);
    return isLimit && topic !== undefined ? `${item} is read as a topic; for a limit, write ${topic}=${item}` : [];
  });
}

/**
 * Reads what the node remembers of its last start. A damaged file only causes a warning, so that the node still starts.
 */
function lastStartIn(dataDir: string, warn: (text: string) => void): LastStart | undefined {
  try {
    return readLastStart(dataDir);
  } catch (error) {
    warn(`the flags of the last start are lost: ${(error as Error).message}`);
    return undefined;
  }
}

/**
 * Adds the members that run on this machine to the seeds. Their ports can change with each restart, so a remembered
 * seed may be out of date.
 */
async function withLocalSeeds({ io, choice }: Chosen, dataDir: string): Promise<Choice> {
  const { mesh, meshes } = attempt(() => readLocalNode(dataDir))?.membership ?? {};
  const local = mesh === undefined ? [] : await findSeeds(io, mesh, undefined, {}, meshes?.get(mesh)?.root);
  return { ...choice, seeds: [...new Set([...listItems(io.env.MESH_SEED_NODES), ...local])].slice(0, MAX_SEEDS) };
}
