/**
 * The `http-clients` suite of `npm run test:full`. Programs in Python, Go, Java and Chromium use a node while it
 * restarts. They connect both directly and through nginx. Then Schemathesis compares a node's answers with its
 * `/openapi.json`. A test is skipped if a program that it needs is missing.
 *
 * `MESH_PYTHON` names the Python interpreter that installs the suite's packages, and `MESH_CHROMIUM` names the browser.
 * Arguments: `--json`, `--strict`, `--out FILE`, and `-t PATTERN` or file names for vitest.
 */
import { join } from "node:path";
import { findChromium } from "./lib/chromium.mjs";
import { httpClientPackages } from "./lib/http-client-packages.mjs";
import { parseReportFlags, Report } from "./lib/report.mjs";
import { runVitest } from "./lib/vitest-run.mjs";

const flags = parseReportFlags(process.argv.slice(2));
const report = new Report("http-clients", flags);
const { python, reason, versions } = httpClientPackages((line) => report.log(`  ${line}`));

await runVitest(report, {
  config: join("tests", "http-clients", "vitest.config.ts"),
  args: flags.rest,
  env: {
    HTTP_CLIENTS_PYTHON: python,
    HTTP_CLIENTS_NO_PYTHON: reason,
    MESH_CHROMIUM: findChromium({ isHeadless: true }),
    // This suite reuses the setup of the browser tests, but needs only Chromium and no cluster.
    MESH_TEST_CLUSTER: "none",
  },
  suite: "http-clients",
});
process.exitCode = report.finish(versions);
