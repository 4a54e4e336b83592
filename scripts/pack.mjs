/**
 * `npm run pack`: writes `out/meshwork-<version>.tgz`, the package that users install. It contains the same files as an
 * installation from git, plus the native libraries for other platforms. Its `package.json` leaves out the fields that
 * only a checkout needs.
 */
import { execFileSync } from "node:child_process";
import { cpSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { NATIVE_LIBRARY, PLATFORM, prebuiltLibraries } from "./lib/native-library.mjs";
import { npm, stagePackage } from "./lib/package-stage.mjs";

const PACKAGE = "out/package";

execFileSync(process.execPath, ["scripts/prepare.mjs"], { stdio: ["ignore", "ignore", "inherit"] });
stagePackage(PACKAGE);
for (const { platform, file } of prebuiltLibraries()) {
  if (platform !== PLATFORM) cpSync(file, join(PACKAGE, dirname(relative(".", NATIVE_LIBRARY)), `${platform}.node`));
}
const [{ filename, size }] = Object.values(npm("pack", `./${PACKAGE}`, "--pack-destination", "out"));
process.stdout.write(`out/${filename} (${(size / 1_000).toFixed(0)} kB)\n`);
