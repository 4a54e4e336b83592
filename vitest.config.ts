import { existsSync } from "node:fs";
import { defineConfig } from "vitest/config";
import { NATIVE_LIBRARY } from "./scripts/lib/native-library.mjs";
import { SlowestFirst } from "./scripts/test/slowest-first.mjs";
import { BUILT_PACKAGES, ownBuild } from "./tests/kit/built-packages.mjs";

/**
 * Runs the unit and property tests that lie next to the code. Also runs `tests/problems`, `tests/scripts` and
 * `tests/simulator`. A test lies there if it needs several packages that are not allowed to import each other. Tests on
 * real processes are elsewhere in `tests/` (see scripts/test.mjs).
 *
 * `npm run test:full -- unit-full` also runs the slow tests in `NAME.full.test.ts`, and tries more cases of each
 * property.
 */
const isFull = process.env.MESH_TEST_FULL === "1";
const places = ["packages/*/src/**", "tests/{problems,scripts,simulator}"];

/**
 * Most code runs only briefly in a test. With V8's defaults, optimising it takes almost a third of the processor time,
 * so these flags make V8 optimise later and less. The flags are those of the V8 in Node.js 20.
 */
const FRUGAL_COMPILER = process.versions.node.startsWith("20.")
  ? ["--no-turbo-inlining", "--interrupt-budget=400000"]
  : [];

export default defineConfig({
  plugins: [ownBuild],
  test: {
    include: places.map((place) => `${place}/*.test.ts`),
    exclude: ["**/*.integration.test.ts", ...(isFull ? [] : ["**/*.full.test.ts"])],
    setupFiles: [
      "tests/kit/file-cost.ts",
      "tests/kit/equal-bytes.ts",
      "tests/kit/own-problems.ts",
      "tests/kit/own-timers.ts",
      "tests/kit/property-runs.ts",
      "tests/kit/waits.ts",
    ],
    // Nodes use the native library where it exists. The suite `npm-package` repeats tests on iroh's npm package.
    env: { MESH_IROH_BINDING: process.env.MESH_IROH_BINDING ?? (existsSync(NATIVE_LIBRARY) ? "native" : "npm") },
    testTimeout: isFull ? 1_200_000 : 60_000,
    hookTimeout: 60_000,
    // Tests do not judge speed. A wait fails only if something hangs.
    expect: { poll: { timeout: isFull ? 110_000 : 20_000, interval: 10 } },
    server: { deps: { external: [BUILT_PACKAGES] } },
    sequence: { sequencer: SlowestFirst },
    pool: "forks",
    // Simulations create much short-lived garbage, which a larger young generation collects with less work.
    execArgv: [...FRUGAL_COMPILER, "--max-semi-space-size=32", "--no-parallel-scavenge"],
    // The tests mostly wait for timers and disks, so five test files can run in parallel on two cores.
    maxWorkers: 5,
    // Let the test files share loaded modules. Loading every module again for each file would take longer than the
    // tests themselves.
    isolate: false,
  },
});
