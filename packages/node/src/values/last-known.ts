import { networkInterfaces } from "node:os";

/**
 * Wraps `read` so that a failed call returns the last successful value. The wrapper throws only if no call has
 * succeeded yet. Timers use the wrapper to read system statistics. Each such read needs a file descriptor, and a brief
 * shortage of descriptors must not crash the process.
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
