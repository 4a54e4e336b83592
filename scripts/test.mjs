/** `npm test`: runs unit and integration tests side by side, with one summary (docs/how-to/testing.md). */
import { parseReportFlags, Report } from "./lib/report.mjs";
import { runVitest } from "./lib/vitest-run.mjs";
import { isIntegration } from "./test/affected-tests.mjs";
import { CAPABILITIES, MESH_SIMULATIONS, SCHEDULES } from "./test/capabilities.mjs";
import { recordCosts, slowestFiles } from "./test/costs.mjs";

const USAGE = `Usage: npm test -- [unit] [integration] [FILE…] [-t PATTERN] [OPTION…]
       npm test -- changed [--since COMMIT] [--all] [OPTION…]

Without arguments, the unit tests and one integration file for each capability run. Simulations and long series of
random schedules run only with unit or changed.

  unit, integration  run all tests of this kind, or those whose paths contain FILE
  changed            run what the uncommitted work can affect, or else the last commit, for about a minute
  --since COMMIT     take everything that differs from this commit as the change
  --all              run all affected tests, however long they take

  --json             print JSON lines
  --strict           fail if a test is skipped
  --out FILE         write the report to this file
  --record-costs     store how long each file took in scripts/test/costs.json
`;
const CONFIGS = { unit: "vitest.config.ts", integration: "vitest.integration.config.ts" };

const flags = parseReportFlags(process.argv.slice(2));
const words = flags.rest;
if (take("--help") || take("-h")) {
  process.stdout.write(USAGE);
  process.exit();
}
const report = new Report("test", flags);
const isRecording = take("--record-costs");
const isChange = take("changed");
const runs = isChange ? await runsOfChange() : runsOfArguments();

// Run both kinds of tests at once. Integration tests mostly wait for processes, so the unit tests can use the CPU
// meanwhile.
const measured = await Promise.all(
  runs.map(({ suite, args }) =>
    runVitest(report, {
      config: CONFIGS[suite],
      args,
      suite,
      results: suite,
      unexplained: "skipped by the test itself",
      prefix: runs.length > 1 ? `${suite}: ` : "",
    }),
  ),
);
const costs = Object.assign({}, ...measured);
if (Object.keys(costs).length > 1) report.log(`\n${slowestFiles(costs).join("\n")}\n`);
if (isRecording) recordCosts(costs);
const exitCode = report.finish({ costs });
// A run without tests normally fails, because a file name was probably mistyped. The argument `changed` selects only
// the tests that a code change affects. There may be none, so such a run succeeds without tests.
process.exitCode = isChange && runs.length === 0 ? 0 : exitCode;

/** Removes a word from the arguments, and returns whether it was there. The words that remain go to vitest. */
function take(word) {
  const at = words.indexOf(word);
  if (at >= 0) words.splice(at, 1);
  return at >= 0;
}

/** @returns {{ suite: keyof typeof CONFIGS, args: string[] }[]} */
function runsOfArguments() {
  if (words.length === 0) {
    return [
      {
        suite: "unit",
        args: [...MESH_SIMULATIONS, ...SCHEDULES].flatMap((path) => ["--exclude", path.replace(/\/$/, "/**")]),
      },
      { suite: "integration", args: CAPABILITIES.map(({ file }) => file) },
    ];
  }
  const named = Object.keys(CONFIGS).filter(take);
  return (named.length > 0 ? named : Object.keys(CONFIGS)).map((suite) => ({ suite, args: words }));
}

/** @returns {Promise<{ suite: keyof typeof CONFIGS, args: string[] }[]>} */
async function runsOfChange() {
  // Import changed.mjs only here, because it loads TypeScript's parser. The parser is needed only to select the tests
  // that a change affects.
  const { testsOfChange } = await import("./test/changed.mjs");
  const isUnlimited = take("--all");
  const [flag, since, ...surplus] = words;
  if (words.length > 0 && (flag !== "--since" || since === undefined || surplus.length > 0)) {
    report.log(`changed does not understand "${words.join(" ")}"\n\n${USAGE}`);
    process.exit(2);
  }
  let files;
  try {
    files = testsOfChange({ since, isUnlimited, log: report.log });
  } catch (error) {
    if (error.stderr === undefined) throw error;
    report.log(`git cannot tell what has changed: ${error.stderr?.trim() || error.message}`);
    process.exit(2);
  }
  return [
    { suite: "unit", chosen: files.filter((file) => !isIntegration(file)) },
    { suite: "integration", chosen: files.filter(isIntegration) },
  ].flatMap(({ suite, chosen }) => (chosen.length === 0 ? [] : [{ suite, args: chosen }]));
}
