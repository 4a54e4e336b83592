/**
 * Tests that `/api/tests/*` refuses requests unless test runs are enabled, validates its input, and returns the
 * controller's answers unchanged.
 */
import { afterEach, expect, test } from "vitest";
import { FakeTests, testRunOf } from "../test/fake-tests.js";
import { type Harness, openStream, startHarness } from "../test/harness.js";
import type { ClusterSummary, TestCardList, TestRunList } from "./schemas/api-types.js";
import * as schemas from "./schemas/test-schemas.js";

const ROUTES: readonly [method: string, path: string, body?: unknown][] = [
  ["GET", "/api/tests"],
  ["GET", "/api/tests/runs"],
  ["GET", "/api/tests/runs/1"],
  ["POST", "/api/tests/runs", { tests: ["unknown-tag"] }],
  ["DELETE", "/api/tests/runs/1"],
];

let harness: Harness;
afterEach(() => harness.console.close());

const codeOf = async (method: string, path: string, body?: unknown) => {
  const response = method === "GET" ? await harness.call(path) : await harness.post(path, body, method);
  return [path, response.status, (await response.json()).code];
};

test("every route refuses without a test controller, or if the console is read-only", async () => {
  harness = await startHarness();
  for (const [method, path, body] of ROUTES)
    expect(await codeOf(method, path, body)).toEqual([path, 403, "MESH_E_NO_CHAOS"]);
  expect((await harness.get<ClusterSummary>("/api/cluster")).tests).toBeNull();
  await harness.console.close();
  const tests = new FakeTests();
  harness = await startHarness({ tests, readOnly: true });
  for (const [method, path, body] of ROUTES)
    expect(await codeOf(method, path, body)).toEqual([path, 403, "MESH_E_READ_ONLY"]);
  expect([tests.orders, tests.stopped]).toEqual([[], []]);
  expect((await harness.get<ClusterSummary>("/api/cluster")).tests).toBeNull();
});

test("tests, runs and results are passed on unchanged", async () => {
  const tests = new FakeTests();
  const result = { name: "unknown-tag", outcome: "failed", detail: "", reasons: ["taken"], tookMs: 7 } as const;
  tests.held = [
    testRunOf(2),
    testRunOf(1, { state: "failed", tookMs: 9, current: null, results: [result], error: "SIGKILL" }),
  ];
  harness = await startHarness({ tests });
  expect(await harness.get<TestCardList>("/api/tests")).toEqual({ tests: tests.tests() });
  const { runs } = await harness.get<TestRunList>("/api/tests/runs");
  expect(runs).toEqual(tests.held);
  for (const run of runs) schemas.TestRun.parse(run);
  expect(await codeOf("GET", "/api/tests/runs/9")).toEqual(["/api/tests/runs/9", 404, "MESH_E_NO_SUCH_RUN"]);
});

test("a run is started and stopped, and refused if another one is active or a test is unknown", async () => {
  const tests = new FakeTests();
  harness = await startHarness({ tests });
  expect((await harness.post("/api/tests/runs", { tests: ["unknown-tag"], seed: 3 })).status).toBe(201);
  expect((await harness.post("/api/tests/runs", {})).status).toBe(201);
  expect(tests.orders).toEqual([
    { names: ["unknown-tag"], seed: 3 },
    { names: [], seed: undefined },
  ]);
  const path = "/api/tests/runs";
  expect(await codeOf("POST", path, { tests: ["nonsense"] })).toEqual([path, 404, "MESH_E_NO_SUCH_TEST"]);
  for (const wrong of [{ tests: ["../x"] }, { tests: "all" }, { seed: -1 }, { other: 1 }])
    expect((await codeOf("POST", path, wrong))[1]).toBe(400);
  tests.busy = true;
  expect(await codeOf("POST", path, {})).toEqual([path, 409, "MESH_E_TESTS_BUSY"]);
  expect((await harness.post("/api/tests/runs/1", undefined, "DELETE")).status).toBe(200);
  expect(tests.stopped).toEqual([1]);
});

test("the stream's next summary shows that a test run has changed", async () => {
  const tests = new FakeTests();
  harness = await startHarness({ tests });
  const stream = await openStream(harness);
  expect((await stream.next())?.data.cluster.tests).toEqual({ changes: 3 });
  tests.changed = 4;
  const { data } = await stream.until((message) => message.data.cluster?.tests?.changes === 4);
  expect(data.cluster.tests).toEqual({ changes: 4 });
  stream.close();
});
