/**
 * The `homes` suite of `npm run test:full`. A real Home Assistant, a real Node-RED and 300 simulated devices use two
 * connected hubs. If Home Assistant and Node-RED cannot be installed, the suite is skipped.
 *
 * `MESH_PYTHON` names the Python interpreter with which Home Assistant is installed. With
 * `MESH_HOMES_MOSQUITTO=/usr/sbin/mosquitto`, one Mosquitto replaces both hubs. If a test also fails with Mosquitto,
 * the bug is in the test and not in the hubs.
 */
import { join } from "node:path";
import { homePrograms } from "./lib/home-programs.mjs";
import { parseReportFlags, Report } from "./lib/report.mjs";
import { runVitest } from "./lib/vitest-run.mjs";

const flags = parseReportFlags(process.argv.slice(2));
const report = new Report("homes", flags);
const programs = homePrograms((line) => report.log(`  ${line}`));

if (programs.reason !== undefined) {
  report.skip("homes", programs.reason);
  report.finish();
  process.exitCode = flags.strict ? 1 : 0;
} else {
  await runVitest(report, {
    config: join("tests", "homes", "vitest.config.ts"),
    args: flags.rest,
    env: { HOMES_PYTHON: programs.python, HOMES_NODE_RED: programs.nodeRed },
    suite: "homes",
  });
  process.exitCode = report.finish(programs.versions);
}
