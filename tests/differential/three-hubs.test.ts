/** Tests that three hubs and their subscribers agree on the retained messages after network partitions. */
import { afterAll, beforeAll, describe, test } from "vitest";
import { generateScript } from "./generator.js";
import { cuttingProblem, LinkedHubs } from "./linked-hubs.js";
import { inBatches, seedsOf } from "./seeds.js";
import { SpreadScript } from "./spread-script.js";

/**
 * The number of randomly generated MQTT test scripts that run together on the same three hubs, and go through the same
 * network partitions.
 */
const SCRIPTS_PER_BATCH = 25;
/**
 * The hub that is cut off during each of a script's four parts. No hub is cut off during the first and the last part.
 */
const CUT_OFF = [undefined, 2, 0, undefined];
const problem = cuttingProblem();

for (const seeds of inBatches(seedsOf({ quick: 5, full: 200 }), SCRIPTS_PER_BATCH)) {
  describe("three hubs agree on retained messages", () => {
    const runs = new Map<number, SpreadScript>();
    /**
     * The error of each failed test script, keyed by the random seed that generated the script. A failed script skips
     * its remaining steps, and its test reports the error. The other scripts go on.
     */
    const errors = new Map<number, unknown>();
    let hubs: LinkedHubs | undefined;

    beforeAll(async () => {
      if (problem !== undefined) return;
      hubs = new LinkedHubs();
      await hubs.start();
      for (const seed of seeds) runs.set(seed, new SpreadScript(generateScript(seed), hubs));
      for (const [part, hub] of CUT_OFF.entries()) {
        if (hub === undefined) hubs.heal();
        else hubs.cutOff(hub);
        const play = (seed: number) => runs.get(seed)!.playPart(part, CUT_OFF.length);
        const healthy = seeds.filter((seed) => !errors.has(seed));
        await Promise.all(healthy.map((seed) => play(seed).catch((error) => errors.set(seed, error))));
        if (hub !== undefined) await hubs.untilCutIsNoticed(hub);
      }
    });

    afterAll(async () => {
      for (const run of runs.values()) run.end();
      await hubs?.stop();
    });

    test.concurrent.for(seeds)("seed %i", async (seed, { skip }) => {
      if (problem !== undefined) skip(problem);
      const run = runs.get(seed)!;
      try {
        if (errors.has(seed)) throw errors.get(seed);
        await run.judge();
      } catch (error) {
        throw run.explain(error as Error);
      }
    });
  });
}
