/** Returns the number as a node id of 64 hex digits. The ids sort like their numbers. */
export function idOf(number: number): string {
  return number.toString(16).padStart(64, "0");
}
