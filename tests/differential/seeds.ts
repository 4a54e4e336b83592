/**
 * These environment variables select the random seeds of a test run. scripts/test-differential.mjs sets them from its
 * options.
 */
const { MESH_TEST_FULL, MESH_DIFFERENTIAL_SEED, MESH_DIFFERENTIAL_SCRIPTS } = process.env;

/**
 * Returns the random seeds to test with. CI always uses the same seeds, so that only a code change can make CI fail.
 * The full suite uses new seeds in each run.
 */
export function seedsOf(counts: { quick: number; full: number }): number[] {
  const isFull = MESH_TEST_FULL === "1";
  const first = Number(MESH_DIFFERENTIAL_SEED ?? (isFull ? Date.now() % 1_000_000_000 : 1));
  const usualCount = isFull ? counts.full : counts.quick;
  const length = Number(MESH_DIFFERENTIAL_SCRIPTS ?? (MESH_DIFFERENTIAL_SEED === undefined ? usualCount : 1));
  return Array.from({ length }, (_, index) => first + index);
}

export function inBatches(seeds: readonly number[], size: number): number[][] {
  return Array.from({ length: Math.ceil(seeds.length / size) }, (_, at) => seeds.slice(at * size, (at + 1) * size));
}
