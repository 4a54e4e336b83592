/** Defines the context that every command receives, and shared parsers for option values. */

import { listItems, type Quantity, readQuantity } from "@meshwork/base";
import type { startConsole } from "@meshwork/console";
import { type MeshNode, pathList } from "@meshwork/node";
import { InvalidArgumentError, Option } from "commander";
import type pc from "picocolors";
import type { Io } from "./io.js";

export interface ConsoleAddress {
  readonly url: string;
  readonly token: string;
}

export type StartConsole = typeof startConsole;

/**
 * Describes the running node in whose process a `mesh` command is executed. See ../control for how the command gets
 * there.
 */
export interface Beside {
  readonly node: MeshNode;
  /**
   * True if the installed meshwork package was replaced after the node started. The command may then have a different
   * version than the node.
   */
  readonly isReplaced?: boolean;
  /**
   * Starts the console's API for this node. `load` imports the console's code from the same meshwork version as the
   * command, which may differ from the node's version. Call the returned `release` when the command has ended.
   */
  console(
    load: () => Promise<StartConsole>,
  ): Promise<{ readonly address: ConsoleAddress; readonly release: () => void }>;
}

/** Runs a command line inside a node. Resolves with the exit code and never rejects. */
export type RunCommand = (args: readonly string[], io: Io, beside: Beside) => Promise<number>;

export interface CommandContext {
  readonly io: Io;
  /** The node in which the command runs. Undefined if the command runs in its own process. */
  readonly node: MeshNode | undefined;
  /** The console that the command calls unless its options specify another one. */
  console: ConsoleAddress | undefined;
  readonly colours: ReturnType<typeof pc.createColors>;
  /**
   * The URL of any module in the directory of meshwork's bundled scripts. Other files of the package are located
   * relative to this URL.
   */
  readonly bundleUrl: string;
  /**
   * Tells the user how a value on the command line was read. The line is not printed if the command prints JSON.
   */
  note(line: string): void;
  /** How far the mesh's time is ahead of this machine's clock. A temporary node sets it when it has joined. */
  clockCorrectionMs: number;
  /** Sets the exit code. It applies only if the command ends without throwing. */
  setExitCode(code: number): void;
  /** Runs another command line with this `Io`, and resolves with its exit code. */
  run(args: readonly string[], io: Io): Promise<number>;
}

export function jsonOption(): Option {
  return new Option("--json", "print JSON on standard output");
}

export function printJson(context: CommandContext, value: unknown): void {
  context.io.out(`${JSON.stringify(value)}\n`);
}

export function examples(lines: readonly string[]): string {
  return `\nExamples:\n${lines.map((line) => `  $ ${line}`).join("\n")}\n`;
}

/**
 * Builds a command line from words and options, so that the user can run a command again. Options that are undefined or
 * false are left out.
 */
export function commandLine(
  words: readonly string[],
  options: Readonly<Record<string, string | number | boolean | undefined>>,
): string {
  const given = Object.entries(options).flatMap(([name, value]) =>
    value === undefined || value === false ? [] : [`--${name}`, ...(value === true ? [] : [`${value}`])],
  );
  return [...words, ...given].join(" ");
}

/** Parses an option that may be repeated and may contain a comma-separated list. */
export function collect(value: string, previous: readonly string[] | undefined): string[] {
  const parts = listItems(value);
  if (parts.length === 0) throw new InvalidArgumentError("It must not be empty.");
  return [...(previous ?? []), ...parts];
}

/** Returns a parser for a number, time or size within these bounds. */
export function quantity(kind: Quantity, min?: number, max?: number): (value: string) => number {
  return (value) => {
    const read = readQuantity(kind, value, min, max);
    if (typeof read === "number") return read;
    throw new InvalidArgumentError(`It must be ${read.wanted}.`);
  };
}

/** Like `collect`, for paths that may contain a comma. */
export function collectPaths(cwd: string): (value: string, previous?: readonly string[]) => string[] {
  return (value, previous = []) => [...previous, ...pathList(value, cwd)];
}

/** Like `collect`, but accepts only these words. */
export function collectOf<T extends string>(words: readonly T[]): (value: string, previous?: readonly T[]) => T[] {
  return (value, previous) => {
    const chosen = collect(value, previous);
    const unknown = chosen.find((word) => !words.includes(word as T));
    if (unknown !== undefined) throw new InvalidArgumentError(`${unknown} is not one of ${words.join(", ")}.`);
    return chosen as T[];
  };
}
