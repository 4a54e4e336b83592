/**
 * Handles the shutdown of a node's process. On a stop message from the launcher, or on the first stop signal, the
 * process closes the node and exits with 0. On a second signal, it exits at once. An uncaught error is printed with its
 * code, and the process exits with 1.
 *
 * A stop message does not count as the first signal. The launcher follows it with SIGTERM if the process does not
 * react, and that SIGTERM must not force an immediate exit.
 */

import { stopSignals } from "@meshwork/telemetry/process";
import { printToStderr } from "../terminal/clean-output.js";
import { describeFailure } from "../terminal/failure.js";
import { ownLines, plainStack } from "../terminal/plain-text.js";

interface Launcher {
  onMessage(listener: (message: { readonly kind: string; readonly reason?: string }) => void): void;
}

/**
 * Installs the shutdown handlers. Pass `launcher` if a launcher has started this process; the process then ends when
 * the launcher ends.
 */
export function onShutdown(close: (reason: string) => Promise<void>, launcher?: Launcher) {
  let requested = false;
  let signals = 0;
  const request = (reason: string): void => {
    if (requested) return;
    requested = true;
    close(reason).then(() => process.exit(0), fail);
  };
  for (const signal of stopSignals(launcher !== undefined)) {
    process.on(signal, () => {
      signals += 1;
      if (signals > 1) process.exit(1);
      request(signal);
    });
  }
  launcher?.onMessage((message) => {
    if (message.kind === "stop") request(message.reason!);
  });
  process.on("uncaughtException", fail);
  process.on("unhandledRejection", fail);
  return {
    get requested() {
      return requested;
    },
  };
}

/**
 * Prints the error and exits with 1 if the node closes because of a failure. One example is another process that uses
 * the node's identity.
 */
export async function exitOnNodeFailure(node: { readonly closed: Promise<void>; readonly failure: Error | undefined }) {
  await node.closed;
  if (node.failure !== undefined) fail(node.failure);
}

function fail(error: unknown): never {
  printError(error);
  process.exit(1);
}

/** Prints code, message and hint. An error without a code is a bug, so its stack is printed. */
export function printError(error: unknown): void {
  const { code, message, hint } = describeFailure(error);
  const isBug = code === "MESH_E_INTERNAL";
  const stack = isBug && error instanceof Error && error.stack;
  printToStderr(`error ${code}: ${stack ? ownLines(plainStack(stack)) : message}\n`);
  if (!isBug && hint !== "") printToStderr(`hint: ${hint}\n`);
}
