/**
 * The interfaces through which the console starts chaos runs and test runs. The console only forwards requests and
 * shows results. The implementation starts and ends the processes, injects faults only into the cluster's own nodes,
 * and undoes every fault.
 */
import type { z } from "@hono/zod-openapi";
import type * as chaos from "../schemas/chaos-schemas.js";
import type * as tests from "../schemas/test-schemas.js";

/** Controls chaos runs or test runs. A controller has at most one active run at a time. */
interface RunController<Run> {
  /**
   * Returns a counter that grows whenever a run changes. The mere passing of time, which changes fields such as
   * `ageMs`, does not increase it.
   */
  changes(): number;
  /** Returns the runs, newest first. */
  runs(): readonly Run[];
  run(id: number): Run | undefined;
  /** Resolves when the run is over, and its active fault is undone. Returns undefined if there is no such run. */
  stop(id: number): Promise<Run | undefined>;
  sizes(): Readonly<Record<string, number>>;
}

type Verdict = z.infer<typeof chaos.ChaosVerdict>;
type AlwaysKnown = "fault" | "outcome" | "reasons" | "expects" | "targets";

/**
 * A chaos run as the controller reports it. If a field of a verdict is unknown, it is absent here, whereas the API uses
 * null.
 */
export type ReportedRun = Omit<z.infer<typeof chaos.ChaosRun>, "verdicts"> & {
  readonly verdicts: readonly (Pick<Verdict, AlwaysKnown> & Partial<Verdict>)[];
};

export interface ChaosRequest {
  readonly specs: readonly {
    readonly action: string;
    readonly selector?: string;
    /** The duration of the fault in milliseconds. */
    readonly duration: number;
    readonly schedule?: { readonly every: number; readonly rounds: number };
  }[];
  readonly seed: number | undefined;
  readonly blind: boolean;
}

export interface ReportedEvent {
  readonly severity: "info" | "warn" | "error";
  /** The kind of event, which begins with `chaos.`. */
  readonly kind: string;
  readonly node: string | null;
  readonly mesh: string | null;
  readonly message: string;
}

export interface ChaosController extends RunController<ReportedRun> {
  /** Number of active faults. */
  running(): number;
  faults(): Promise<readonly z.infer<typeof chaos.ChaosFault>[]>;
  /**
   * Whether `wanted` matches a node into which a fault could be injected. `wanted` is a node's name or id, a prefix of
   * either, or a node type.
   */
  hasTarget(wanted: string): Promise<boolean>;
  /** Starts a run, or returns undefined if another run is active. Throws MESH_E_NO_SUCH_FAULT, MESH_E_BAD_OPTION. */
  start(order: ChaosRequest): ReportedRun | undefined;
  /** Undoes the run's active fault early. Returns undefined if there is no such run. */
  revertNow(id: number): ReportedRun | undefined;
  onEvent(listener: (event: ReportedEvent) => void): () => void;
}

export interface TestController extends RunController<z.infer<typeof tests.TestRun>> {
  tests(): readonly z.infer<typeof tests.TestCard>[];
  /** Returns the first of `names` that is not the name of a test. */
  stranger(names: readonly string[]): string | undefined;
  /** Runs all tests if `names` is empty. Returns undefined if another run is not over. */
  start(names: readonly string[], seed?: number): z.infer<typeof tests.TestRun> | undefined;
}
