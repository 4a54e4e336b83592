/**
 * Removes secrets from the arguments that this process shows. Every user of a machine can read those of all processes, as long as these run.
 *
 * The rest stays as it was, so that tools still find the process by its command or its name.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { attempt } from "./optional.js";

const SECRET_OPTIONS = ["--ticket", "--backbone", "--token"];
const DATABASE_WITH_PASSWORD = /^\s*postgres(ql)?:\/\/.*(:.*@|password=)/is;
const HIDDEN = "…";

export function hideSecrets(): void {
  // There, the title is that of the window.
  if (process.platform === "win32") return;
  const shown = ownArguments();
  const hidden = withoutSecrets(shown);
  if (hidden.join(" ") === shown.join(" ")) return;
  // Undefined on systems other than Linux.
  const name = attempt(() => readFileSync("/proc/self/comm", "utf8").trimEnd());
  process.title = hidden.join(" ");
  // The title has replaced the name, too.
  if (name !== undefined) writeFileSync("/proc/self/comm", name);
}

/** A `-` stands for standard input. */
export function withoutSecrets(args: readonly string[]): string[] {
  return args.map((arg, at) => {
    if (DATABASE_WITH_PASSWORD.test(arg)) return HIDDEN;
    const [option = ""] = arg.split("=", 1);
    if (SECRET_OPTIONS.includes(option) && arg !== option) return `${option}=${HIDDEN}`;
    return at > 0 && SECRET_OPTIONS.includes(args[at - 1] as string) && arg !== "-" ? HIDDEN : arg;
  });
}

const ownArguments = (): string[] =>
  attempt(() => readFileSync("/proc/self/cmdline", "utf8").split("\0").slice(0, -1)) ?? [
    process.argv0,
    ...process.execArgv,
    ...process.argv.slice(1),
  ];
