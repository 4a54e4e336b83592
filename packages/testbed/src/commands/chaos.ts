/** `mesh chaos`: injects faults into some nodes of a cluster, and checks what the other nodes detect. */
import { detectAbilities, FAULTS, isOwned, readLedgers, removeLeftOvers, runSpecs } from "@meshwork/chaos";
import { type CommandContext, EXIT, examples, jsonOption, printJson, quantity, until, usage } from "@meshwork/cli";
import { signalExactly } from "@meshwork/telemetry/process";
import type { Command } from "commander";
import { type AttachFlags, attachedClient, listAttached, runAttached, stopAttached } from "./chaos-attached.js";
import { type ChaosOrder, type OrderFlags, orderFromFlags, orderFromReport } from "./chaos-order.js";
import { finishChaos, originOf, printFaults, printVerdict, type ReportFlags } from "./chaos-report.js";

type RunFlags = OrderFlags & AttachFlags & ReportFlags;

const DEFAULT_REPORT = "out/chaos/report.json";
const STOP_WAIT_MS = 60_000;

export function addChaos(program: Command, context: CommandContext): void {
  const chaos = program
    .command("chaos")
    .description("inject faults into a cluster and check what the other nodes detect")
    .addHelpText(
      "after",
      examples([
        "mesh chaos list",
        "mesh chaos run kill-node",
        "mesh chaos run --all --strict --json",
        "mesh up --chaos            # in another terminal, then:",
        "mesh chaos run kill-node --target mesh2 --attach .mesh",
      ]),
    );
  withAttach(chaos.command("list"))
    .description("list the faults, whether they are available, and what every other node must detect")
    .addOption(jsonOption())
    .action(async (flags: AttachFlags) => {
      if (flags.attach === undefined) list(context, flags.json === true);
      else await listAttached(context, attachedClient(context, flags), flags.json === true);
    });
  withAttach(chaos.command("run"))
    .description("inject faults into a temporary cluster of 18 nodes, or with --attach into a running cluster")
    .argument("[fault...]", "names from `mesh chaos list`")
    .option("--all", "run all faults, one after the other")
    .option("--spec <file>", "JSON file with one spec or a list: which faults, on which nodes and when")
    .option("--target <name>", "node to hit: its name or the start of it, its id or a type (default: random)")
    .option("--for <time>", "minimum duration of each fault (default: 5s)", quantity("time"))
    .option("--seed <n>", "seed for all random choices (default: the current time)", quantity("whole", 0, 2 ** 32 - 1))
    .option("--blind", "test the checks: hide the faults from the nodes, so that every fault must fail")
    .option("--no-lab", "use loopback instead of a network lab; only process faults are then available")
    .option("--strict", "treat skipped faults as failures")
    .option("--out <file>", "file for the report", DEFAULT_REPORT)
    .addOption(jsonOption())
    .action((names: string[], flags: RunFlags) => runCommand(context, names, flags));
  withAttach(chaos.command("replay"))
    .description("repeat a run from its report, with the same specs and the same seed")
    .argument("<report>", "report file of `mesh chaos run`")
    .option("--strict", "treat skipped faults as failures")
    .option("--out <file>", "file for the new report", DEFAULT_REPORT)
    .addOption(jsonOption())
    .action((path: string, flags: RunFlags) => runOrder(context, orderFromReport(path, flags, context.io.cwd), flags));
  withAttach(chaos.command("stop"))
    .description("stop running chaos, undo its faults and clean up after crashed runs")
    .addOption(jsonOption())
    .action(async (flags: AttachFlags) => {
      if (flags.attach === undefined) await stop(context, flags.json === true);
      else await stopAttached(context, attachedClient(context, flags), flags.json === true);
    });
}

function withAttach(command: Command): Command {
  return command
    .option("--attach <url>", "use a running `mesh up --chaos`: URL of its console, or its data directory")
    .option("--token <token>", "token of the console in --attach (default: MESH_CONSOLE_TOKEN, then console.json)");
}

function list(context: CommandContext, json: boolean): void {
  const abilities = detectAbilities();
  const lines = FAULTS.map(({ name, summary, expects, withinMs, needs }) => {
    return { name, summary, expects, withinMs, missing: needs.filter((need) => !abilities[need].ok) };
  });
  printFaults(context, lines, json, ({ missing }) => (missing.length === 0 ? "yes" : `no: ${missing.join(", ")}`));
}

async function runCommand(context: CommandContext, names: readonly string[], flags: RunFlags): Promise<void> {
  const given = [flags.all === true, names.length > 0, flags.spec !== undefined].filter(Boolean).length;
  if (given !== 1) throw usage("give either fault names, --all or --spec");
  if (flags.spec !== undefined && (flags.target !== undefined || flags.for !== undefined))
    throw usage("--target and --for cannot be combined with --spec: write selector and duration into the spec");
  if (flags.attach !== undefined && flags.lab === false)
    throw usage("--no-lab cannot be combined with --attach: it starts a cluster, --attach uses a running one");
  await runOrder(context, orderFromFlags(names, flags, context.io.cwd), flags);
}

async function runOrder(context: CommandContext, order: ChaosOrder, flags: RunFlags): Promise<void> {
  if (flags.attach !== undefined) return runAttached(context, attachedClient(context, flags), order, flags);
  const signal = context.io.untilInterrupted();
  const origin = originOf(order);
  const report = await runSpecs({
    ...order,
    signal,
    log: (line) => context.io.err(`${line}\n`),
    onVerdict: (verdict) => printVerdict(context, verdict, flags.json === true),
  });
  finishChaos(context, report, origin, flags, signal.aborted);
}

async function stop(context: CommandContext, json: boolean): Promise<void> {
  const ofRuns = () => readLedgers().filter((ledger) => isOwned(ledger) && ledger.cluster !== true);
  const owners = ofRuns().flatMap(({ owner }) =>
    owner !== undefined && signalExactly(owner.pid, owner.startTime, "SIGINT") ? [owner.pid] : [],
  );
  const running = () => ofRuns().length;
  await until(() => running() === 0, STOP_WAIT_MS);
  const left = [...(await removeLeftOvers()), ...(running() > 0 ? [`${running()} unfinished runs`] : [])];
  if (json) printJson(context, { stopped: owners, left });
  else {
    const problem = left.length === 0 ? "" : `; could not remove ${left.join(", ")}`;
    context.io.out(`stopped ${owners.length} ${owners.length === 1 ? "run" : "runs"}${problem}\n`);
  }
  context.setExitCode(left.length === 0 ? EXIT.ok : EXIT.failed);
}
