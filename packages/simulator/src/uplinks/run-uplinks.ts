/** Runs one schedule in which a slow uplink or a slow keeper makes streams fail again and again. */
import { VirtualMesh } from "@meshwork/events/testing";
import { moveLargeEvents, TRANSFERS } from "./large-events.js";
import { overloadKeeper } from "./slow-keeper.js";

export interface UplinksResult {
  readonly failure: string | undefined;
  readonly faults: Readonly<Record<string, number>>;
}

/** This many seeds in a row run each scenario once with members and once with leaves. */
export const UPLINK_SCENARIOS = 2 * (TRANSFERS.length + 1);

export async function runUplinks({ seed }: { readonly seed: number }): Promise<UplinksResult> {
  const faults: Record<string, number> = {};
  const isLeaf = seed % 2 === 1;
  const transfer = TRANSFERS[Math.floor((seed % UPLINK_SCENARIOS) / 2)];
  const run = async (mesh: VirtualMesh) => {
    if (transfer === undefined) faults["streams at a slow keeper"] = await overloadKeeper(mesh, isLeaf);
    else faults.outages = await moveLargeEvents(mesh, { transfer, isLeaf });
  };
  const failure = await VirtualMesh.test(run, seed).catch((error) => `${transfer ?? "slow keeper"}: ${error}`);
  return { failure: failure ?? undefined, faults };
}
