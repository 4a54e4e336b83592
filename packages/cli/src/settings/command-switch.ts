/** Reads a boolean environment variable of the `mesh` command. */
import { MeshError, readSwitch } from "@meshwork/protocol";
import type { Place } from "../terminal/io.js";
import { type CommandVariable, readCommandVariable } from "../terminal/variables.js";

/**
 * Reads a boolean environment variable. Returns undefined if it is not set. Throws MESH_E_BAD_OPTION if its value is
 * invalid.
 */
export function commandSwitch(env: Place["env"], variable: CommandVariable): boolean | undefined {
  const text = readCommandVariable(env, variable);
  if (text === undefined) return undefined;
  const isOn = readSwitch(text);
  if (isOn !== undefined) return isOn;
  throw new MeshError("MESH_E_BAD_OPTION", `${variable} is ${JSON.stringify(text)}; it must be 0 or 1`);
}
