/** All output of commands and node processes passes through this module, which sanitises it with `plain-text.ts`. */
import pc from "picocolors";
import { ownCodes, ownLines, plainStack, plainText, printable } from "./plain-text.js";

type Colours = ReturnType<typeof pc.createColors>;

/** The part of a command's `Io` that prints. */
interface Output {
  out(text: string): void;
  err(text: string): void;
  readonly confirm?: (question: string) => Promise<boolean>;
}

/**
 * Returns an `Io` that sanitises all output. With `isJson`, control characters become JSON escapes, so that the printed
 * JSON still parses to the same values.
 */
export function cleanIo<Io extends Output>(io: Io, isJson: boolean): Io {
  const { confirm } = io;
  return {
    ...io,
    out: (text: string) => io.out(printable(text, isJson)),
    err: (text: string) => io.err(printable(text, isJson)),
    ...(confirm && { confirm: (question: string) => confirm(printable(question)) }),
  };
}

/** Returns colour functions whose escape codes are marked as trusted, so that `cleanIo` does not remove them. */
export function ownColours(isEnabled: boolean): Colours {
  const entries = Object.entries(pc.createColors(isEnabled)).map(([name, paint]) => {
    if (typeof paint !== "function") return [name, paint];
    const [open, close] = ownCodes(paint(" ")).split(" ");
    return [name, (text: unknown) => `${open}${text}${close}`];
  });
  return Object.fromEntries(entries);
}

/**
 * Use this for the output of a command that ran inside a node. It marks the line breaks and colour codes as trusted, so
 * that this process does not strip them when it prints the output. That is safe, because the node has already sanitised
 * the output.
 */
export const relayed = (text: string): string => ownCodes(ownLines(text));

/**
 * Sanitises a string and prints it to standard error. Use this where no command's output object (`Io`) is available.
 */
export function printToStderr(text: string): void {
  process.stderr.write(printable(text));
}

/** Sanitises the warnings that Node.js prints by itself, because their messages can come from other nodes. */
export function cleanWarnings(): void {
  if (!process.listeners("warning").includes(cleanWarning)) process.prependListener("warning", cleanWarning);
}

function cleanWarning(warning: Error & { detail?: unknown }): void {
  const { message, stack, detail } = warning;
  // Unlike an assignment, `Reflect.set` does not throw if the warning is frozen.
  if (typeof stack === "string") Reflect.set(warning, "stack", plainStack(stack));
  if (typeof detail === "string") Reflect.set(warning, "detail", plainStack(detail));
  Reflect.set(warning, "message", plainText(String(message)));
}
