/** The heading of a chaos or test run: its number, results, options and age. */

import type { ChaosRun, TestRun } from "@meshwork/console/api-types";
import type { ReactNode } from "react";
import { durationText } from "../format/texts.js";
import { useCall } from "../hooks/use-api.js";
import { Button } from "./fields.js";
import { FailureNote } from "./section.js";
import { Age } from "./texts.js";

export interface RunHeadProps {
  readonly run: ChaosRun | TestRun;
  readonly receivedAtMs: number;
  /** The text that describes the options with which the chaos run or test run was started. */
  readonly children: ReactNode;
}

export function RunHead({ run, receivedAtMs, children }: RunHeadProps) {
  const { passed, failed, skipped } = { skipped: 0, ...run.counts };
  return (
    <div className="row">
      <h3>Run {run.id}</h3>
      <span>
        {run.state !== "done" && <span className="badge">{run.state}</span>}{" "}
        <span className={passed > 0 ? "good" : "muted"}>{passed} passed</span>,{" "}
        <span className={failed > 0 ? "bad" : "muted"}>{failed} failed</span>
        {skipped > 0 && <span className="muted">, {skipped} skipped</span>}
      </span>
      <span className="muted">
        {children}
        {run.tookMs !== null && `, took ${durationText(run.tookMs)}`}
      </span>
      <span className="end small muted">
        started <Age ageMs={run.ageMs} receivedAtMs={receivedAtMs} /> ago
      </span>
    </div>
  );
}

/**
 * The timeout for stopping a run. The console may have to wait until a killed node is ready again, or until the
 * processes of a test have ended.
 */
const STOP_MS = 60_000;

interface StopRunProps {
  readonly kind: "chaos" | "tests";
  readonly run: { readonly id: number; readonly state: string };
  readonly onDone: () => void;
}

/** Stops a chaos or test run. It needs no confirmation, because stopping undoes what the run has done. */
export function StopRun({ kind, run, onDone }: StopRunProps) {
  const [stopping, stop] = useCall<void>();
  return (
    <>
      {stopping.phase === "busy" || run.state === "stopping" ? (
        <span role="status">stopping…</span>
      ) : (
        <Button
          onClick={() =>
            stop((api, signal) =>
              api
                .act(`DELETE /api/${kind}/runs/{id}`, { path: { id: run.id } }, { signal, timeoutMs: STOP_MS })
                .then(() => onDone()),
            )
          }
          title="End the run now and undo its effects"
          data-testid={`${kind}-stop`}
        >
          Stop the run
        </Button>
      )}
      <FailureNote failure={stopping.failure} what="Stopping the run failed" />
    </>
  );
}

/** Splits a list of chaos runs or test runs into the run that is in progress and the runs that have ended. */
export function partedRuns<R extends { readonly id: number; readonly tookMs: number | null }>(runs: readonly R[] = []) {
  const current = runs.find(({ tookMs }) => tookMs === null) ?? null;
  return { current, past: runs.filter((run) => run !== current) };
}
