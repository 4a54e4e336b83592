/**
 * `mesh profile NAME`: takes a CPU profile of a node's process. Prints the functions and threads that used the CPU, and writes the profile
 * for DevTools or as folded stacks for a flame graph.
 */

import { accessSync, constants, writeFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import type { ProfileResult } from "@meshwork/console/api-types";
import { foldStacks, profileTakesMs } from "@meshwork/node/cpu-profile";
import type { Command } from "commander";
import { type ClientOptions, clientOf, withConsole } from "../console-client/console-client.js";
import { type CommandContext, examples, printJson, quantity } from "../terminal/command.js";
import { orUsageError, usage } from "../terminal/failure.js";
import { duration } from "../terminal/format.js";
import { ownLines } from "../terminal/plain-text.js";
import { Progress } from "../terminal/progress.js";
import { describeProfile } from "./support/profile-report.js";
import { rosterFor, withNodeNamed } from "./support/site-names.js";

interface ProfileCommandOptions extends ClientOptions {
  readonly seconds: number;
  readonly folded?: boolean;
  readonly out?: string;
}

/**
 * The command waits this much longer than the profile should take. If the node does not answer, the console's request
 * to that node thus times out before the command does.
 */
const MARGIN_MS = 15_000;

export function addProfile(program: Command, context: CommandContext): void {
  withConsole(program.command("profile").description("take a CPU profile of a node: functions, threads, connections"))
    .argument("<name>", "label, full name, node id or a unique prefix of a name or id")
    .option("--seconds <seconds>", "sampling time, in seconds or such as 500ms", quantity("seconds", 0.1, 60), 10)
    .option("--folded", "print folded stacks for flame-graph tools; with --out, write them to the file instead")
    .option("--out <file>", "also write the profile to this file (.cpuprofile, for Chrome DevTools)")
    .addHelpText(
      "after",
      examples([
        "mesh profile mesh1.broker.239dc9",
        "mesh profile 239dc9 --seconds 30 --out broker.cpuprofile",
        "mesh profile 239dc9 --folded | flamegraph.pl --countname us > broker.svg",
      ]),
    )
    .action(async (name: string, options: ProfileCommandOptions) => {
      if (options.json && options.folded && options.out === undefined) throw usage("give --json or --folded, not both");
      const { out } = options;
      // Check that the output is writable first, so that a finished profile is not lost.
      if (out !== undefined)
        orUsageError(`--out ${out}`, () => accessSync(dirname(resolve(context.io.cwd, out)), constants.W_OK));
      const result = await withNodeNamed(rosterFor(context, options), name, (found) =>
        takeProfile(context, found, options),
      );
      if (out !== undefined) {
        const path = resolve(context.io.cwd, out);
        const text = options.folded ? foldStacks(result.profile) : `${JSON.stringify(result.profile)}\n`;
        orUsageError(`--out ${out}`, () => writeFileSync(path, text));
        context.io.err(`wrote ${path}\n`);
      }
      if (options.json) printJson(context, result);
      else if (options.folded && options.out === undefined) context.io.out(ownLines(foldStacks(result.profile)));
      else context.io.out(ownLines(describeProfile(result, context.io.columns)));
    });
}

async function takeProfile(
  context: CommandContext,
  name: string,
  options: ProfileCommandOptions,
): Promise<ProfileResult> {
  const durationMs = Math.round(options.seconds * 1_000);
  const totalMs = profileTakesMs(durationMs);
  const client = clientOf(context, options);
  const progress = new Progress(context.io);
  const startMs = performance.now();
  const show = () => {
    const elapsedMs = Math.min(totalMs, performance.now() - startMs);
    progress.update(`profiling ${name}: ${duration(elapsedMs)} of ${duration(totalMs)}`);
  };
  show();
  const timer = setInterval(show, 500);
  try {
    const input = { path: { name }, body: { durationMs } };
    return await client.call("POST /api/nodes/{name}/profile", input, { timeoutMs: totalMs + MARGIN_MS });
  } finally {
    clearInterval(timer);
    progress.clear();
  }
}
