/** Returns the result of `read`, or undefined if it throws, for example because a file is missing or damaged. */
export function attempt<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
