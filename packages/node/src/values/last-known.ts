import { networkInterfaces } from "node:os";

/**
 * Returns the last value if `read` throws, and throws only if there is none yet. Timers read figures of the system, which takes a file descriptor. Their
 * exception would end a program that has none to spare for a moment.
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
