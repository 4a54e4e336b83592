/**
 * Describes and prints a command's failure. Each failure has a stable error code, a message, a hint and an exit code.
 */
import { MeshError } from "@meshwork/base";
import { ownLines, plainStack, plainText, unmarked } from "./plain-text.js";

/** The exit codes of all commands. `mesh --help` lists them, so scripts may rely on them. */
export const EXIT = { ok: 0, failed: 1, usage: 2, unreachable: 3, timeout: 4, lost: 5 } as const;

/** An error that the console's API or another process reported, with its original code and hint. */
export class ReportedError extends Error {
  readonly code: string;
  readonly hint: string;
  constructor(code: string, message: string, hint: string) {
    super(message);
    this.name = "ReportedError";
    this.code = code;
    this.hint = hint;
  }
}

const EXIT_BY_CODE: Readonly<Record<string, number>> = {
  MESH_E_USAGE: EXIT.usage,
  MESH_E_NO_CONSOLE: EXIT.unreachable,
  MESH_E_UNREACHABLE: EXIT.unreachable,
  MESH_E_TIMEOUT: EXIT.timeout,
  MESH_E_NOT_CONVERGED: EXIT.timeout,
  MESH_E_EVENTS_LOST: EXIT.lost,
};

/**
 * Returns an error's code, message, hint and exit code. An error without a MESH_E_ code is a bug, and its hint asks the
 * user to report it.
 */
export function describeFailure(error: unknown) {
  const fields = typeof error === "object" && error !== null ? (error as { code?: unknown; hint?: unknown }) : {};
  const message = error instanceof Error ? error.message : String(error);
  if (typeof fields.code === "string" && /^MESH_E_[A-Z_]+$/.test(fields.code)) {
    const hint = typeof fields.hint === "string" ? fields.hint : "";
    return { code: fields.code, message, hint, exitCode: EXIT_BY_CODE[fields.code] ?? EXIT.failed };
  }
  return {
    code: "MESH_E_INTERNAL",
    message,
    hint: "this is a bug in meshwork; please report it with the stack that MESH_DEBUG=1 prints",
    exitCode: EXIT.failed,
  };
}

/** The part of a command's `Io` that is needed to print a failure. */
interface ErrorOutput {
  readonly env: { readonly MESH_DEBUG?: string | undefined };
  err(text: string): void;
}

/** Prints the error and its hint to standard error, as one line of JSON if `json` is set. Returns the exit code. */
export function printFailure(io: ErrorOutput, error: unknown, json: boolean): number {
  const { code, message, hint, exitCode } = describeFailure(error);
  if (json) io.err(`${JSON.stringify({ code, message: unmarked(message), hint: unmarked(hint) })}\n`);
  else {
    io.err(`error ${code}: ${plainText(message)}\n`);
    if (hint !== "") io.err(`hint: ${plainText(hint)}\n`);
  }
  if (code === "MESH_E_INTERNAL" && io.env.MESH_DEBUG && error instanceof Error)
    io.err(ownLines(`${plainStack(String(error.stack))}\n`));
  return exitCode;
}

export function usage(detail: string): MeshError {
  return new MeshError("MESH_E_USAGE", detail);
}

/**
 * Runs `work`, and reports any failure as a usage error. The error's message begins with `source`, which names the
 * option, file or variable that supplied the input.
 */
export function orUsageError<T>(source: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw usage(`${source}: ${(error as Error).message}`);
  }
}

/**
 * Returns the error for a valid command that needs a decision from the user first. `hint` says what the user can do.
 */
export function undecided(message: string, hint: string): ReportedError {
  return new ReportedError("MESH_E_USAGE", message, hint);
}

/**
 * Returns whether the raw arguments contain `--json`. It is called before parsing, so that parsing errors are printed
 * as JSON too.
 */
export function asksForJson(args: readonly string[]): boolean {
  const end = args.indexOf("--");
  return args.slice(0, end < 0 ? undefined : end).includes("--json");
}
