/**
 * The schemas and endpoints of the tests that the console can run. These tests start their own meshes and use all cores
 * of the machine. The endpoints therefore refuse requests unless the console was started with chaos enabled.
 */
import { z } from "@hono/zod-openapi";
import { body, CHAOS_ACCESS_CODES, create, del, fails, get, idParams } from "./endpoint-parts.js";
import { ageMs, count, seed, slug, unknownOr } from "./schema-parts.js";

export const TestCard = z
  .object({
    name: z.string(),
    /** Completes the sentence "Checks that …". */
    checks: z.string(),
    /** Expected duration on two otherwise idle cores. */
    expectedMs: ageMs,
  })
  .openapi("TestCard");

export const TestCardList = z.object({ tests: z.array(TestCard).readonly() }).openapi("TestCardList");

const MAX_TESTS = 32;

export const TestOrder = z
  .strictObject({
    /**
     * The names of the tests to run. Each runs once, in the order of `GET /api/tests`. An empty array selects all
     * tests.
     */
    tests: z.array(slug).max(MAX_TESTS).default([]),
    /** The seed for all random choices of the test run. If it is omitted, the run picks a seed. */
    seed: seed.optional(),
  })
  .openapi("TestOrder");

export const TestResult = z
  .object({
    name: z.string(),
    outcome: z.enum(["passed", "failed"]),
    /** What was measured, if the test passed. */
    detail: z.string(),
    /** Why the test failed. */
    reasons: z.array(z.string()).readonly(),
    tookMs: ageMs,
  })
  .openapi("TestResult");

export const TestRun = z
  .object({
    id: count,
    /**
     * `stopping` means that the run's processes are being ended. `failed` means that the run's process ended too early;
     * see `error`.
     */
    state: z.enum(["running", "stopping", "done", "stopped", "failed"]),
    tests: z.array(z.string()).readonly(),
    seed: count,
    ageMs,
    tookMs: unknownOr(ageMs),
    /** The test that runs now. Null before the first test and after the run. */
    current: unknownOr(
      z.object({
        test: z.string(),
        elapsedMs: ageMs,
        expectedMs: ageMs,
        /** The last lines of the test's output. */
        progress: z.array(z.string()).readonly(),
      }),
    ),
    results: z.array(TestResult).readonly(),
    counts: z.object({ passed: count, failed: count }),
    error: unknownOr(z.string()),
  })
  .openapi("TestRun");

/** The most recent test runs, newest first. A run that is still in progress is included. */
export const TestRunList = z.object({ runs: z.array(TestRun).readonly() }).openapi("TestRunList");

export const testCards = get("/api/tests", TestCardList, "All tests, with what they check and how long they take", {
  ...fails(...CHAOS_ACCESS_CODES),
});

export const testRuns = get("/api/tests/runs", TestRunList, "The last test runs, newest first", {
  ...fails(...CHAOS_ACCESS_CODES),
});

export const testRun = get("/api/tests/runs/{id}", TestRun, "One test run, with its progress and results", {
  request: { params: idParams },
  ...fails(...CHAOS_ACCESS_CODES, "MESH_E_NO_SUCH_RUN"),
});

export const testStart = create("/api/tests/runs", TestRun, "The new test run", {
  request: { body: body(TestOrder) },
  ...fails(...CHAOS_ACCESS_CODES, "MESH_E_TESTS_BUSY", "MESH_E_NO_SUCH_TEST"),
});

export const testStop = del(
  "/api/tests/runs/{id}",
  TestRun,
  "The processes of the run are ended, and the run has ended",
  {
    request: { params: idParams },
    ...fails(...CHAOS_ACCESS_CODES, "MESH_E_NO_SUCH_RUN"),
  },
);
