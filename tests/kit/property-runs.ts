/**
 * Sets the number of cases for property tests. CI always uses the same cases, so that a test fails only because of a
 * change in the code. The full tests use new cases every time. On a failure, fast-check prints the `seed` and `path`
 * options that reproduce it.
 */
import fc from "fast-check";

const isFull = process.env.MESH_TEST_FULL === "1";
fc.configureGlobal(isFull ? { numRuns: 2_000 } : { numRuns: 100, seed: 1 });
