/**
 * Checks the options of `startNode` before their values are read, and reports options that do not exist. A misspelt
 * name would otherwise be silently ignored.
 */
import { fileURLToPath } from "node:url";
import { listItems, MeshError } from "@meshwork/base";
import { pathList, userPath } from "@meshwork/base/system";
import { describe } from "@meshwork/events/values";
import { toName } from "@meshwork/protocol";
import type { NodeOptions } from "../api/types.js";
import { warnOfUnknown } from "../values/unknown-names.js";
import { ROWS } from "./option-table.js";
import type { Kind } from "./rows/row.js";

const OPTIONS = ROWS.filter(({ isOption }) => isOption);
const NAMES = OPTIONS.map(({ name }) => name);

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
  warnOfUnknown("startNode", Object.keys(options), NAMES);
  const checked = OPTIONS.map(({ name, kind = "text", owner }) => {
    const given: unknown = options[name as keyof NodeOptions] ?? undefined;
    const value = given === undefined ? undefined : (READERS[kind]?.(name, given) ?? given);
    // The node ignores the empty items of a list. A part reports them as mistakes.
    return [name, Array.isArray(value) && kind in READERS && owner === "node" ? value.filter(Boolean) : value];
  });
  return Object.fromEntries(checked);
}

/** An option of any other kind is checked when it is read from `Settings`. */
const READERS: Readonly<Partial<Record<Kind, (name: string, value: unknown) => unknown>>> = {
  text: textOption,
  address: textOption,
  name: (name, value) => toName(textOption(name, value)),
  path: (name, value) => userPath(textOption(name, value)),
  list: (name, value) => listOption(name, value),
  names: (name, value) => listOption(name, value).map(toName),
  paths: (name, value) => listOption(name, value, pathList).map(userPath),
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
  if (Array.isArray(items) && items.every((item) => typeof item === "string")) return items;
  throw new MeshError("MESH_E_BAD_OPTION", `${name} is ${describe(value)}; it must be a list of strings`);
}
