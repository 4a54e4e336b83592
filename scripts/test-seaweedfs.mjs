/**
 * The `seaweedfs` suite of `npm run test:full` tests the archive against a real S3 server, which it installs from
 * conda-forge. If the server cannot be installed, the suite is skipped. The environment variable `ARCHIVE_TRIAL_MIB`
 * sets how many MiB of events trial.test.ts writes.
 */
import { join } from "node:path";
import { CannotInstall } from "./lib/cached-programs.mjs";
import { parseReportFlags, Report } from "./lib/report.mjs";
import { installSeaweedFs, SEAWEEDFS_VERSION } from "./lib/seaweedfs-program.mjs";
import { runVitest } from "./lib/vitest-run.mjs";

const flags = parseReportFlags(process.argv.slice(2));
const report = new Report("seaweedfs", flags);
try {
  await runVitest(report, {
    config: join("tests", "seaweedfs", "vitest.config.ts"),
    args: flags.rest,
    env: { SEAWEEDFS_PROGRAM: installSeaweedFs(report.log) },
    suite: "seaweedfs",
  });
  process.exitCode = report.finish({ seaweedfs: SEAWEEDFS_VERSION });
} catch (error) {
  if (!(error instanceof CannotInstall)) throw error;
  report.skip("seaweedfs", error.message);
  report.finish();
  process.exitCode = flags.strict ? 1 : 0;
}
