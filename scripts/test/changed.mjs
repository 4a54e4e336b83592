/** Finds the changed files and the import graph for `npm test -- changed`, and reports how many tests will run. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { posix, relative, sep } from "node:path";
import { sourcesOf } from "../../tests/kit/earlier-version.mjs";
import { affectedTests } from "./affected-tests.mjs";
import { CAPABILITIES } from "./capabilities.mjs";
import { costOf } from "./costs.mjs";
import { usersOfFiles } from "./import-graph.mjs";

const SOURCE = /\.(ts|tsx|mjs)$/;
const QUICK_TEST = /^(packages\/[^/]+\/src|tests\/(scripts|simulator|integration))\/.*(?<!\.full)\.test\.ts$/;
/**
 * Some tests read files whose names do not appear in their source. Each row has a pattern for such files, and a pattern
 * for the tests that read them.
 */
const READ_UNNAMED = [
  [/\.md$/, /^tests\/scripts\/(manual|.*-page)\.test\.ts$/],
  [/^tests\/stored\//, /^tests\/integration\/stored-data\.test\.ts$/],
  [/^packages\/iroh-native\/prebuilt\//, /^packages\/transport\/src\/.*\.test\.ts$/],
  [/^packages\/[^/]+\/src\/.*(?<!\.test)\.ts$/, /^packages\/.*\/(options|variables)\.test\.ts$/],
];
/**
 * The suites that `npm test -- changed` does not run. If a changed file matches a suite's pattern, the user is told to
 * run that suite too.
 */
const OTHER_SUITES = {
  "test:native": /^(packages\/iroh-native|tests\/native)\//,
  "test:browser": /^(packages\/dashboard|tests\/browser)\//,
  "test:lab": /^(packages\/chaos\/src\/lab|tests\/lab|tests\/networks)\//,
  "test:full -- kafka-clients": /^(packages\/kafka|tests\/kafka)\//,
  "test:full -- contract": /^tests\/contract\//,
  "test:interop": /^(interop|tests\/interop)\//,
};
const UNLIMITED = { processorSeconds: Infinity, seconds: Infinity };

/** @param {...string} args @returns {string[]} */
function git(...args) {
  const output = execFileSync("git", args, { encoding: "utf8", maxBuffer: 2 ** 26, stdio: ["ignore", "pipe", "pipe"] });
  return output.split(/\0|\n$/).filter((item) => item !== "");
}

/** @param {string} commit */
const changedSince = (commit) => [
  ...git("diff", "-z", "--name-only", "--no-renames", "--end-of-options", commit, "--"),
  ...git("ls-files", "-z", "--others", "--exclude-standard"),
];

/**
 * Returns the files that differ from the commit `since`. Without `since`, returns the uncommitted files, or the files
 * of the last commit if the working tree is clean.
 * @param {string | undefined} since
 */
function findChange(since) {
  if (since !== undefined) return { changed: changedSince(since), what: `since ${since}` };
  const changed = changedSince("HEAD");
  return changed.length > 0
    ? { changed, what: "since the last commit" }
    : { changed: changedSince("HEAD~"), what: "in the last commit" };
}

/**
 * Returns the test files to run. Throws if git cannot tell what has changed.
 * @param {{ since: string | undefined, isUnlimited: boolean, log: (line: string) => void }} options
 * @returns {string[]}
 */
export function testsOfChange({ since, isUnlimited, log }) {
  const { changed, what } = findChange(since);
  const { chosen, left } = affectedTests(changed, readCheckout(changed), isUnlimited ? UNLIMITED : undefined);
  log(`files that changed ${what}: ${changed.length}; test files that they can affect: ${chosen.length + left.length}`);
  if (left.length > 0) log(`running the nearest ${chosen.length}; add --all to run the other ${left.length}, too`);
  for (const [suite, files] of Object.entries(OTHER_SUITES))
    if (changed.some((file) => files.test(file))) log(`this change also needs \`npm run ${suite}\``);
  return chosen;
}

/**
 * @param {readonly string[]} changed
 * @returns {import("./affected-tests.mjs").Checkout}
 */
export function readCheckout(changed) {
  const files = git("ls-files", "-z", "--cached", "--others", "--exclude-standard").filter((file) => existsSync(file));
  const sources = new Map(files.filter((file) => SOURCE.test(file)).map((file) => [file, readFileSync(file, "utf8")]));
  const entries = Object.entries(sourcesOf("packages")).map(([name, path]) => [
    name,
    relative(".", path).replaceAll(sep, "/"),
  ]);
  const users = usersOfFiles(sources, Object.fromEntries(entries));
  const tests = files.filter((file) => QUICK_TEST.test(file));
  for (const file of changed) {
    const readers = READ_UNNAMED.flatMap(([input, of]) =>
      input.test(file) ? tests.filter((test) => of.test(test)) : [],
    );
    const named = users.get(file) ?? (tests.includes(file) ? [] : sourcesNaming(file, sources));
    users.set(file, new Set([...named, ...readers]));
  }
  return { tests, users, capabilities: CAPABILITIES, costOf };
}

/**
 * Returns the source files that mention this file's name. That finds the users of files that are read or started
 * instead of imported, such as pages, examples and test data.
 * @param {string} file
 * @param {ReadonlyMap<string, string>} sources
 */
function sourcesNaming(file, sources) {
  const name = posix.basename(file).replace(SOURCE, ".");
  return [...sources].flatMap(([path, text]) => (text.includes(name) ? [path] : []));
}
