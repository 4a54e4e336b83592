/** Runs one schedule of a shop: a kitchen with its displays, or a tablet for which the completeness check waits. */
import { VirtualMesh } from "@meshwork/events/testing";
import { OUTAGES, runKitchen } from "./kitchen.js";
import { runTablet } from "./tablet.js";

interface ShopsResult {
  readonly failure: string | undefined;
  readonly faults: Readonly<Record<string, number>>;
}

export async function runShops({ seed }: { readonly seed: number }): Promise<ShopsResult> {
  const faults: Record<string, number> = {};
  const run = async (mesh: VirtualMesh): Promise<void> => {
    const { random } = mesh;
    const kitchen = { outage: random.pick(OUTAGES), isLeaf: random.chance(0.5), startsOffline: random.chance(0.5) };
    const isKitchen = seed % 2 === 0;
    faults[isKitchen ? `keeper ${kitchen.outage}` : "mishaps of a tablet"] = 1;
    const findings = await (isKitchen ? runKitchen(mesh, kitchen) : runTablet(mesh, kitchen.isLeaf));
    if (findings.length > 0) throw new Error(findings.join("; "));
  };
  return { failure: (await VirtualMesh.test(run, seed).catch(String)) ?? undefined, faults };
}
