/**
 * Lets a service use key files that only root may read. systemd copies each such file into the service's directory of
 * credentials (init/service-files.ts asks for that), and the node reads the copy if it cannot read the original.
 */

import { readablePath } from "@meshwork/base/system";
import { rowOf } from "@meshwork/node/parts";
import type { Place } from "../terminal/io.js";
import type { Setting } from "./settings.js";

/** Returns whether the variable names one file that the node only reads. */
export const canBeCopied = (variable: string): boolean =>
  rowOf(variable)?.isFile === true && rowOf(variable)?.unit === "path";

/** Replaces each path that this process cannot read by the path of systemd's copy, if that copy exists. */
export function withCopies(settings: readonly Setting[], env: Place["env"]): readonly Setting[] {
  return settings.map((setting) =>
    canBeCopied(setting.variable) ? { ...setting, value: readablePath(setting.value, env) } : setting,
  );
}
