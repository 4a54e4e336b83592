/**
 * The `seaweedfs` suite of `npm run test:full` tests the archive against a real S3 server, which it installs from
 * conda-forge. If the server cannot be installed, the suite is skipped. `ARCHIVE_TRIAL_MIB` sets the size of the trial.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { CACHE_DIR } from "./lib/cache-dir.mjs";
import { CannotInstall, install, run, succeeds } from "./lib/cached-programs.mjs";
import { parseReportFlags, Report } from "./lib/report.mjs";
import { runVitest } from "./lib/vitest-run.mjs";

const VERSION = "4.18";
const DIRECTORY = join(CACHE_DIR, `seaweedfs-${VERSION}`);
const weedIn = (directory) => join(directory, "bin", "weed");

const flags = parseReportFlags(process.argv.slice(2));
const report = new Report("seaweedfs", flags);
try {
  if (!existsSync(weedIn(DIRECTORY))) install(DIRECTORY, weedIn, fromCondaForge);
  await runVitest(report, {
    config: join("tests", "seaweedfs", "vitest.config.ts"),
    args: flags.rest,
    env: { SEAWEEDFS_PROGRAM: weedIn(DIRECTORY) },
    suite: "seaweedfs",
  });
  process.exitCode = report.finish({ seaweedfs: VERSION });
} catch (error) {
  if (!(error instanceof CannotInstall)) throw error;
  report.skip("seaweedfs", error.message);
  report.finish();
  process.exitCode = flags.strict ? 1 : 0;
}

function fromCondaForge(directory) {
  const tool = ["micromamba", "mamba", "conda"].find((name) => succeeds(name, ["--version"]));
  if (tool === undefined) throw new CannotInstall("installing SeaweedFS needs micromamba, mamba or conda");
  report.log(`  installing SeaweedFS ${VERSION} into ${DIRECTORY}`);
  run("install SeaweedFS", tool, [
    "create",
    "-y",
    "-p",
    directory,
    "--override-channels",
    "-c",
    "conda-forge",
    `seaweedfs=${VERSION}`,
  ]);
}
