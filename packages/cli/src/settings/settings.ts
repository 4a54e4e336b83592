/**
 * Merges the settings of `mesh node`. The order of precedence is: flags, environment, settings file, flags remembered
 * from the node's last start. Each setting takes its whole value from one source, even if the value is a list. An empty
 * value also overrides the sources of lower precedence, and so restores the default.
 */
import { isAbsolute, resolve } from "node:path";
import { pathList, userPath } from "@meshwork/node";
import { isServiceLink, VARIABLES } from "@meshwork/node/known-variables";
import { rowOf } from "@meshwork/node/parts";
import type { Place } from "../terminal/io.js";
import type { ConfigFile } from "./config-file.js";
import { flagOf, type Values } from "./flags.js";

export interface Setting {
  readonly variable: string;
  /** The value, with all paths made absolute. */
  readonly value: string;
  readonly source: "flag" | "environment" | "file" | "remembered";
  /** Tells the user where the setting came from, such as `--keep` or `mesh.env, line 3`. */
  readonly origin: string;
}

export interface Sources extends Place {
  readonly flags: Values;
  readonly file: ConfigFile | undefined;
  readonly remembered?: Values;
}

/** A variable and the variable that names its file count as one setting, so that either can override the other. */
const settingOf = ({ variable }: Setting): string => rowOf(variable)?.fileOf ?? variable;

export function mergeSettings({ flags, env, cwd, file, remembered = {} }: Sources): Setting[] {
  const inEnvironment = VARIABLES.filter((name) => env[name] !== undefined && !isServiceLink(name, env[name]));
  const layers = [
    Object.entries(flags).map(([name, value = ""]) => setting(name, value, cwd, "flag", flagOf(name, value) ?? name)),
    inEnvironment.map((name) => setting(name, env[name] ?? "", cwd, "environment", "environment")),
    file?.lines.map(({ name, value, line }) =>
      setting(name, value, file.directory, "file", `${file.name}, line ${line}`),
    ),
    Object.entries(remembered).map(([name, value = ""]) => setting(name, value, cwd, "remembered", "last start")),
  ];
  const merged: Setting[] = [];
  for (const layer of layers) {
    const taken = new Set(merged.map(settingOf));
    merged.push(...(layer ?? []).filter((one) => !taken.has(settingOf(one))));
  }
  return merged;
}

/** Returns a copy of `env` in which `settings` replace all of meshwork's variables. */
export function withSettings(env: Place["env"], settings: readonly Setting[]): Place["env"] {
  const others = Object.entries(env).filter(([name]) => !VARIABLES.includes(name));
  // Drop empty values, except for MESH_OBSERVE. If MESH_OBSERVE is empty, the node observes no mesh. If it is unset,
  // the node observes the same meshes as in its previous run.
  const set = settings.filter(({ variable, value }) => value !== "" || variable === "MESH_OBSERVE");
  return Object.fromEntries([...others, ...set.map(({ variable, value }) => [variable, value])]);
}

function setting(variable: string, text: string, base: string, source: Setting["source"], origin: string): Setting {
  return { variable, value: withAbsolutePaths(variable, text.trim(), base), source, origin };
}

/** Matches a public key or `off`. Some environment variables accept these values in place of a path. */
const NO_PATH = /^(?:[0-9a-f]{64}|off)$/i;

/**
 * Returns whether the value is a URL. A scheme needs at least two letters, so that a Windows drive letter does not
 * match.
 */
export const isUrl = (value: string): boolean => /^(?:file:|[a-z][a-z\d+]+:\/)/i.test(value);

/**
 * Returns the kind of value that a variable holds. For MESH_ARCHIVE, that is either a URL or the path of a directory.
 */
function unitOf(variable: string, value: string): string {
  if (variable === "MESH_ARCHIVE") return isUrl(value) ? "URL" : "path";
  return rowOf(variable)?.unit ?? "";
}

export function withAbsolutePaths(variable: string, value: string, base: string): string {
  const unit = unitOf(variable, value);
  if (value === "" || !unit.startsWith("path")) return value;
  if (unit === "path") return resolve(base, userPath(value));
  const paths = unit.includes(",…") ? pathList(value, base) : [userPath(value)];
  return paths.map((path) => (NO_PATH.test(path) ? path : resolve(base, path))).join(",");
}

/** Returns the absolute paths that a variable names. Relative paths are resolved against `base`. */
export function pathsIn(variable: string, text: string, base: string): string[] {
  const [value, unit] = [text.trim(), unitOf(variable, text)];
  if (value === "" || !unit.startsWith("path")) return [];
  const paths = unit.includes(",…") ? pathList(value, base) : [userPath(value)];
  return paths.filter((path) => unit === "path" || !NO_PATH.test(path)).map((path) => resolve(base, path));
}

/**
 * Returns whether the value contains a relative path. A path that begins with `~` counts as relative, because its
 * meaning depends on the user.
 */
export function hasRelativePath(variable: string, value: string): boolean {
  const unit = unitOf(variable, value);
  if (value === "" || !unit.startsWith("path")) return false;
  const paths = unit.includes(",…") ? value.split(",").map((path) => path.trim()) : [value];
  return paths.some((path) => !isAbsolute(path) && !NO_PATH.test(path));
}
