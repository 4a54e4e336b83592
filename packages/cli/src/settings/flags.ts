/**
 * Lists the flags of `mesh node`, as the table of settings defines them. The command converts its flags to environment
 * variables. It can then merge all settings by variable name: the flags, the environment, `mesh.env`, and the flags
 * saved at the node's last start.
 */
import { ROWS, type TableRow } from "@meshwork/node/parts";

/** Maps variable names to values. */
export type Values = Readonly<Partial<Record<string, string>>>;

export interface SettingFlag {
  /** The flag with its argument, such as `--keep <topic>`. */
  readonly flag: string;
  /** The flag alone, such as `--keep`. */
  readonly long: string;
  readonly help: string;
  readonly variable: string;
  /** The value that a flag without an argument gives its variable. */
  readonly value: string | undefined;
  readonly row: TableRow;
}

/** The flags stand in the order of the help. */
export const FLAGS: readonly SettingFlag[] = ROWS.flatMap((row) =>
  [row, row.negation ?? {}].flatMap(({ flag, help = "", helpOrder = Number.MAX_SAFE_INTEGER }: Partial<TableRow>) => {
    if (flag === undefined || row.variable === undefined) return [];
    const [long = flag, argument] = flag.split(" ");
    const off = row.kind === "switch" ? "0" : "off";
    const value = argument === undefined ? (long.startsWith("--no-") ? off : "1") : undefined;
    return { flag, long, help, helpOrder, variable: row.variable, value, row };
  }),
).sort((a, b) => a.helpOrder - b.helpOrder);

/** The flags that `mesh init` shares with `mesh node`. A negation would be useless, because the file is new. */
export const INIT_FLAGS = FLAGS.filter(({ row, flag }) => flag === row.flag && row.init !== false);

/** The flags that can set these variables. */
export const flagsOf = (...variables: readonly string[]): SettingFlag[] =>
  FLAGS.filter(({ variable }) => variables.includes(variable));

/** The flag that gives the variable this value. Undefined if the variable has no flag. */
export function flagOf(variable: string, value: string): string | undefined {
  const flags = flagsOf(variable);
  return (flags.find((flag) => flag.value === value) ?? flags[0])?.long;
}

/** Formats environment variables and their values as the equivalent flags of a command line. */
export function asCommandLine(values: Values): string {
  const parts = Object.entries(values).map(([variable, value = ""]) => {
    const flag = flagOf(variable, value) ?? variable;
    const isSwitch = FLAGS.some((each) => each.long === flag && each.value !== undefined);
    return isSwitch ? flag : `${flag} ${shellWord(value)}`;
  });
  return parts.join(" ");
}

/** Quotes a string if a shell would split or expand it. */
export const shellWord = (text: string): string =>
  /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
