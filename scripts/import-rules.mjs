/**
 * Checks three things:
 * - Packages import each other only as .dependency-cruiser.cjs allows.
 * - There is no import cycle between the files or folders of a package.
 * - dependency-cruiser has seen every source file. If it cannot read TypeScript, it passes with "no violations (0
 *   modules)".
 *
 * A self-test then adds forbidden imports to a temporary copy of the package layout, and fails unless each is found.
 * The output ends with `N passed, N failed`.
 */
import { spawnSync } from "node:child_process";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const root = join(dirname(fileURLToPath(import.meta.url)), "..");
/** The repository has many more source files than this. If we find fewer, the listing itself is broken. */
const MIN_SOURCE_FILES = 100;
const results = { passed: 0, failed: 0 };

/** Forbidden imports that the check must find: description, file, imported module, and the violated rule. */
const PLANTED = [
  ...["cli", "node", "clients", "mqtt", "kafka", "postgres", "parquet", "nats"].flatMap((from) =>
    ["chaos", "simulator", "supervisor", "testbed"].map((to) => [
      `${to} in ${from}`,
      `packages/${from}/src/planted-${to}.ts`,
      `@meshwork/${to}`,
      "no-testbed-in-nodes",
    ]),
  ),
  ["a forbidden import between packages", "packages/telemetry/src/planted.ts", "@meshwork/node", "package-telemetry"],
  ["a Node API in the core", "packages/protocol/src/planted.ts", "node:fs", "protocol-is-pure"],
  ["a file system call in events", "packages/events/src/planted.ts", "node:fs", "events-use-their-host"],
  ["a deep import", "packages/node/src/planted.ts", "../../protocol/src/gossip/errors.js", "no-deep-imports"],
  ["a loop between folders", "packages/protocol/src/wire/planted.ts", "../gossip/errors.js", "no-folder-loops"],
  ["a Node API in the client", "packages/console/src/client/planted.ts", "node:fs", "client-is-browser-safe"],
  [
    "the console's server in the dashboard",
    "packages/dashboard/src/planted.ts",
    "@meshwork/console",
    "dashboard-takes-types-only",
  ],
];

/**
 * Two files with a deliberate import cycle, which this script's self-test must find. They import only a type from each
 * other. The cycle may be reported at either file.
 */
const PLANTED_TYPE_CIRCLE = {
  "packages/log/src/hen.ts": 'import type { Egg } from "./egg.js";\nexport type Hen = { lays: Egg };\n',
  "packages/log/src/egg.ts": 'import type { Hen } from "./hen.js";\nexport type Egg = { becomes: Hen };\n',
};

checkRepository();
selfTest();
process.stdout.write(`${results.passed} passed, ${results.failed} failed\n`);
process.exitCode = results.failed === 0 ? 0 : 1;

function checkRepository() {
  const { modules, violations } = cruise(root);
  const files = sourceFiles(root);
  const missed = files.filter((file) => !modules.has(file));
  for (const { rule, from, to } of violations) process.stderr.write(`  ${rule}: ${from} -> ${to}\n`);
  for (const file of missed.slice(0, 20)) process.stderr.write(`  not checked: ${file}\n`);
  verdict("import rules", violations.length === 0);
  verdict(`the check covers all ${files.length} source files`, missed.length === 0 && files.length >= MIN_SOURCE_FILES);
}

