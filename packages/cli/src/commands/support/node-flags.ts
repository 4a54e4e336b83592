/** Adds flags from the table of settings to a command, and converts the given flags to environment variables. */
import { quantityOf, type TableRow } from "@meshwork/node/parts";
import { type Command, Option } from "commander";
import { FLAGS, flagsOf, type SettingFlag, type Values } from "../../settings/flags.js";
import { collect, collectPaths, quantity } from "../../terminal/command.js";

/** `cwd` is needed for flags that take a list of paths, because a comma may also be part of a file's name. */
export function withFlags(command: Command, flags: readonly SettingFlag[], cwd = "."): Command {
  for (const { flag, help, row } of flags) {
    const option = new Option(flag, help);
    const parse = parserOf(row, cwd);
    if (parse !== undefined) option.argParser(parse as (text: string) => unknown);
    command.addOption(row.choices === undefined ? option : option.choices(row.choices));
  }
  return command;
}

function parserOf(row: TableRow, cwd: string): ((text: string, previous?: readonly string[]) => unknown) | undefined {
  if (row.isRepeatable) return row.kind === "paths" ? collectPaths(cwd) : collect;
  if (row.kind !== "number") return undefined;
  return row.unit === "ms" ? time : quantity(quantityOf(row.unit), row.min, row.max);
}

/**
 * Validates a duration, and returns it as it was typed, such as `60s`. The value then stays readable when it is saved
 * in `mesh.env` or for the node's next start.
 */
function time(text: string): string {
  quantity("time", 0)(text);
  return text;
}

/**
 * Converts the flags on the command line to their equivalent environment variables. For example, `--mesh shop` becomes
 * `{ MESH_ID: "shop" }`.
 */
export function givenFlags(command: Command): Values {
  const entries = command.options.flatMap((option) => {
    const name = option.attributeName();
    const value: unknown = command.getOptionValue(name);
    const flag = FLAGS.find(({ long }) => long === option.long);
    // Commander stores a flag and its negation, such as `--authority` and `--no-authority`, in one value. That value is
    // false if the user gave the negation.
    const isGiven = command.getOptionValueSource(name) === "cli" && option.negate === (value === false);
    return flag !== undefined && isGiven ? [[flag.variable, flag.value ?? String(value)]] : [];
  });
  return Object.fromEntries(entries);
}

/** `--log-level` and `--log-format`, for the commands that run nodes. */
export const withLog = (command: Command): Command => withFlags(command, flagsOf("MESH_LOG_LEVEL", "MESH_LOG_FORMAT"));
