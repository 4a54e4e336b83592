/**
 * Measures which costs grow with the age of a mesh. A keeper and a box (an edge device that writes readings) first run
 * with a history of typical size. They then run with ten times as many events, writers, restarts or keys. Only one of
 * these factors changes at a time.
 *
 * `--only events,restarts` selects factors, and `--scale 0.02` shrinks the histories for a quick run. At the full
 * scale, the largest history needs 5 GB in the temporary directory. The measured reads are served from the operating
 * system's page cache, not from the disk.
 */
import { measureBoxes } from "./lib/age/box.mjs";
import { measureKeeper } from "./lib/age/keeper.mjs";
import { goalsOf, tableOfAges, withRatios } from "./lib/age/ratios.mjs";
import { boxSizes, FACTORS, keeperSizes } from "./lib/age/sizes.mjs";

export const title = "What a keeper and a box cost when they are ten times as old";
export const options = { scale: 1, only: FACTORS };
export const optionTypes = {
  scale: { expected: "a number above 0", parse: (word) => (Number(word) > 0 ? Number(word) : undefined) },
  only: {
    expected: `a list of factors with commas; there are ${FACTORS.join(", ")}`,
    parse: (word) => (word.split(",").every((factor) => FACTORS.includes(factor)) ? word.split(",") : undefined),
  },
};
export const tableOf = tableOfAges;

export async function run({ log, options: { scale, only } }) {
  const keepers = {};
  for (const [name, size] of Object.entries(keeperSizes(scale, only))) {
    log(`a keeper with ${size.events} events, ${size.writers} writers, ${size.restarts} restarts, ${size.keys} keys`);
    keepers[name] = { size, costs: await measureKeeper(size) };
  }
  const figures = { keeper: withRatios(keepers) };
  const sizes = boxSizes(scale, only);
  if (Object.keys(sizes).length > 1) {
    log("boxes that append a reading after a pause");
    figures.box = withRatios(await measureBoxes(sizes));
  }
  return { scale, figures, checks: [], goals: goalsOf(figures) };
}
