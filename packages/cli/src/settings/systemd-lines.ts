/** Finds the lines of a file that systemd's `EnvironmentFile=` reads differently from `mesh node` (systemd.exec(5)). */
import { isUtf8 } from "node:buffer";
import { readFileSync, realpathSync } from "node:fs";
import { basename, dirname } from "node:path";
import { attempt } from "@meshwork/base";
import type { ReportedError } from "../terminal/failure.js";
import { CONFIG_FILE, type ConfigFile } from "./config-file.js";
import { type EnvLine, lineError } from "./env-lines.js";
import { hasRelativePath } from "./settings.js";

const IN_QUOTES = /^(?:"(?:[^"\\]|\\.)*"|'[^']*')/;

/**
 * Guesses which program reads a configuration file. A file in /etc/meshwork is read by systemd. Elsewhere, a file named
 * `mesh.env` is read by `mesh node`. Any other file may be meant for either program.
 */
export function readerOf({ path }: ConfigFile): "systemd" | "mesh node" | "unknown" {
  const paths = [path, attempt(() => realpathSync(path)) ?? path];
  if (paths.some((one) => dirname(one).endsWith("/etc/meshwork"))) return "systemd";
  return basename(path) === CONFIG_FILE ? "mesh node" : "unknown";
}

/**
 * Returns an error for each line that systemd would misread. The error messages never quote a variable's value, because
 * the value can be a ticket, which is secret.
 */
export function systemdMistakes({ path, name, lines }: ConfigFile): ReportedError[] {
  const bytes = readFileSync(path);
  const text = bytes.toString("utf8");
  if (!isUtf8(bytes) || text.startsWith("\uFEFF") || text.includes("\0"))
    return [
      lineError(name, 1, "systemd cannot read this encoding", "save the file as UTF-8 without a byte order mark"),
    ];
  const written = text.split(/\r\n|\r|\n/);
  return lines.flatMap((line) => {
    const mistake = mistakeIn(written[line.line - 1] ?? "", line);
    return mistake === undefined ? [] : lineError(name, line.line, ...mistake);
  });
}

function mistakeIn(written: string, { name, value }: EnvLine): readonly [why: string, hint: string] | undefined {
  const at = written.indexOf("=");
  if (written.slice(0, at).trim() !== name)
    return ["systemd does not set this variable", `begin the line with ${name}=`];
  const rest = written.slice(at + 1);
  const isQuoted = IN_QUOTES.test(rest.trim());
  if (isQuoted ? rest.trim().replace(IN_QUOTES, "") !== "" : /\s#/.test(rest))
    return [`systemd takes the comment as a part of ${name}`, "put the comment on a line of its own"];
  if (!isQuoted && rest.includes("\\"))
    return [`systemd removes the backslash from ${name}`, "put the value in single quotes"];
  if (hasRelativePath(name, value))
    return [`a service would look for the path in ${name} in another directory`, "write an absolute path"];
  return undefined;
}
