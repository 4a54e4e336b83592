/**
 * Prints the log of a node's process to standard error, as text or JSON lines. If neither a level nor a format is set,
 * logging is off, and only process warnings are printed.
 */

import { subscribe } from "node:diagnostics_channel";
import { MeshError } from "@meshwork/base";
import { LOG_CHANNEL, LOG_LEVELS, type LogEntry } from "@meshwork/node";
import { LOG_FORMATS, readVariable } from "@meshwork/node/parts";
import { cleanWarnings, printToStderr } from "../terminal/clean-output.js";
import { plainJson, plainText } from "../terminal/plain-text.js";

export interface LogFlags {
  readonly logLevel?: string;
  readonly logFormat?: string;
}

type Environment = Readonly<Record<string, string | undefined>>;
type Line = Omit<LogEntry, "node"> & { readonly node?: string; readonly code?: string };

/** Returns the log's level and format, or undefined if no log is wanted. Throws MESH_E_BAD_OPTION. */
function logSettings(flags: LogFlags, env: Environment) {
  const level = flags.logLevel ?? readVariable(env, "MESH_LOG_LEVEL");
  const format = flags.logFormat ?? readVariable(env, "MESH_LOG_FORMAT");
  if (level === undefined && format === undefined) return undefined;
  return {
    level: oneOf("MESH_LOG_LEVEL", level ?? "info", LOG_LEVELS),
    format: oneOf("MESH_LOG_FORMAT", format ?? "text", LOG_FORMATS),
  };
}

/**
 * Returns the environment variables that give a child process the same log level and format as this process. Throws
 * MESH_E_BAD_OPTION.
 */
export function logEnvironment(flags: LogFlags, env: Environment): Record<string, string> {
  const settings = logSettings(flags, env);
  return settings === undefined ? {} : { MESH_LOG_LEVEL: settings.level, MESH_LOG_FORMAT: settings.format };
}

/** Starts the log, and must be called only once per process. Throws MESH_E_BAD_OPTION. */
export function startLog(flags: LogFlags, env: Environment, write: (line: string) => void = printToStderr): void {
  const settings = logSettings(flags, env);
  if (settings === undefined) return void cleanWarnings();
  const most = LOG_LEVELS.indexOf(settings.level);
  const print = (line: Line) => {
    if (LOG_LEVELS.indexOf(line.level) > most) return;
    const time = new Date().toISOString();
    write(
      `${settings.format === "json" ? plainJson(JSON.stringify({ time, ...line })) : plainText(textLine(time, line))}\n`,
    );
  };
  subscribe(LOG_CHANNEL, (entry) => print(entry as LogEntry));
  process.removeAllListeners("warning");
  process.on("warning", (warning: Error & { code?: string }) => {
    print({ level: "warn", message: warning.message, ...(warning.code === undefined ? {} : { code: warning.code }) });
  });
}

function oneOf<T extends string>(name: string, value: string, words: readonly T[]): T {
  const word = words.find((candidate) => candidate === value);
  if (word !== undefined) return word;
  throw new MeshError(
    "MESH_E_BAD_OPTION",
    `${name} (or its option) is ${JSON.stringify(value)}; it must be ${words.join(", ")}`,
  );
}

function textLine(time: string, { level, node, code, message }: Line): string {
  const source = [node, code].filter((part) => part !== undefined).join(" ");
  return `${time} ${level.padEnd(5)} ${source === "" ? "" : `${source}: `}${message.replaceAll("\n", " ")}`;
}
