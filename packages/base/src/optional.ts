/** Helpers for values that may be missing. */

/**
 * Removes the properties whose value is undefined. Use it where a type allows an option to be absent, but not to be
 * undefined.
 */
export const defined = <T extends object>(options: T) =>
  Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as {
    [K in keyof T]?: Exclude<T[K], undefined>;
  };

/** Returns the result of `read`, or undefined if it throws, for example because a file is missing or damaged. */
export function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
