/** Compares byte arrays in one step. Without this, `toEqual` needs several calls for each byte, and seconds for a megabyte. */
import { expect } from "vitest";

function equalBytes(one: unknown, other: unknown): boolean | undefined {
  const areAlike = one instanceof Uint8Array && other instanceof Uint8Array && one.constructor === other.constructor;
  return areAlike ? Buffer.compare(one, other) === 0 : undefined;
}

// Add the tester only once. Test files share a process, and this file runs again for each of them.
const IS_ADDED = Symbol.for("meshwork.equalBytes");
if (!(IS_ADDED in globalThis)) expect.addEqualityTesters([equalBytes]);
Object.assign(globalThis, { [IS_ADDED]: true });
