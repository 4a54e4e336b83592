/** Schemas and endpoints of chaos runs. All endpoints refuse unless the console was started with chaos enabled. */
import { z } from "@hono/zod-openapi";
import {
  ANY_CONFLICT,
  body,
  CHAOS_ACCESS_CODES,
  create,
  del,
  fails,
  get,
  idParams,
  post,
  SUPERVISOR_CODES,
} from "./endpoint-parts.js";
import { ageMs, count, seed, slug, unknownOr } from "./schema-parts.js";

export const ChaosFault = z
  .object({
    name: z.string(),
    summary: z.string(),
    /** Describes what the other nodes must detect after this fault is injected. */
    expects: z.string(),
    /** The deadline for detecting the fault, counted from the injection. */
    withinMs: ageMs,
    /**
     * The deadline for recovery, counted from when the fault is undone. By then, no node's directory may have missing
     * or surplus members.
     */
    healedWithinMs: ageMs,
    /** The capabilities that the environment needs in order to inject this fault, such as `namespaces`. */
    needs: z.array(z.string()).readonly(),
    /** Why the fault is impossible in this cluster. Null if it is possible. */
    obstacle: unknownOr(z.string()),
  })
  .openapi("ChaosFault");

export const ChaosFaultList = z.object({ faults: z.array(ChaosFault).readonly() }).openapi("ChaosFaultList");

const MAX_SPECS = 32;
const MAX_ROUNDS = 100;
/** The most faults in one run, over all its rounds. */
const MAX_VERDICTS = 200;

/** One kind of fault in a run: the target, the action, its duration and its schedule. */
export const ChaosSpec = z
  .strictObject({
    /**
     * Selects the target node by its name, its id, a prefix of either, or its type. By default, the target is chosen at
     * random, using the random seed of the chaos run.
     */
    selector: z
      .string()
      .regex(/^[a-z0-9][a-z0-9.-]{0,255}$/)
      .optional(),
    /** The name of a fault. */
    action: slug,
    /** The minimum duration of the fault. */
    durationMs: z.number().int().min(0).max(600_000).default(5_000),
    /**
     * Repeats the fault until it has run `rounds` times. The rounds are scheduled `everyMs` apart. If another fault is
     * active when a round is due, the round waits until that fault is over.
     */
    schedule: z
      .strictObject({
        everyMs: z.number().int().min(1_000).max(86_400_000),
        rounds: z.number().int().min(1).max(MAX_ROUNDS),
      })
      .optional(),
  })
  .openapi("ChaosSpec");

export const ChaosOrder = z
  .strictObject({
    /**
     * The run injects one fault at a time, in the order in which the faults are due. Faults that are due at the same
     * time run in the order of this array.
     */
    specs: z.array(ChaosSpec).min(1).max(MAX_SPECS),
    /** Seed of everything random in the run. Without it the run picks one. */
    seed: seed.optional(),
    /**
     * A self-test of the chaos run. If true, the detection of faults is disabled when a fault is injected, so every
     * verdict must be `failed`.
     */
    blind: z.boolean().default(false),
  })
  .refine(
    ({ specs }) => specs.reduce((sum, { schedule }) => sum + (schedule?.rounds ?? 1), 0) <= MAX_VERDICTS,
    `a run has at most ${MAX_VERDICTS} faults over all its rounds`,
  )
  .openapi("ChaosOrder");

const waits = z.object({ p50: ageMs, p99: ageMs, max: ageMs });
const witness = z.object({
  name: z.string(),
  /**
   * The time from the injection until the node's directory or counters showed the fault. Null if the node missed the
   * deadline.
   */
  waitedMs: unknownOr(ageMs),
});

