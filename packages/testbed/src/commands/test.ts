/** `mesh test`: runs tests on temporary meshes. Each test starts its own mesh and removes it at the end. */
import { accessSync, constants, existsSync, mkdirSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { MESH_TESTS, type MeshTest, runMeshTests, type TestResult } from "@meshwork/chaos";
import {
  type CommandContext,
  duration,
  examples,
  jsonOption,
  orUsageError,
  printJson,
  quantity,
  table,
  usage,
} from "@meshwork/cli";
import type { Command } from "commander";
import { finishRun, type ReportFlags } from "./chaos-report.js";

interface TestFlags extends ReportFlags {
  readonly list?: boolean;
  readonly seed?: number;
}

const DEFAULT_REPORT = "out/test/report.json";

export function addTest(program: Command, context: CommandContext): void {
  program
    .command("test")
    .description("run tests on temporary meshes: frames, streams, whole swarms, short soaks")
    .argument("[test...]", "names from --list (default: all)")
    .option("--list", "list the tests, what they check and how long they take")
    .option("--seed <n>", "seed for all random choices (default: the current time)", quantity("whole", 0, 2 ** 32 - 1))
    .option("--strict", "treat skipped tests as failures")
    .option("--out <file>", "file for the report", DEFAULT_REPORT)
    .addOption(jsonOption())
    .addHelpText("after", examples(["mesh test --list", "mesh test mesh-to-mesh half-removed", "mesh test --json"]))
    .action((names: string[], flags: TestFlags) =>
      flags.list === true ? list(context, flags) : run(context, names, flags),
    );
}

function list(context: CommandContext, { json }: TestFlags): void {
  const tests = MESH_TESTS.map(({ name, checks, expectedMs }) => ({ name, checks, expectedMs }));
  if (json === true) {
    printJson(context, { tests });
    return;
  }
  context.io.out(
    table(
      [
        { title: "test", cell: ({ name }) => name },
        { title: "takes", cell: ({ expectedMs }) => duration(expectedMs), align: "right" },
        { title: "checks that", cell: ({ checks }) => checks },
      ],
      tests,
      context.io.columns,
    ),
  );
}

async function run(context: CommandContext, names: readonly string[], flags: TestFlags): Promise<void> {
  const { io } = context;
  const tests = names.length === 0 ? MESH_TESTS : names.map(testNamed);
  const seed = flags.seed ?? Date.now() % 2 ** 32;
  checkWritable(context, flags.out);
  const signal = io.untilInterrupted();
  const startedAt = new Date();
  const results = await runMeshTests({
    tests,
    seed,
    signal,
    launch: async (until) => {
      // Import the launcher on demand, because most tests need no cluster.
      const { launchCluster } = await import("../soak/launched-cluster.js");
      return launchCluster({ bundleUrl: context.bundleUrl, env: io.env, signal: until });
    },
    onStart: ({ name, expectedMs }) => io.err(`${name}: about ${duration(expectedMs)}\n`),
    onProgress: ({ name }, text) => io.err(`${name}: ${text}\n`),
    onResult: (result) => printResult(context, result, flags.json === true),
  });
  const passed = results.filter(({ outcome }) => outcome === "passed").length;
  const seconds = (Date.now() - startedAt.getTime()) / 1_000;
  const head = { command: "test", startedAt: startedAt.toISOString(), seconds, seed };
  const report = { ...head, passed, failed: results.length - passed, skipped: 0, results };
  finishRun(context, flags, report, signal.aborted);
}

function testNamed(name: string): MeshTest {
  const test = MESH_TESTS.find((candidate) => candidate.name === name);
  if (test === undefined)
    throw usage(`there is no test ${name}; choose from ${MESH_TESTS.map((known) => known.name).join(", ")}`);
  return test;
}

function printResult(context: CommandContext, result: TestResult, json: boolean): void {
  if (json) {
    printJson(context, { event: "result", ...result });
    return;
  }
  const { name, outcome, detail, reasons, tookMs } = result;
  if (outcome === "passed") context.io.out(`passed ${name} in ${duration(tookMs)}: ${detail}\n`);
  else context.io.out(`FAILED ${name} after ${duration(tookMs)}: ${reasons.join("; ")}\n`);
}

/**
 * Checks that the report file can be written. The check runs before the tests, because a write error afterwards would
 * lose their results.
 */
function checkWritable({ io }: CommandContext, out: string): void {
  const path = resolve(io.cwd, out);
  orUsageError(`--out ${out}`, () => {
    mkdirSync(dirname(path), { recursive: true });
    accessSync(existsSync(path) ? path : dirname(path), constants.W_OK);
  });
}
