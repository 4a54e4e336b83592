/**
 * All test suites. `npm run test:full` runs all of them.
 *
 * | suite of CI | tests | processor seconds |
 * | --- | --- | --- |
 * | `test` | the unit tests, and one integration test file for each main feature | 480 |
 * | `integration` | all other tests on real nodes, clusters and commands | 340 |
 * | `browser` | the console's page in Chromium, with a real cluster | 220 |
 * | `page` | the same page with a fake console | 50 |
 * | `install` | installation from a tarball and a git URL, on four versions of Node.js | 180 |
 * | `install-tarball` | the same without the git URL, if `install` is left out | 50 |
 * | `newer-node` | HTTP, MQTT and other code that uses the built-in modules of Node.js, on the newest Node.js | 110 |
 * | `schedules` | logs, replicators, events and membership under random faults | 85 |
 * | `simulator` | membership, gossip and admission of whole meshes in the simulator | 80 |
 * | `lab` | the network lab, one fault, nodes behind NATs | 80 |
 * | `lint`, `types`, `rules`, `knip`, `documents`, `packages` | format, types, imports, dead code, generated pages,
 * package contents | 70 |
 * | `native` | the native library itself, and meshes that mix it with the npm package of iroh | 25; 15 minutes if it
 * must be built |
 * | `npm-package` | the transport on iroh's npm package | 50 |
 * | `fuzz` | hostile requests, telemetry and frames, ten seconds each | 30 |
 * | `differential` | random MQTT scripts at a hub and at Mosquitto, and at three hubs with cut links | 25 |
 * | `postgres` | sinks at a real PostgreSQL and PgBouncer, and their page of the manual | 40 |
 * | `shares` | each stream, operation, route and packet that a node accepts has a flood test, and the checks detect
 * deliberate bugs | 35 |
 * | `interop` | live Rust peers | 15 minutes if they must be built |
 *
 * | other suite | tests | minutes on two cores |
 * | --- | --- | --- |
 * | `unit-full`, `integration-full`, `browser-full`, `lab-full` | like `test`, `integration`, `browser` and `lab`, but
 * with more random seeds, cases and nodes, and a soak of stored events | 18, 11, over 20, 38 |
 * | `networks` | a mesh between networks | 8 |
 * | `manual` | all commands and programs of the manual, except those in `tests/integration/manual-notes.ts` | 15 |
 * | `native-check` | that the prebuilt native library matches its sources; its Rust tests, and those of the patched
 * crates | over 15 |
 * | `newer-node-full` | all unit and integration tests on the newest Node.js | |
 * | `npm-package-full` | all unit tests on iroh's npm package | |
 * | `fuzz-full` | longer fuzzing | 30 |
 * | `differential-full` | 2,000 new MQTT scripts, and 200 at three hubs | |
 * | `postgres-full` | 100 kills of sinks, a half-open connection, and the alert for a stuck sink | |
 * | `tracing` | traces in a real Jaeger and OpenTelemetry Collector, built with Go | |
 * | `seaweedfs` | the archive in a real S3 server; 10 GiB through small keepers, while the keepers and the S3 server
 * get killed | 21, beside other work |
 * | `homes` | a real Home Assistant, a real Node-RED and 300 devices at two hubs, with restarts and a cut link | 1; 2
 * more to install |
 * | `http-clients` | Python, Go, Java and Chromium at a node that restarts, also behind nginx; Schemathesis against
 * `/openapi.json` | 3; 1 more to install |
 * | `shares-full` | all flood tests, and 20 greedy users at a node with 512 MB | 20 |
 * | `platforms` | two nodes with musl, on arm64 under qemu, and with glibc 2.28; the libraries for armv7 and Windows
 * load | |
 * | `chaos`, `chaos-blind` | all faults, and a check that these tests fail if nodes detect no fault | 5 each |
 * | `swarm` | random faults from 200 seeds in the simulator | |
 *
 * `.ci/run` runs `test`, and then the other CI_SUITES four at a time, or one at a time on a slow machine. Tests that
 * start real processes often wait, so other suites can use the processor meanwhile. On two cores, a run lasts at least
 * half as long as its total processor time. That total is the sum of the first table, plus 40 s for the build. A suite
 * that lists its input files in `inputs` is skipped if these files have not changed since the suite last passed.
 * `interop` compiles for minutes, so it runs beside the others.
 */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { CAPABILITIES, MESH_SIMULATIONS, SCHEDULES } from "../test/capabilities.mjs";
import { CACHE_DIR } from "./cache-dir.mjs";
import { NATIVE_LIBRARY } from "./native-library.mjs";

