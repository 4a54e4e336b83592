/** Runs one schedule in which a slow uplink or a slow keeper makes streams fail again and again. */
import { VirtualMesh } from "@meshwork/events/testing";
import { Cases, type PromiseCounts } from "../excuses.js";
import { moveLargeEvents, TRANSFERS } from "./large-events.js";
import { deriveLargeResults } from "./large-results.js";
import { overloadKeeper } from "./slow-keeper.js";

export interface UplinksResult {
  readonly failure: string | undefined;
  readonly promises: PromiseCounts;
  readonly faults: Readonly<Record<string, number>>;
}

/** This many seeds in a row run each scenario twice: with members, and with leaves if a leaf can play the part. */
export const UPLINK_SCENARIOS = 2 * (TRANSFERS.length + 2);

export async function runUplinks({ seed }: { readonly seed: number }): Promise<UplinksResult> {
  const faults: Record<string, number> = {};
  const cases = new Cases();
  const isLeaf = seed % 2 === 1;
  const scenario = ([...TRANSFERS, "slow keeper", "derive"] as const)[Math.floor((seed % UPLINK_SCENARIOS) / 2)]!;
  const run = async (mesh: VirtualMesh) => {
    if (scenario === "slow keeper") faults["streams at a slow keeper"] = await overloadKeeper(mesh, isLeaf);
    else if (scenario === "derive") faults.outages = await deriveLargeResults(mesh, seed % 2 === 1, cases);
    else faults.outages = await moveLargeEvents(mesh, { transfer: scenario, isLeaf });
  };
  const failure = await VirtualMesh.test(run, seed).catch((error) => `${scenario}: ${error}`);
  return { failure: failure ?? undefined, faults, promises: cases.counts };
}
