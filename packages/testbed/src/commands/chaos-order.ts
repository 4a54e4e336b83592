/**
 * Describes a chaos run: the faults to inject (`specs`) and the run's options. They come from the command line. For
 * `mesh chaos replay`, they come from the report of an earlier run.
 */
import { resolve } from "node:path";
import { defined } from "@meshwork/base";
import { type ChaosSpec, FAULTS } from "@meshwork/chaos";
import { commandLine, orUsageError } from "@meshwork/cli";
import { readTextFile } from "@meshwork/node";

export interface ChaosOrder {
  /**
   * The command line that repeats the run. If it contains a console's URL, the access token has been removed from that
   * URL.
   */
  readonly command: string;
  readonly specs: readonly ChaosSpec[];
  readonly seed?: number;
  readonly blind?: boolean;
  /** False if the run's nodes communicate over loopback instead of the virtual network of a lab. */
  readonly lab?: false;
}

export interface OrderFlags {
  readonly all?: boolean;
  readonly spec?: string;
  readonly target?: string;
  readonly for?: number;
  readonly seed?: number;
  readonly blind?: boolean;
  readonly lab?: boolean;
  readonly attach?: string;
}

/**
 * Builds a `ChaosOrder` from the command line. Throws MESH_E_USAGE if `--spec` is not a JSON file. The descriptions of
 * the faults (`specs`) are validated later, by `planOf`.
 */
export function orderFromFlags(names: readonly string[], flags: OrderFlags, cwd: string): ChaosOrder {
  const { all, spec, target, for: forMs, seed, blind, lab, attach } = flags;
  const options = { all, spec, target, for: forMs === undefined ? undefined : `${forMs}ms`, seed, blind };
  const ofEach = defined({ selector: target, duration: forMs });
  const actions = all === true ? FAULTS.map(({ name }) => name) : names;
  return {
    command: commandLine(["mesh chaos run", ...names], {
      ...options,
      "no-lab": lab === false,
      attach: withoutToken(attach),
    }),
    specs:
      spec === undefined
        ? actions.map((action) => ({ action, ...ofEach }))
        : orUsageError(`--spec ${spec}`, () => [JSON.parse(readTextFile(resolve(cwd, spec)))].flat()),
    ...defined({ seed, blind }),
    ...(lab === false ? { lab } : {}),
  };
}

/**
 * Reads the report of a chaos run, and builds a `ChaosOrder` that repeats that run. The faults normally come from the
 * report's `specs`. If that field is missing, their names are taken from the report's results (`verdicts`). Throws
 * MESH_E_USAGE if the file is not a report.
 */
export function orderFromReport(path: string, { attach }: OrderFlags, cwd: string): ChaosOrder {
  return orUsageError(`${path} is not a report of \`mesh chaos run\``, () => {
    const { seed, verdicts, specs, blind, lab } = JSON.parse(readTextFile(resolve(cwd, path)));
    if (typeof seed !== "number" || !Array.isArray(verdicts)) throw new Error("the seed or the verdicts are missing");
    return {
      command: commandLine(["mesh chaos replay", path], { attach: withoutToken(attach) }),
      specs: Array.isArray(specs) ? specs : verdicts.map(({ fault }: { fault: string }) => ({ action: fault })),
      seed,
      ...(blind === true ? { blind } : {}),
      ...(lab === false ? { lab } : {}),
    };
  });
}

/** Reduces a console's URL to its origin, because the URL may contain the token. */
function withoutToken(attach: string | undefined): string | undefined {
  return attach !== undefined && /^https?:/.test(attach) ? new URL(attach).origin : attach;
}
