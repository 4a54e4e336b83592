import { fileURLToPath } from "node:url";

/**
 * Returns the path of a bundled program. scripts/build.mjs puts all programs into one directory, and `bundleUrl` is the
 * URL of any module there.
 */
export const programPath = (bundleUrl: string, name: string): string =>
  fileURLToPath(new URL(`./${name}.js`, bundleUrl));
