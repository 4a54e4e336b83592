/** Finds the native library's functions for signatures and checksums, which need no endpoint. */
import type { NativeKeys, NativeModule } from "./interface.js";
import { bindingSetting, findNativeModule } from "./load.js";

/**
 * Returns the native library's key classes, which sign and verify more than twice as fast as `node:crypto`. Returns
 * undefined if the library is not in use.
 */
export function findNativeKeys(): NativeKeys | undefined {
  const { SigningKey, VerifyingKey } = moduleInUse() ?? {};
  return SigningKey && VerifyingKey && { SigningKey, VerifyingKey };
}

export const findNativeCrc32c = (): NativeModule["crc32c"] => moduleInUse()?.crc32c;

function moduleInUse(): NativeModule | undefined {
  if (bindingSetting()?.name === "npm") return undefined;
  const found = findNativeModule();
  return "module" in found ? found.module : undefined;
}
