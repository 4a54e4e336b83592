/**
 * Checks the options of `startNode` before their values are read, and reports options that do not exist. A misspelt
 * name would otherwise be silently ignored.
 */
import { fileURLToPath } from "node:url";
import { pathList, userPath } from "@meshwork/base/system";
import { describe } from "@meshwork/events/values";
import { listItems, MeshError, type Quantity, readQuantity, toName } from "@meshwork/protocol";
import type { NodeOptions } from "../api/types.js";
import { warnOfUnknown } from "../values/unknown-names.js";
import { OPTIONS, type OptionEntry, type OptionKind } from "./option-table.js";

/**
 * Checks the options, and returns them with each list as an array. The caller may pass a list as one string with commas
 * between the items, as in an environment variable.
 */
export function checkedOptions(options: NodeOptions): NodeOptions {
  if (typeof options !== "object" || options === null)
    throw new MeshError(
      "MESH_E_BAD_OPTION",
      `the options are ${describe(options)}; pass an object such as { mesh, type }`,
    );
  warnOfUnknown("startNode", Object.keys(options), Object.keys(OPTIONS));
  const checked = Object.entries(OPTIONS).map(([name, { kind }]) => {
    const value: unknown = options[name as keyof NodeOptions] ?? undefined;
    return [name, value === undefined ? undefined : READERS[kind](name, value)];
  });
  return Object.fromEntries(checked);
}

const READERS: Readonly<Record<OptionKind, (name: string, value: unknown) => unknown>> = {
  text: textOption,
  name: (name, value) => toName(textOption(name, value)),
  path: (name, value) => userPath(textOption(name, value)),
  list: (name, value) => listOption(name, value),
  names: (name, value) => listOption(name, value).map(toName),
  paths: (name, value) => listOption(name, value, pathList).map(userPath),
  number: (_, value) => value,
  other: (_, value) => value,
};

export function textOption(name: string, value: unknown): string {
  if (typeof value === "string") return value;
  // Accept file URLs such as `new URL("./data", import.meta.url)`. `instanceof` would fail under test runners that have
  // their own URL class.
  const { protocol, href } = (value ?? {}) as Partial<URL>;
  if (protocol === "file:" && typeof href === "string") return fileURLToPath(href);
  throw new MeshError("MESH_E_BAD_OPTION", `${name} is ${describe(value)}; it must be text`);
}

function listOption(name: string, value: unknown, split: (text: string) => string[] = listItems): string[] {
  const items: unknown = typeof value === "string" ? split(value) : value;
  if (Array.isArray(items) && items.every((item) => typeof item === "string"))
    return items.filter((item) => item !== "");
  throw new MeshError("MESH_E_BAD_OPTION", `${name} is ${describe(value)}; it must be a list of strings`);
}

type Numbers<Table> = {
  readonly [Name in keyof Table as Table[Name] extends { readonly kind: "number" }
    ? Name
    : never]: Table[Name] extends {
    readonly default: number;
  }
    ? number
    : number | undefined;
};

const QUANTITIES: Readonly<Record<string, Quantity>> = { ms: "ms", bytes: "bytes", members: "whole" };

/** Returns the kind of quantity that a unit measures. */
export const quantityOf = (unit = ""): Quantity => QUANTITIES[unit] ?? "number";

/**
 * Returns the values of all numeric options that `table` defines. Each value comes from `given`, or else from the
 * option's environment variable, which `read` looks up.
 */
export function numberOptions<const Table extends Readonly<Record<string, OptionEntry>>>(
  table: Table,
  given: object,
  read: (variable: string) => string | undefined,
): Numbers<Table> {
  const numbers = Object.entries(table).filter(([, { kind }]) => kind === "number");
  const values = numbers.map(([name, option]) => [name, numberOf(name, option, given, read)]);
  return Object.fromEntries(values);
}

function numberOf(
  name: string,
  { variable, unit, min = 0, max = Number.MAX_SAFE_INTEGER, default: preset }: OptionEntry,
  given: object,
  read: (variable: string) => string | undefined,
): number | undefined {
  const option: unknown = given[name as keyof typeof given];
  const value = option ?? (variable && read(variable));
  if (value === undefined) return typeof preset === "number" ? preset : undefined;
  const number = typeof value === "string" ? readQuantity(quantityOf(unit), value, min, max) : value;
  if (typeof number === "number" && number >= min && number <= max) return number;
  const isUnread = typeof number === "object" && number !== null && "wanted" in number;
  const wanted = isUnread ? number.wanted : `a number from ${min} to ${max}`;
  throw new MeshError(
    "MESH_E_BAD_OPTION",
    `${variable ?? name} (or its option) is ${describe(value)}; it must be ${wanted}`,
  );
}
