/**
 * `npm run test:full [-- NAME…]`: runs all suites one after the other, or only the given ones. The name `ci` stands for all
 * suites of `.ci/run --all`. Ends with the sum, "N passed, N failed[, N skipped]". With `--strict`, skips are failures.
 */
import { parseReportFlags } from "./lib/report.mjs";
import { runSuite, tableOf } from "./lib/run-suite.mjs";
import { ALL_CI_SUITES, FULL_SUITES } from "./lib/suites.mjs";

const flags = parseReportFlags(process.argv.slice(2));
const byName = new Map([...ALL_CI_SUITES, ...FULL_SUITES].map((suite) => [suite.name, [suite]]));
byName.set("ci", ALL_CI_SUITES);
const unknown = flags.rest.find((name) => !byName.has(name));
if (unknown !== undefined) {
  process.stderr.write(`unknown suite ${JSON.stringify(unknown)}; choose from ${[...byName.keys()].join(", ")}\n`);
  process.exit(2);
}
const chosen =
  flags.rest.length > 0 ? flags.rest.flatMap((name) => byName.get(name)) : [...ALL_CI_SUITES, ...FULL_SUITES];
const results = [];
for (const suite of chosen) {
  process.stderr.write(`\n=== ${suite.name}\n`);
  const result = await runSuite(suite, { onLine: (line) => process.stderr.write(`${line}\n`) });
  results.push(result);
  if (flags.json) process.stdout.write(`${JSON.stringify({ event: "suite", ...result })}\n`);
  else if (result.failed > 0) process.stdout.write(`FAILED ${result.name}: ${result.failed}\n`);
}
const total = { passed: 0, failed: 0, skipped: 0 };
for (const result of results) for (const key of Object.keys(total)) total[key] += result[key];
process.stderr.write(`\n${tableOf(results)}\n`);
const skipped = total.skipped > 0 ? `, ${total.skipped} skipped` : "";
const summary = `${total.passed} passed, ${total.failed} failed${skipped}`;
process.stdout.write(`${flags.json ? JSON.stringify({ event: "summary", ...total }) : summary}\n`);
process.exitCode = total.failed > 0 || (flags.strict && total.skipped > 0) ? 1 : 0;