function selfTest() {
  const copy = mkdtempSync(join(tmpdir(), "meshwork-rules-"));
  try {
    for (const packageName of packageNames(root)) {
      cpSync(join(root, "packages", packageName, "package.json"), join(copy, "packages", packageName, "package.json"));
      const entry = join("packages", packageName, "dist", "index.js");
      for (const file of [entry, entry.replace(/\.js$/, ".d.ts")]) write(copy, file, "export {};\n");
    }
    write(copy, "packages/protocol/src/gossip/errors.ts", "export const errors = 1;\n");
    write(copy, "packages/protocol/src/gossip/planted.ts", 'import "../wire/planted.js";\n');
    for (const file of [".dependency-cruiser.cjs", "tsconfig.base.json", "package.json"])
      cpSync(join(root, file), join(copy, file));
    linkModules(copy);
    for (const [, path, imported] of PLANTED) write(copy, path, `import "${imported}";\n`);
    for (const [path, content] of Object.entries(PLANTED_TYPE_CIRCLE)) write(copy, path, content);
    const { violations } = cruise(copy);
    for (const [title, path, , rule] of PLANTED) {
      const isFound = violations.some((violation) => violation.rule === rule && violation.from === path);
      verdict(`self-test: ${title} is found`, isFound);
    }
    const isCircleFound = violations.some(({ rule, from }) => rule === "no-circular" && from in PLANTED_TYPE_CIRCLE);
    verdict("self-test: a circle of type imports is found", isCircleFound);
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

function write(directory, path, content) {
  mkdirSync(dirname(join(directory, path)), { recursive: true });
  writeFileSync(join(directory, path), content);
}

/**
 * Fills node_modules in the temporary copy of the repository with symlinks. The links for our packages point into the
 * copy. The links for tools such as TypeScript point to the real node_modules.
 */
function linkModules(copy) {
  const modules = join(copy, "node_modules");
  mkdirSync(join(modules, "@meshwork"), { recursive: true });
  for (const name of ["typescript", "dependency-cruiser", "@types"])
    symlinkSync(join(root, "node_modules", name), join(modules, name));
  for (const packageName of packageNames(root)) {
    const { name } = JSON.parse(readFileSync(join(root, "packages", packageName, "package.json"), "utf8"));
    symlinkSync(join(copy, "packages", packageName), join(modules, name));
  }
}

function cruise(directory) {
  const bin = join(root, "node_modules/dependency-cruiser/bin/dependency-cruise.mjs");
  const targets = ["packages", "examples"].filter((name) => existsSync(join(directory, name)));
  const args = [
    bin,
    "--config",
    ".dependency-cruiser.cjs",
    "--output-type",
    "json",
    "--exclude",
    "/(dist|node_modules)/.*/(dist|node_modules)/",
    ...targets,
  ];
  const { stdout, stderr, error } = spawnSync(process.execPath, args, {
    cwd: directory,
    encoding: "utf8",
    maxBuffer: 1 << 28,
  });
  if (error || !stdout.startsWith("{"))
    throw new Error(`dependency-cruiser printed no report: ${error ?? stderr.slice(-2_000)}`);
  const report = JSON.parse(stdout);
  const violations = report.summary.violations.map(({ rule, from, to }) => ({ rule: rule.name, from, to }));
  return {
    modules: new Set(report.modules.map(({ source }) => source)),
    violations: [...violations, ...folderLoops(report.modules)],
  };
}

/**
 * Returns the imports that form a cycle between the folders of a package. Type imports are included, and tests are not.
 * Files directly in `src` may import from every folder.
 */
function folderLoops(modules) {
  const imports = modules.flatMap(({ source, dependencies }) =>
    dependencies.map(({ resolved }) => ({
      from: source,
      to: resolved,
      folders: [folderOf(source), folderOf(resolved)],
    })),
  );
  const between = imports.filter(({ folders: [a, b] }) => a && b && a !== b && dirname(a) === dirname(b));
  const reaches = (start, end, seen = new Set()) =>
    between.some(({ folders: [a, b] }) => a === start && !seen.has(b) && (b === end || reaches(b, end, seen.add(b))));
  return between
    .filter(({ folders: [a, b] }) => reaches(b, a))
    .map(({ from, to }) => ({ rule: "no-folder-loops", from, to }));
}

/**
 * Returns the top-level folder of `src` that contains this file. Returns undefined for tests, and for files directly in
 * `src`.
 */
function folderOf(path) {
  const isTest = /\.test\.tsx?$|\/testing\//.test(path);
  return isTest ? undefined : /^(packages\/[^/]+\/src\/[^/]+)\//.exec(path)?.[1];
}

function sourceFiles(directory) {
  const inPackages = packageNames(directory).flatMap((packageName) =>
    filesIn(directory, `packages/${packageName}/src`),
  );
  const inExamples = readdirSync(join(directory, "examples"), { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && existsSync(join(directory, "examples", entry.name, "main.ts")))
    .map((entry) => `examples/${entry.name}/main.ts`);
  return [...inPackages, ...inExamples];
}

function packageNames(directory) {
  return readdirSync(join(directory, "packages")).filter((packageName) =>
    existsSync(join(directory, "packages", packageName, "package.json")),
  );
}

function filesIn(directory, path) {
  if (!existsSync(join(directory, path))) return [];
  return readdirSync(join(directory, path), { withFileTypes: true }).flatMap((entry) => {
    const below = `${path}/${entry.name}`;
    if (entry.isDirectory()) return filesIn(directory, below);
    return /\.tsx?$/.test(entry.name) && !entry.name.endsWith(".d.ts") ? [below] : [];
  });
}

function verdict(title, passed) {
  results[passed ? "passed" : "failed"] += 1;
  process.stderr.write(`${passed ? "ok  " : "FAIL"} ${title}\n`);
}
