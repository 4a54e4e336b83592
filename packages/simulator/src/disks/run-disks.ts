/** Runs one schedule in which a single machine depends on its own disk. The seed also chooses the scenario. */

import { Cases, type PromiseCounts } from "../excuses.js";
import { runBackup } from "./backups.js";
import { DISK_FAULTS, type DiskFault } from "./planted-faults.js";
import { runReadOnlyCard } from "./read-only-card.js";
import { runSmallFiles } from "./small-files.js";

const SCENARIOS = Object.entries({ backup: runBackup, "read-only": runReadOnlyCard, "small-files": runSmallFiles });

export interface DisksOptions {
  readonly seed: number;
  /** Plants a bug by disabling one safeguard of the real code, to prove that a check notices it. */
  readonly omit?: DiskFault | undefined;
}

export interface DisksResult {
  readonly failure: string | undefined;
  readonly promises: PromiseCounts;
  readonly faults: Readonly<Record<string, number>>;
}

export async function runDisks({ seed, omit }: DisksOptions): Promise<DisksResult> {
  const [name, run] = SCENARIOS[seed % SCENARIOS.length]!;
  const restore = omit && DISK_FAULTS[omit]();
  const cases = new Cases();
  const findings = await run(Math.ceil(seed / SCENARIOS.length), cases).finally(restore);
  return {
    failure: findings.length === 0 ? undefined : `${name}: ${findings.join("; ")}`,
    faults: { [name]: 1 },
    promises: cases.counts,
  };
}
