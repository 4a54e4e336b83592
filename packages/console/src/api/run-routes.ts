/** Routes for chaos runs and test runs. They refuse requests if such runs are disabled or the console is read-only. */
import type { OpenAPIHono, z } from "@hono/zod-openapi";
import type { ChaosRequest, ReportedRun } from "../ports/run-controllers.js";
import type { ChaosSpec } from "../schemas/chaos-schemas.js";
import * as endpoints from "../schemas/chaos-schemas.js";
import { ConsoleError } from "../schemas/errors.js";
import * as testEndpoints from "../schemas/test-schemas.js";
import { type ApiContext, requireEnabled, runOf } from "./context.js";

export function chaosRoutes(routes: OpenAPIHono, { model }: ApiContext): void {
  const controller = () => requireEnabled(model, model.options.chaos);
  const found = (id: number, run: ReportedRun | undefined) => viewOf(runOf(id, run));

  routes.openapi(endpoints.chaosFaults, async (c) => {
    return c.json({ faults: await controller().faults() }, 200);
  });

  routes.openapi(endpoints.chaosRuns, (c) => c.json({ runs: controller().runs().map(viewOf) }, 200));

  routes.openapi(endpoints.chaosRun, (c) => {
    const { id } = c.req.valid("param");
    return c.json(found(id, controller().run(id)), 200);
  });

  routes.openapi(endpoints.chaosStart, async (c) => {
    const { specs, seed, blind } = c.req.valid("json");
    for (const { selector } of specs)
      if (selector !== undefined && !(await controller().hasTarget(selector)))
        throw new ConsoleError("MESH_E_UNKNOWN_NAME", selector);
    const run = controller().start({ specs: specs.map(orderOf), seed, blind });
    if (run === undefined) throw new ConsoleError("MESH_E_CHAOS_BUSY");
    return c.json(viewOf(run), 201);
  });

  routes.openapi(endpoints.chaosRevert, (c) => {
    const { id } = c.req.valid("param");
    return c.json(found(id, controller().revertNow(id)), 200);
  });

  routes.openapi(endpoints.chaosStop, async (c) => {
    const { id } = c.req.valid("param");
    return c.json(found(id, await controller().stop(id)), 200);
  });
}

function orderOf({
  action,
  selector,
  durationMs,
  schedule,
}: z.output<typeof ChaosSpec>): ChaosRequest["specs"][number] {
  return {
    action,
    duration: durationMs,
    ...(selector !== undefined && { selector }),
    ...(schedule !== undefined && { schedule: { every: schedule.everyMs, rounds: schedule.rounds } }),
  };
}

/**
 * A chaos run reports a result, called a verdict, for each injected fault. These are the defaults for fields that a
 * verdict lacks. The API represents an unknown value as null.
 */
const UNKNOWN = {
  withinMs: null,
  witnesses: [],
  waitedMs: null,
  reverted: null,
  healedMs: null,
  notes: null,
  maxConnectionsOpened: null,
  tookMs: null,
  loadPerCore: null,
};

function viewOf(run: ReportedRun) {
  return { ...run, verdicts: run.verdicts.map((verdict) => ({ ...UNKNOWN, ...verdict })) };
}

export function testRoutes(routes: OpenAPIHono, { model }: ApiContext): void {
  const controller = () => requireEnabled(model, model.options.tests);

  routes.openapi(testEndpoints.testCards, (c) => c.json({ tests: controller().tests() }, 200));

  routes.openapi(testEndpoints.testRuns, (c) => c.json({ runs: controller().runs() }, 200));

  routes.openapi(testEndpoints.testRun, (c) => {
    const { id } = c.req.valid("param");
    return c.json(runOf(id, controller().run(id)), 200);
  });

  routes.openapi(testEndpoints.testStart, (c) => {
    const { tests, seed } = c.req.valid("json");
    const stranger = controller().stranger(tests);
    if (stranger !== undefined) throw new ConsoleError("MESH_E_NO_SUCH_TEST", stranger);
    const run = controller().start(tests, seed);
    if (run === undefined) throw new ConsoleError("MESH_E_TESTS_BUSY");
    return c.json(run, 201);
  });

  routes.openapi(testEndpoints.testStop, async (c) => {
    const { id } = c.req.valid("param");
    return c.json(runOf(id, await controller().stop(id)), 200);
  });
}
