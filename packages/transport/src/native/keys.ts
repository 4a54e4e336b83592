import type { NativeKeys } from "./interface.js";
import { bindingSetting, findNativeModule } from "./load.js";

/**
 * Returns the native library's key classes, which sign and verify more than twice as fast as `node:crypto`. Returns
 * undefined if the library is not in use.
 */
export function findNativeKeys(): NativeKeys | undefined {
  if (bindingSetting()?.name === "npm") return undefined;
  const found = findNativeModule();
  if (!("module" in found)) return undefined;
  const { SigningKey, VerifyingKey } = found.module;
  return SigningKey && VerifyingKey && { SigningKey, VerifyingKey };
}
