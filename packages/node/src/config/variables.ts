/**
 * Reads the text of environment variables. Always use `readVariable` or `settingsOf` for this, because their types
 * accept only the names in the table of settings.
 */
import { userPath } from "@meshwork/base/system";
import { excessOf, isTopicName, toName, typedTopicOf } from "@meshwork/protocol";
import { type CommandVariable, type NodeVariable, ROWS, rangeOf, rowOf } from "./option-table.js";
import type { Row } from "./rows/row.js";

export type { CommandVariable, NodeVariable };
export type Environment = Readonly<Record<string, string | undefined>>;

interface VariableEntry {
  readonly unit: string;
  readonly default: string;
  readonly text: string;
}

/** Returns what the manual says about a row's variable. */
export function entryOf(row: Row): VariableEntry {
  const { unit = "", text = "" } = row;
  return { unit, default: row.defaultText ?? String(row.default ?? "none"), text: text + rangeOf(row) };
}

function entriesOf<Name extends string>(rows: readonly Row[]): Readonly<Record<Name, VariableEntry>> {
  return Object.fromEntries(rows.filter(({ variable }) => variable).map((row) => [row.variable, entryOf(row)]));
}

/** All variables of a node, in the order in which the documentation lists them. */
export const NODE_VARIABLES = entriesOf<NodeVariable>(ROWS.filter(({ owner }) => owner !== "command"));
/** The variables that the `mesh` command reads in addition to those of a node. */
export const COMMAND_VARIABLES = entriesOf<CommandVariable>(ROWS.filter(({ owner }) => owner === "command"));

const LINK_NAME = /_SERVICE_(HOST|PORT)|_PORT_\d+_(TCP|UDP|SCTP)/;
const LINK_VALUE = /^(tcp|udp|sctp):\/\//;

/**
 * Whether Kubernetes, rather than the user, has set the variable. For a service called `mesh-console`, every container
 * of its namespace gets MESH_CONSOLE_SERVICE_HOST, MESH_CONSOLE_PORT=tcp://… and others.
 */
export function isServiceLink(name: string, value = ""): boolean {
  return LINK_NAME.test(name) || (name.endsWith("_PORT") && LINK_VALUE.test(value));
}

/**
 * Returns the variable's trimmed value, or undefined if the variable is unset, is empty, or was set by Kubernetes. A
 * value that is a name, such as a mesh's name, is converted to lower case. In a path, `~` is expanded.
 */
export function readVariable(env: Environment, name: NodeVariable | CommandVariable): string | undefined {
  const value = env[name]?.trim();
  if (value === undefined || value === "" || isServiceLink(name, value)) return undefined;
  if (name === "MESH_KEEP") return toName(withKafkaTopics(value));
  const unit = rowOf(name)?.unit;
  if (unit === "name" || unit === "name,…") return toName(value);
  return unit === "path" ? userPath(value) : value;
}

/**
 * Letter case does not matter in a list of topics to keep, so `Items` means `items`. But it may also mean Kafka's topic
 * `Items`, which has another name in the mesh. The node therefore keeps both, unless its record has no room for both.
 */
function withKafkaTopics(list: string, keepsBoth = true): string {
  const items = list.replace(/(^|,)\s*([^,=\s]+)([^,]*)/g, (item, comma: string, name: string, limit: string) => {
    const topic = name.endsWith("*") ? name : typedTopicOf(name);
    if (topic === name) return item;
    if (!isTopicName(toName(name))) return `${comma}${topic}${limit}`;
    return keepsBoth ? `${item},${topic}${limit}` : item;
  });
  const keeps = [...new Set(items.split(",").map((item) => toName(item.replace(/=.*/s, "").trim())))];
  return keepsBoth && excessOf({ keeps }) !== undefined ? withKafkaTopics(list, false) : items;
}

/**
 * Returns a copy of the environment in which `readVariable` has normalised each variable that configures a node. The
 * `mesh` commands use this copy.
 */
export function readEnvironment(env: Environment): Environment {
  const names = Object.keys(NODE_VARIABLES) as NodeVariable[];
  const read = names.map((name) => [name, readVariable(env, name)]).filter(([, value]) => value !== undefined);
  return { ...env, ...Object.fromEntries(read) };
}