export const ChaosVerdict = z
  .object({
    fault: z.string(),
    outcome: z.enum(["passed", "failed", "skipped"]),
    /** Why the check of this fault failed or was skipped. */
    reasons: z.array(z.string()).readonly(),
    expects: z.string(),
    targets: z.array(z.string()).readonly(),
    withinMs: unknownOr(ageMs),
    /** The other nodes that had to detect the fault. */
    witnesses: z.array(witness).readonly(),
    /** The distribution of detection times among the nodes that detected the fault. Null if no node did. */
    waitedMs: unknownOr(waits),
    /** Whether the fault was undone. Null if nothing was injected. */
    reverted: unknownOr(z.boolean()),
    /**
     * The time from undoing the fault until every directory was correct again. Null if the mesh missed the deadline for
     * recovery.
     */
    healedMs: unknownOr(ageMs),
    /** Counts the test messages that were sent during the fault, by outcome. */
    notes: unknownOr(z.object({ acknowledged: count, failed: count, lost: count, doubled: count })),
    /** The most connections that a single node opened during the fault. */
    maxConnectionsOpened: unknownOr(count),
    tookMs: unknownOr(ageMs),
    /** The number of runnable processes per core. Above 2 or 3, delays come from the machine and not from the mesh. */
    loadPerCore: unknownOr(z.number().nonnegative()),
  })
  .openapi("ChaosVerdict");

export const ChaosRun = z
  .object({
    id: count,
    /**
     * `stopping` means that the active fault is being undone. `failed` means that the run could not continue; see
     * `error`.
     */
    state: z.enum(["running", "stopping", "done", "stopped", "failed"]),
    specs: z
      .array(
        z.object({
          action: z.string(),
          /** Selects the fault's target node. Null if the run picks the target at random. */
          selector: unknownOr(z.string()),
          durationMs: ageMs,
          everyMs: ageMs,
          rounds: count,
        }),
      )
      .readonly(),
    /** Number of faults over all rounds. */
    total: count,
    seed: count,
    blind: z.boolean(),
    ageMs,
    tookMs: unknownOr(ageMs),
    /** The fault that is in progress. If `phase` is `waiting`, it is the next fault. Null after the run. */
    current: unknownOr(
      z.object({
        fault: z.string(),
        round: count,
        rounds: count,
        phase: z.enum(["preparing", "injecting", "watching", "holding", "reverting", "healing", "checking", "waiting"]),
        targets: z.array(z.string()).readonly(),
        /** The time since the fault was injected. */
        elapsedMs: unknownOr(ageMs),
        withinMs: unknownOr(ageMs),
        witnesses: count,
        /**
         * The nodes whose result is already known: each has either detected the fault, or failed to detect it in time.
         */
        known: z.array(witness).readonly(),
      }),
    ),
    verdicts: z.array(ChaosVerdict).readonly(),
    counts: z.object({ passed: count, failed: count, skipped: count }),
    error: unknownOr(z.object({ code: z.string(), message: z.string() })),
  })
  .openapi("ChaosRun");

/** The most recent chaos runs, newest first. A run that is still in progress is included. */
export const ChaosRunList = z.object({ runs: z.array(ChaosRun).readonly() }).openapi("ChaosRunList");

export const chaosFaults = get(
  "/api/chaos/faults",
  ChaosFaultList,
  "All faults, and why some are not possible in this cluster",
  {
    ...fails(...CHAOS_ACCESS_CODES, ...SUPERVISOR_CODES, ANY_CONFLICT),
  },
);

export const chaosRuns = get("/api/chaos/runs", ChaosRunList, "The last chaos runs, newest first", {
  ...fails(...CHAOS_ACCESS_CODES),
});

export const chaosRun = get("/api/chaos/runs/{id}", ChaosRun, "One chaos run, with its progress and results", {
  request: { params: idParams },
  ...fails(...CHAOS_ACCESS_CODES, "MESH_E_NO_SUCH_RUN"),
});

export const chaosStart = create("/api/chaos/runs", ChaosRun, "The new chaos run", {
  request: { body: body(ChaosOrder) },
  ...fails(
    ...CHAOS_ACCESS_CODES,
    ...SUPERVISOR_CODES,
    "MESH_E_CHAOS_BUSY",
    "MESH_E_NO_SUCH_FAULT",
    "MESH_E_UNKNOWN_NAME",
    ANY_CONFLICT,
  ),
});

export const chaosRevert = post(
  "/api/chaos/runs/{id}/revert",
  ChaosRun,
  "The active fault is undone now and judged as it stands; the run continues",
  {
    request: { params: idParams },
    ...fails(...CHAOS_ACCESS_CODES, "MESH_E_NO_SUCH_RUN"),
  },
);

export const chaosStop = del("/api/chaos/runs/{id}", ChaosRun, "The active fault is undone, and the run has ended", {
  request: { params: idParams },
  ...fails(...CHAOS_ACCESS_CODES, "MESH_E_NO_SUCH_RUN"),
});
