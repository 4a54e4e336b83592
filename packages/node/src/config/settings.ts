/**
 * Merges the options of `startNode`, the variables and the defaults into typed settings. An option takes precedence
 * over its variable. `mesh node` first converts its flags, `mesh.env` and the remembered flags to variables.
 */

import { listItems, MeshError, parseServiceAddress, type Quantity, readQuantity, readSwitch } from "@meshwork/base";
import { authorityList, pathList } from "@meshwork/base/system";
import { describe } from "@meshwork/events/values";
import type { NodeOptions } from "../api/types.js";
import { checkedOptions } from "./known-options.js";
import { ROWS, type Table, type TableRow } from "./option-table.js";
import { type Environment, type NodeVariable, readVariable } from "./variables.js";

interface ServiceAddress {
  readonly ip: string;
  readonly port: number;
  /** The address as the user wrote it, for messages. */
  readonly text: string;
}

interface TypeOfKind<Option> {
  text: string;
  name: string;
  path: string;
  list: readonly string[];
  names: readonly string[];
  paths: readonly string[];
  number: number;
  switch: boolean;
  address: ServiceAddress;
  tags: Readonly<Record<string, string>>;
  other: Option;
}

type OptionOf<Name extends keyof Table> =
  | NodeOptions[Name & keyof NodeOptions]
  | (Table[Name] extends { readonly variable: string } ? string : never);

/** Has one field for each row of the table. A field is undefined if it is not set and has no numeric default. */
export type Settings = {
  readonly [Name in keyof Table]:
    | (Table[Name] extends { readonly kind: infer Kind extends keyof TypeOfKind<never> }
        ? TypeOfKind<OptionOf<Name>>[Kind]
        : string)
    | (Table[Name] extends { readonly default: number } ? never : undefined);
};

/**
 * Returns the settings. Each field is a getter that throws if its value is invalid. A wrong value therefore stops only
 * the code that uses it: a node without a hub ignores MESH_MQTT_LOGIN. Do not spread the result, which reads all fields.
 */
export function settingsOf(options: NodeOptions, env: Environment = {}): Settings {
  const checked = checkedOptions(options);
  const fields = ROWS.map((row) => [
    row.name,
    { enumerable: true, get: () => settingOf(row, checked[row.name as keyof NodeOptions], env) },
  ]);
  return Object.defineProperties({}, Object.fromEntries(fields)) as Settings;
}

type NumberName = {
  [Name in keyof Table]: Table[Name] extends { readonly kind: "number" } ? Name : never;
}[keyof Table];

/** Reads and thereby validates all numeric options. */
export function numberOptions(settings: Settings): Pick<Settings, Exclude<NumberName, Uppercase<string>>> {
  const rows = ROWS.filter(({ kind, isOption }) => kind === "number" && isOption);
  return Object.fromEntries(rows.map(({ name }) => [name, settings[name as NumberName]])) as Settings;
}

/** Returns the value of one setting. `option` has already passed `checkedOptions`. */
function settingOf(row: TableRow, option: unknown, env: Environment): unknown {
  const value = option ?? (row.variable && readVariable(env, row.variable as NodeVariable));
  if (value === undefined) return typeof row.default === "number" ? row.default : undefined;
  if (row.kind === "number") return numberOf(row, value);
  if (row.kind === "address") return addressOf(row, String(value));
  if (row.kind === "switch") return switchOf(row, value, option !== undefined);
  return option ?? fromText(row, String(value));
}

function fromText({ kind, variable, negation }: TableRow, text: string): unknown {
  if (kind === "list" || kind === "names") return listItems(text);
  if (kind === "paths") return negation === undefined ? pathList(text) : authorityList(text);
  if (kind !== "tags") return text;
  if (/=[^,]*;[^,;]*=/.test(text))
    throw bad(`${variable} is ${describe(text)}; it must be a list with commas between the tags, not semicolons`);
  const split = (pair: string): [string, string] => {
    const at = pair.indexOf("=");
    return at < 0 ? [pair, ""] : [pair.slice(0, at).trim(), pair.slice(at + 1).trim()];
  };
  return Object.fromEntries(listItems(text).map(split));
}

const QUANTITIES: Readonly<Record<string, Quantity>> = { ms: "ms", bytes: "bytes", cores: "number", share: "number" };

/** Returns the kind of quantity that a unit measures. Any other unit, such as `members`, counts whole things. */
export const quantityOf = (unit = ""): Quantity => QUANTITIES[unit] ?? "whole";

function numberOf(row: TableRow, value: unknown): number {
  const { owner, unit, min = 0, max = Number.MAX_SAFE_INTEGER } = row;
  // The node's own options may have a fraction, even if they count things. All other numbers are parsed like a variable.
  const isParsed = typeof value === "string" || (typeof value === "number" && owner !== "node");
  const number = isParsed ? readQuantity(quantityOf(unit), String(value), min, max) : value;
  if (typeof number === "number" && number >= min && number <= max) return number;
  const isUnread = typeof number === "object" && number !== null && "wanted" in number;
  const wanted = isUnread ? number.wanted : `a number from ${min} to ${max}`;
  const detail = `${labelOf(row)} is ${owner === "node" ? describe(value) : JSON.stringify(value)}; it must be ${wanted}`;
  throw new MeshError(owner === "command" ? "MESH_E_USAGE" : "MESH_E_BAD_OPTION", detail);
}

function switchOf(row: TableRow, value: unknown, isOption: boolean): boolean {
  if (typeof value === "boolean") return value;
  if (isOption && row.owner === "node") throw bad(`${row.name} is ${describe(value)}; it must be true or false`);
  const isOn = typeof value === "string" ? readSwitch(value) : undefined;
  if (isOn !== undefined) return isOn;
  throw bad(`${labelOf(row)} is ${JSON.stringify(value)}; it must be 0 or 1`);
}

/** Parses an address to listen on. A bare port means loopback. */
function addressOf(row: TableRow, text: string): ServiceAddress {
  const address = parseServiceAddress(text);
  if ("why" in address) throw bad(`${labelOf(row)} is ${JSON.stringify(text)}: ${address.why}`);
  return { ip: address.ip, port: address.port, text };
}

/** Returns the words with which an error names the setting. */
function labelOf({ owner, name, variable = name, flag }: TableRow): string {
  if (owner === "command") return variable;
  return owner === "part" && flag !== undefined ? `${flag.split(" ")[0]} (${variable})` : `${variable} (or its option)`;
}

const bad = (detail: string): MeshError => new MeshError("MESH_E_BAD_OPTION", detail);