/** The newest release of Node.js. */
export const NEWER_NODE = "26.15.1";
/** The suite `install` tests the package on these Node.js versions, in addition to the version that runs the suite. */
export const OTHER_NODES = ["22.24.0", "24.24.0", NEWER_NODE];
const promtool = join(CACHE_DIR, "promtool", "usr", "bin", "promtool");
/** These paths use the APIs of Node.js directly, so a newer Node.js version could break them. */
const NODE_PLACES = [
  "packages/transport/",
  "packages/telemetry/",
  "packages/log/",
  "packages/supervisor/",
  "packages/clients/",
  "packages/mqtt/",
  ...["streams", "profile", "stats", "identity", "network"].map((name) => `packages/node/src/${name}/`),
  ...["client-groups", "library", "mqtt", "mqtt-clients", "replaced-promise"].map(
    (name) => `tests/integration/${name}.test.ts`,
  ),
];

const node = (...args) => [process.execPath, ...args];
const npm = (...args) => ["npm", "--silent", ...args];
const mesh = (...args) => node("packages/meshwork/bin/mesh.js", ...args);
const MANUAL = "tests/integration/manual.full.test.ts";
const FULL = { MESH_TEST_FULL: "1" };
/** Returns the path of a Node.js binary that `.ci/install` has downloaded. */
export const nodeBinary = (version) => join(CACHE_DIR, `node-${version}`, "bin", "node");
const NEWER = { PATH: `${dirname(nodeBinary(NEWER_NODE))}:${process.env.PATH}` };
const ON_NPM_PACKAGE = { MESH_IROH_BINDING: "npm" };

/**
 * @typedef {object} Suite
 * @property {string} name
 * @property {string[]} command
 * @property {Record<string, string>} [env]
 * @property {number} [niceness]
 * @property {boolean} [isFirst] The suite uses all cores, so it runs alone before the other suites.
 * @property {boolean} [isBeside] The suite runs in parallel, and does not count towards `SLOTS` in ci.mjs.
 * @property {readonly string[]} [inputs] The files on which its result depends, as pathspecs of git (passed-suites.mjs).
 * @property {Suite} [substitute] A shorter suite that runs instead if `inputs` are unchanged.
 */

/** Lowers the priority of CPU-bound suites, so that they do not slow down the tests that run real processes. */
const COMPUTING = { niceness: 10 };
/**
 * Slightly lowers the priority of `integration`, which can use all cores. The browser tests run step by step, and would
 * otherwise wait for a core at each step.
 */
const LONG = { niceness: 5 };

/**
 * The files on which the result of the suite `interop` depends: the wire formats, the code that talks with other
 * implementations, and the tests themselves.
 */
const INTEROP_INPUTS = [
  "packages/protocol/src/wire",
  "packages/protocol/src/gossip",
  "packages/node/src/relay",
  "packages/node/src/discovery",
  "packages/transport/src/gossip",
  "interop",
  "tests/interop",
];
/**
 * The files that control how the package is built during an installation from a git URL. The source files are not
 * listed here.
 */
const BUILD_INPUTS = [
  "packages/*/package.json",
  "packages/*/tsconfig.json",
  "packages/*/vite.config.ts",
  "packages/meshwork/bin",
  "examples/*/package.json",
  "scripts",
  "package.json",
  "package-lock.json",
  "tsconfig*.json",
  ".npmrc",
  ".gitignore",
  ".gitattributes",
  ":!scripts/test/",
];
/** Everything that goes into the package, builds it, or installs it. */
const PACKAGE_INPUTS = [...BUILD_INPUTS, "packages", "examples", ":!*.test.ts", ":!packages/simulator"];
/** The unit tests of every package depend on these files. */
const UNIT_INPUTS = ["packages/protocol", "package-lock.json", "vitest.config.ts", "tests/kit", "scripts/test.mjs"];
/**
 * If the native library exists, the suite `test` already runs the transport's tests on it. The suite `native` then runs
 * only tests/native/.
 */
const NATIVE_TESTS = existsSync(NATIVE_LIBRARY) ? ["--", "tests/native/"] : [];
/** These tests show the page with a fake console, so they need no cluster. */
const PAGE_TESTS = ["page", "states", "topic-events"].map((name) => `tests/browser/${name}.test.ts`);
/**
 * The files on which the browser tests' result depends: the sources of the console's web page, and the tests
 * themselves.
 */
const PAGE_INPUTS = [
  "packages/dashboard",
  "packages/console/src/client",
  "packages/console/src/schemas",
  "packages/node/src/profile",
  "package-lock.json",
  "tests/browser",
  "tests/kit",
  "scripts/test-browser.mjs",
];
const BEYOND_PAGE_TESTS = PAGE_TESTS.flatMap((file) => ["--exclude", file]);
const BEYOND_NPM_TEST = CAPABILITIES.flatMap(({ file }) => ["--exclude", file]);

/**
 * The suites in the order in which they start. The longest come first, so that no suite runs alone at the end.
 * @type {Suite[]}
 */
