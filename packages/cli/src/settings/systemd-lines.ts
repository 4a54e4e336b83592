/** Finds the lines of a file that systemd's `EnvironmentFile=` reads differently from `mesh node` (systemd.exec(5)). */
import { isUtf8 } from "node:buffer";
import { realpathSync } from "node:fs";
import { basename, dirname } from "node:path";
import { attempt } from "@meshwork/base";
import type { ReportedError } from "../terminal/failure.js";
import { CONFIG_FILE, type ConfigFile } from "./config-file.js";
import { type EnvLine, lineError } from "./env-lines.js";
import { hasRelativePath } from "./settings.js";

const IN_QUOTES = /^(?:"(?:[^"\\]|\\.)*"|'[^']*')/;
/** systemd treats only these characters as space. A no-break space, for example, becomes a part of a name or value. */
const OUTER_SPACE = /^[ \t]+|[ \t]+$/g;
const LINE_END = /\r\n|\r|\n/;
/** A backslash escapes the next character, even if that character ends the line. */
const REST_OF_LINE = String.raw`(?:\\[^]?|[^\\\r\n])*`;
/** A value can begin with quoted parts, which may span several lines. */
const ASSIGNMENT = String.raw`[^ \t\r\n][^=\r\n]*(?:=(?:[ \t]*(?:'[^']*'?|"(?:\\[^]|[^"])*"?))*${REST_OF_LINE})?`;
/** Each pattern matches one comment or assignment. Since systemd 254, a backslash no longer continues a comment. */
const ENTRY_PATTERNS = [`[#;]${REST_OF_LINE}`, "[#;][^\\r\\n]*"].map(
  (comment) => new RegExp(`${comment}|${ASSIGNMENT}`, "g"),
);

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
export function systemdMistakes({ name, lines }: ConfigFile, bytes: Buffer): ReportedError[] {
  const text = bytes.toString("utf8");
  if (!isUtf8(bytes) || text.startsWith("\uFEFF") || text.includes("\0"))
    return [
      lineError(name, 1, "systemd cannot read this encoding", "save the file as UTF-8 without a byte order mark"),
    ];
  const written = text.split(LINE_END);
  const joined = joinedLines(text);
  return lines.flatMap((line) => {
    const first = joined.get(line.line);
    if (first !== undefined)
      return lineError(
        name,
        line.line,
        `systemd does not set ${line.name}, because it reads this line as a part of line ${first}`,
        `remove the backslash or the open quote at the end of line ${first}`,
      );
    const mistake = mistakeIn(written[line.line - 1] ?? "", line);
    return mistake === undefined ? [] : lineError(name, line.line, ...mistake);
  });
}

/** Maps the number of each line that systemd reads as a continuation to the line in which its entry begins. */
function joinedLines(text: string): Map<number, number> {
  const joined = new Map<number, number>();
  for (const { 0: entry, index } of ENTRY_PATTERNS.flatMap((pattern) => [...text.matchAll(pattern)])) {
    const continuations = entry.split(LINE_END).slice(1);
    if (continuations.every((rest) => rest === "")) continue;
    const first = text.slice(0, index).split(LINE_END).length;
    for (const [at, rest] of continuations.entries()) if (rest !== "") joined.set(first + at + 1, first);
  }
  return joined;
}

function mistakeIn(written: string, { name, value }: EnvLine): readonly [why: string, hint: string] | undefined {
  const at = written.indexOf("=");
  const [left = "", rest = ""] = [written.slice(0, at), written.slice(at + 1)].map((part) =>
    part.replace(OUTER_SPACE, ""),
  );
  if (left.trim() !== name) return ["systemd does not set this variable", `begin the line with ${name}=`];
  const retype = "type the line again, or set the value with `mesh config set`";
  if (left !== name) return [`systemd does not set ${name}, because an invisible character is beside the name`, retype];
  const isQuoted = IN_QUOTES.test(rest.trim());
  if (isQuoted && !IN_QUOTES.test(rest))
    return [`systemd keeps the quotes in ${name}, because an invisible character is before them`, retype];
  if (isQuoted ? rest.trim().replace(IN_QUOTES, "") !== "" : /\s#/.test(written.slice(at)))
    return [`systemd takes the comment as a part of ${name}`, "put the comment on a line of its own"];
  if (!isQuoted && rest.includes("\\"))
    return [`systemd removes the backslash from ${name}`, "put the value in single quotes"];
  if (hasRelativePath(name, value))
    return [`a service would look for the path in ${name} in another directory`, "write an absolute path"];
  return undefined;
}
