import { networkInterfaces } from "node:os";

/**
 * Wraps `read` so that it returns the last value if it fails, and throws only if there is none yet. Reading system
 * figures needs a file descriptor, and a brief shortage must not crash the process from a timer.
 */
export function orLastKnown<T>(read: () => T): () => T {
  let last: { readonly value: T } | undefined;
  return () => {
    try {
      last = { value: read() };
    } catch (error) {
      if (last === undefined) throw error;
    }
    return last.value;
  };
}

export const knownInterfaces = orLastKnown(() => networkInterfaces());
