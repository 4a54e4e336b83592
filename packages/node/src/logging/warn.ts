import { MESH_ERRORS, type MeshError } from "@meshwork/base";

/**
 * The maximum number of distinct warnings per kind, because a faulty program could cause a new warning with every call.
 */
const MAX_MISTAKES = 100;
/** For each kind of warning, holds the keys of the warnings that were already emitted. */
const reported = new Map<string, Set<string>>();

/**
 * Emits an error as a process warning. Use this for errors that cannot be thrown to a caller. `thrown` is what user
 * code threw, and its stack is shown below the message. For errors that other nodes can cause, use `peerWarnings`
 * instead.
 */
export function warn(error: MeshError, thrown?: unknown, message = warningTextOf(error)): void {
  process.emitWarning(message, { code: error.code, ...stackOf(thrown) });
}

/**
 * Returns the error's message, followed by the hint that was written for this error. The general hint of the error's code
 * is left out, because it is meant for a call that has failed: "raise timeoutMs" does not help with a warning.
 */
export function warningTextOf({ code, message, hint }: MeshError): string {
  if (!hint || hint === MESH_ERRORS[code]?.hint || message.includes(hint)) return message;
  return `${message}${/^[A-Z]/.test(hint) ? "." : ";"} ${hint}`;
}

/**
 * Returns a function that warns only once for each key. The number of warnings is limited separately for each `kind`,
 * so that one kind cannot crowd out the others. `kind` must be a constant, because the number of kinds is not limited.
 */
export function warnOnceFor(kind: string): (key: string, error: MeshError, thrown?: unknown) => void {
  return (key, error, thrown) => {
    const keys = reported.get(kind) ?? new Set();
    if (keys.has(key) || keys.size >= MAX_MISTAKES) return;
    reported.set(kind, keys.add(key));
    warn(error, thrown);
  };
}

/** Reports a mistake in the program or its environment once for each `key`, however often it happens. */
export const warnOnce = warnOnceFor("mistake");

/** Lets each warning appear once more. Tests call this if they start the same node many times in one process. */
export const forgetWarnings = (): void => reported.clear();

function stackOf(thrown: unknown): { detail?: string } {
  try {
    const { stack } = thrown as { stack?: unknown };
    return typeof stack === "string" ? { detail: stack } : {};
  } catch {
    return {};
  }
}
