/**
 * Defines `mesh soak`, which runs a cluster under faults, churn and traffic. The command is implemented in ../../soak.
 */

import { type CommandContext, collect, examples, jsonOption, quantity, usage } from "@meshwork/cli";
import { type Command, Option } from "commander";
import type { SoakFlags } from "../soak/soak-command.js";

const MIN_INTERVAL_MS = 1_000;
const DAY_MS = 86_400_000;
/**
 * The defaults of `--duration`, `--interval` and `--quiet` if `mesh soak` runs with `--accelerated`, in virtual time.
 */
const VIRTUAL = { duration: 4 * DAY_MS, interval: 120_000, quiet: DAY_MS + 3_600_000 } as const;
/** Options that need real processes, and that the simulator therefore does not support. */
const REAL_ONLY = ["faults", "churn", "plantLeak", "lab", "continue"] as const;

function spanOption(flags: string, description: string, defaultMs: number, defaultText: string): Option {
  return new Option(flags, description).argParser(quantity("time")).default(defaultMs, defaultText);
}

export function addSoak(program: Command, context: CommandContext): void {
  const soak = program
    .command("soak")
    .description(
      "run a separate cluster under faults, churn and traffic for a long time, and report leaks and lasting damage",
    )
    .addOption(
      spanOption(
        "--duration <time>",
        "how long to inject faults; the warm-up and the quiet period at the end are extra",
        3_600_000,
        "1h",
      ),
    )
    .option(
      "--seed <n>",
      "seed for all random choices (default: a new one, which is printed)",
      quantity("whole", 0, 2 ** 48),
    )
    .option("--lab", "run each process on its own virtual host, which allows host and link faults (Linux, root)")
    .option("--faults <name,…>", "faults to inject (default: all; without --lab only process faults)", collect)
    .addOption(spanOption("--interval <time>", "time between two faults", 20_000, "20s"))
    .option(
      "--churn <time>",
      "also replace a node by a new one this often; half of the nodes are never replaced",
      quantity("time"),
    )
    .option("--plant-leak", "test the leak detection: let one node leak 4 MB/h")
    .option("--accelerated", "use the simulator: four days of virtual time, a fault every two minutes")
    .option(
      "--quiet <time>",
      "with --accelerated: virtual time without faults at the end (default: 25h)",
      quantity("time"),
    )
    .option("--out <dir>", "directory for state and reports (default: out/soak/<seed>-<time>)")
    .option(
      "--continue <dir>",
      "resume the soak in this directory with its plan; --duration extends it, even after its end",
    )
    .option("--strict", "treat skipped and inconclusive checks as failures")
    .addOption(jsonOption())
    .addHelpText(
      "after",
      examples([
        "mesh soak --duration 1h --seed 42 --churn 10s",
        "mesh soak --duration 5m --interval 10s --json",
        "mesh soak --lab --duration 30m",
        "mesh soak --accelerated --seed 42",
        "mesh soak --continue out/soak/42-2026-01-01T00-00-00 --duration 2h",
        "mesh soak report out/soak/42-2026-01-01T00-00-00",
      ]),
    )
    .action(async (flags: SoakFlags) => {
      if (flags.interval < MIN_INTERVAL_MS) throw usage("--interval must be at least 1s");
      if (flags.churn !== undefined && flags.churn < MIN_INTERVAL_MS) throw usage("--churn must be at least 1s");
      if (flags.accelerated === true) {
        const stranger = REAL_ONLY.find((name) => flags[name] !== undefined);
        if (stranger !== undefined)
          throw usage(`--accelerated cannot be combined with --${stranger === "plantLeak" ? "plant-leak" : stranger}`);
        const given = (name: "duration" | "interval") =>
          soak.getOptionValueSource(name) === "default" ? VIRTUAL[name] : flags[name];
        const { acceleratedCommand } = await import("../soak/accelerated-command.js");
        const quiet = flags.quiet ?? VIRTUAL.quiet;
        const all = { ...flags, duration: given("duration"), interval: given("interval"), quiet };
        context.setExitCode(await acceleratedCommand(context, all));
        return;
      }
      if (flags.quiet !== undefined) throw usage("--quiet needs --accelerated");
      // Import this module on demand, because no other command needs it.
      const { soakCommand } = await import("../soak/soak-command.js");
      const isPlanned = soak.getOptionValueSource("duration") === "default";
      context.setExitCode(await soakCommand(context, isPlanned ? flags : { ...flags, further: flags.duration }));
    });
  soak
    .command("report")
    .description("show what a soak has found so far")
    .argument("<dir>", "directory of the soak")
    .option("--strict", "treat skipped and inconclusive checks as failures")
    .addOption(jsonOption())
    .action(async (dir: string, flags: { readonly json?: boolean; readonly strict?: boolean }) => {
      const { reportCommand } = await import("../soak/soak-command.js");
      // Merge in the options of the parent command, `mesh soak`, which also has `--json` and `--strict`. The commander
      // library assigns these flags to the parent if they come before the argument `<dir>`.
      context.setExitCode(reportCommand(context, dir, { ...soak.opts<SoakFlags>(), ...flags }));
    });
}