export const CI_SUITES = [
  { name: "interop", command: npm("run", "test:interop"), inputs: INTEROP_INPUTS, isBeside: true },
  { name: "test", command: npm("test"), env: { MESH_PROMTOOL: promtool }, isFirst: true },
  { name: "browser", command: npm("run", "test:browser", "--", ...BEYOND_PAGE_TESTS) },
  { name: "integration", command: node("scripts/test.mjs", "integration", ...BEYOND_NPM_TEST), ...LONG },
  {
    name: "page",
    command: node("scripts/test-browser.mjs", ...PAGE_TESTS),
    env: { MESH_TEST_CLUSTER: "none" },
    inputs: PAGE_INPUTS,
  },
  { name: "lab", command: npm("run", "test:lab") },
  {
    name: "install",
    command: npm("run", "test:install"),
    inputs: BUILD_INPUTS,
    substitute: {
      name: "install-tarball",
      command: npm("run", "test:install", "--", "--without-git"),
      inputs: PACKAGE_INPUTS,
      ...COMPUTING,
    },
    ...COMPUTING,
  },
  { name: "newer-node", command: ["node", "scripts/test.mjs", ...NODE_PLACES], env: NEWER, ...COMPUTING },
  {
    name: "schedules",
    command: node("scripts/test.mjs", "unit", ...SCHEDULES),
    inputs: [...UNIT_INPUTS, ...["log", "replicator", "events", "simulator"].map((name) => `packages/${name}`)],
    ...COMPUTING,
  },
  {
    name: "simulator",
    command: node("scripts/test.mjs", "unit", ...MESH_SIMULATIONS),
    inputs: [...UNIT_INPUTS, "packages/simulator", "tests/simulator"],
    ...COMPUTING,
  },
  { name: "fuzz", command: npm("run", "fuzz", "--", "all", "--seconds", "10") },
  { name: "differential", command: node("scripts/test-differential.mjs") },
  { name: "postgres", command: node("scripts/test-postgres.mjs") },
  { name: "shares", command: node("scripts/test-shares.mjs") },
  { name: "native", command: npm("run", "test:native", ...NATIVE_TESTS), ...COMPUTING },
  {
    name: "npm-package",
    command: node("scripts/test.mjs", "unit", "packages/transport/"),
    env: ON_NPM_PACKAGE,
    inputs: [...UNIT_INPUTS, "packages/transport"],
    ...COMPUTING,
  },
  { name: "types", command: npm("run", "types"), ...COMPUTING },
  { name: "rules", command: npm("run", "rules"), ...COMPUTING },
  { name: "knip", command: npm("run", "knip"), ...COMPUTING },
  { name: "packages", command: npm("run", "packages"), ...COMPUTING },
  { name: "lint", command: npm("run", "lint"), ...COMPUTING },
  { name: "documents", command: node("scripts/generate-docs.mjs", "--check"), ...COMPUTING },
];

/** @type {Suite[]} */
export const FULL_SUITES = [
  { name: "unit-full", command: node("scripts/test.mjs", "unit"), env: FULL },
  { name: "integration-full", command: node("scripts/test.mjs", "integration", "--exclude", MANUAL), env: FULL },
  { name: "manual", command: node("scripts/test.mjs", "integration", MANUAL), env: FULL },
  { name: "browser-full", command: node("scripts/test-browser.mjs"), env: FULL },
  { name: "lab-full", command: node("scripts/test-lab.mjs", "--exclude", "tests/lab/{networks,week}.*"), env: FULL },
  { name: "networks", command: node("scripts/test-lab.mjs", "tests/lab/networks"), env: FULL },
  { name: "newer-node-full", command: ["node", "scripts/test.mjs", "unit", "integration"], env: NEWER },
  { name: "npm-package-full", command: node("scripts/test.mjs", "unit"), env: ON_NPM_PACKAGE },
  { name: "native-check", command: node("scripts/test-crates.mjs", "--check") },
  { name: "fuzz-full", command: npm("run", "fuzz", "--", "all", "--seconds", "600") },
  { name: "differential-full", command: node("scripts/test-differential.mjs"), env: FULL },
  { name: "postgres-full", command: node("scripts/test-postgres.mjs"), env: FULL },
  { name: "tracing", command: node("scripts/test-tracing.mjs") },
  { name: "seaweedfs", command: node("scripts/test-seaweedfs.mjs") },
  { name: "homes", command: node("scripts/test-homes.mjs") },
  { name: "http-clients", command: node("scripts/test-http-clients.mjs") },
  { name: "shares-full", command: node("scripts/test-shares.mjs"), env: FULL },
  { name: "platforms", command: node("scripts/test-platforms.mjs") },
  { name: "chaos", command: mesh("chaos", "run", "--all") },
  { name: "chaos-blind", command: node("scripts/test-chaos-blind.mjs") },
  { name: "swarm", command: node("scripts/sim.mjs", "swarm", "--seeds", "200") },
];
