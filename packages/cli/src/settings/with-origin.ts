/**
 * Extends an error about a setting so that it says where the value came from, such as the settings file. The original
 * error names only the flag or the variable.
 */
import { describeFailure, ReportedError } from "../terminal/failure.js";
import { flagsOf, type Values } from "./flags.js";
import type { Setting } from "./settings.js";

/**
 * Maps an error code to the environment variable whose value causes that error. It covers the errors whose messages do
 * not mention the variable.
 */
const VARIABLE_OF_CODE: Values = {
  MESH_E_BAD_MESH: "MESH_ID",
  MESH_E_BAD_TYPE: "MESH_NODE_TYPE",
  MESH_E_BAD_SEED: "MESH_SEED_NODES",
  MESH_E_TICKET: "MESH_TICKET",
};

/**
 * Prefixes an error's message with the origin of the setting that caused the error. It does so if the setting comes
 * from the settings file, or was saved at the node's last start. Any other error is returned unchanged.
 */
export function withOrigin(error: unknown, settings: readonly Setting[]): unknown {
  const { code, message, hint } = describeFailure(error);
  if (code === "MESH_E_INTERNAL") return error;
  const words = message.split(/[^\w-]+/);
  const named = words.flatMap((word) =>
    settings.filter(({ variable }) => variable === word || flagsOf(variable).some(({ long }) => long === word)),
  );
  const setting =
    named[0] ??
    settings.find(({ variable }) => variable === VARIABLE_OF_CODE[code]) ??
    settings.find(({ value }) => value.includes("/") && message.includes(value));
  if (setting === undefined || setting.source === "flag" || setting.source === "environment") return error;
  const where = setting.source === "file" ? setting.origin : `${flagsOf(setting.variable)[0]?.long} of the last start`;
  return message.startsWith(`${where}: `) ? error : new ReportedError(code, `${where}: ${message}`, hint);
}
