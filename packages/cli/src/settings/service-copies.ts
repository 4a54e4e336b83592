/**
 * Lets a service use key files that only root may read. systemd copies each such file into the service's directory of
 * credentials (init/service-files.ts asks for that), and the node reads the copy if it cannot read the original.
 */
import { createHash } from "node:crypto";
import { accessSync, constants } from "node:fs";
import { basename, join } from "node:path";
import { attempt } from "@meshwork/base";
import { rowOf } from "@meshwork/node/parts";
import type { Place } from "../terminal/io.js";
import type { Setting } from "./settings.js";

/** Returns whether the variable names one file that the node only reads. */
export const canBeCopied = (variable: string): boolean =>
  rowOf(variable)?.isFile === true && rowOf(variable)?.unit === "path";

/** The name depends on the whole path, so a setting that was changed by hand never gets the copy of the former file. */
export function copyNameOf(path: string): string {
  const name = basename(path).replace(/[^\w.-]/g, "_");
  return `${createHash("sha256").update(path).digest("hex").slice(0, 8)}-${name.slice(0, 64)}`;
}

/** Replaces each path that this process cannot read by the path of systemd's copy, if that copy exists. */
export function withCopies(settings: readonly Setting[], env: Place["env"]): readonly Setting[] {
  return settings.map((setting) =>
    canBeCopied(setting.variable) ? { ...setting, value: readablePath(setting.value, env) } : setting,
  );
}

/** Returns the path of systemd's copy if only that copy is readable, and otherwise `path`. */
export function readablePath(path: string, { CREDENTIALS_DIRECTORY }: Place["env"]): string {
  if (!CREDENTIALS_DIRECTORY || isReadable(path)) return path;
  const copy = join(CREDENTIALS_DIRECTORY, copyNameOf(path));
  return isReadable(copy) ? copy : path;
}

const isReadable = (path: string): boolean => attempt(() => accessSync(path, constants.R_OK) ?? true) ?? false;
