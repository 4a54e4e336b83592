/**
 * `npm run pack` writes the files that users install into `out/`, and prints one line for each.
 *
 * The first file is the npm package, `meshwork-<version>.tgz`. It contains the same files as an installation from git,
 * plus the native libraries for other platforms. Its `package.json` leaves out the fields that only a checkout needs.
 *
 * On Linux, the installers follow: an archive and a `.deb` that contain the Node.js which runs this script.
 * `--npm-only` leaves them out, and `--fast` compresses them less.
 */
import { execFileSync } from "node:child_process";
import { cpSync, statSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { parseArgs } from "node:util";
import { writeInstallers } from "./installers/installers.mjs";
import { CannotBundle } from "./installers/runtime.mjs";
import { NATIVE_LIBRARY, PLATFORM, prebuiltLibraries } from "./lib/native-library.mjs";
import { npm, stagePackage } from "./lib/package-stage.mjs";

const PACKAGE = "out/package";
const { values: flags } = parseArgs({ options: { "npm-only": { type: "boolean" }, fast: { type: "boolean" } } });
const print = (file) => process.stdout.write(`${file} (${(statSync(file).size / 1_000).toFixed(0)} kB)\n`);

execFileSync(process.execPath, ["scripts/prepare.mjs"], { stdio: ["ignore", "ignore", "inherit"] });
stagePackage(PACKAGE);
for (const { platform, file } of prebuiltLibraries()) {
  if (platform !== PLATFORM) cpSync(file, join(PACKAGE, dirname(relative(".", NATIVE_LIBRARY)), `${platform}.node`));
}
const [{ filename }] = Object.values(npm("pack", `./${PACKAGE}`, "--pack-destination", "out"));
print(`out/${filename}`);

if (process.platform === "linux" && !flags["npm-only"]) {
  try {
    for (const file of writeInstallers(PACKAGE, "out", flags.fast ? 1 : 6)) print(file);
  } catch (error) {
    if (!(error instanceof CannotBundle)) throw error;
    process.stderr.write(`meshwork: the archive and the .deb were not built, because ${error.message}\n`);
  }
}
