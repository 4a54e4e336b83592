/**
 * Shows the current chaos run: its fault, its phase, and which nodes have detected the fault. Buttons revert the fault
 * or stop the run.
 */

import type { ChaosRun, ChaosVerdict } from "@meshwork/console/api-types";
import { durationText } from "../format/texts.js";
import { useCall } from "../hooks/use-api.js";
import { useNow } from "../hooks/use-live.js";
import { Button } from "../parts/fields.js";
import { StopRun } from "../parts/runs.js";
import { FailureNote } from "../parts/section.js";
import { NodeName, NodeNames } from "../parts/texts.js";

export function CurrentRun({ run, receivedAtMs, onDone }: { run: ChaosRun; receivedAtMs: number; onDone: () => void }) {
  const { id, state, current, counts, total, verdicts } = run;
  return (
    <article className="box notice" data-state={state}>
      <header className="row">
        <h3>{current?.fault ?? "preparing…"}</h3>
        <NodeNames names={current?.targets ?? []} between="" />
        <span className="muted">
          fault {Math.min(verdicts.length + 1, total)} of {total}
          {current !== null && current.rounds > 1 && `, round ${current.round} of ${current.rounds}`}
          {verdicts.length > 0 &&
            ` · ${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped so far`}
        </span>
        <div className="row actions end" key={id}>
          {state !== "stopping" && <Revert run={run} />}
          <StopRun kind="chaos" run={run} onDone={onDone} />
        </div>
      </header>
      {current !== null && <Progress current={current} receivedAtMs={receivedAtMs} />}
    </article>
  );
}

function Progress({ current, receivedAtMs }: { receivedAtMs: number; current: NonNullable<ChaosRun["current"]> }) {
  const { phase, elapsedMs, withinMs, witnesses, known } = current;
  const now = useNow();
  const sinceMs = elapsedMs === null ? null : elapsedMs + Math.max(0, now - receivedAtMs);
  const at = PHASES.findIndex((step) => step.phase === phase);
  return (
    <>
      <ol className="row chaos-steps" aria-label="Phases of the fault">
        {PHASES.map((step, index) => (
          <li
            key={step.phase}
            className={`badge ${index < at ? "tone-good" : index === at ? "tone-warn" : "muted"}`}
            aria-current={index === at ? "step" : undefined}
            title={step.means}
          >
            {step.text}
          </li>
        ))}
      </ol>
      <p data-testid="chaos-phase" data-phase={phase} role="status">
        {phase === "waiting" ? "Waiting for the scheduled start." : `${PHASES[at]?.means ?? phase}.`}
      </p>
      {witnesses > 0 && withinMs !== null && (
        <p className="muted">
          <strong>
            {known.filter(({ waitedMs }) => waitedMs !== null).length} of {witnesses}
          </strong>{" "}
          other nodes have detected it (time limit {elapsedText(withinMs)})
          {canRevert(phase) && `; active for ${elapsedText(sinceMs)}`}
        </p>
      )}
      <WaitList witnesses={known} withinMs={withinMs} />
    </>
  );
}

function Revert({ run: { id, current } }: { readonly run: ChaosRun }) {
  const [reverting, revert] = useCall<ChaosRun>();
  return (
    <>
      <Button
        disabled={current === null || !canRevert(current.phase) || reverting.phase === "busy"}
        onClick={() =>
          revert((api, signal) => api.act("POST /api/chaos/runs/{id}/revert", { path: { id } }, { signal }))
        }
        title="Undo this fault now. The run continues with the next fault"
        data-testid="chaos-revert"
      >
        Revert now
      </Button>
      <FailureNote failure={reverting.failure} what="Reverting failed" />
    </>
  );
}

type Phase = NonNullable<ChaosRun["current"]>["phase"];

const PHASES: readonly { readonly phase: Phase; readonly text: string; readonly means: string }[] = [
  { phase: "preparing", text: "prepare", means: "Waiting until every node's directory is correct" },
  { phase: "injecting", text: "inject", means: "Injecting the fault" },
  { phase: "watching", text: "detect", means: "Waiting until all other nodes detect the fault" },
  { phase: "holding", text: "hold", means: "The fault stays active for a while, to check for side effects" },
  { phase: "reverting", text: "revert", means: "Undoing the fault" },
  { phase: "healing", text: "recover", means: "Waiting until every node's directory is correct again" },
  { phase: "checking", text: "check", means: "Waiting for pending messages, to count lost ones" },
];

/** Formats an elapsed time in seconds. Returns an empty string if the time is unknown. */
function elapsedText(elapsedMs: number | null): string {
  return elapsedMs === null ? "" : `${(elapsedMs / 1_000).toFixed(1)} s`;
}

/** Only an active fault can be reverted early. */
function canRevert(phase: Phase): boolean {
  return phase === "watching" || phase === "holding";
}

/**
 * Draws a bar for each node's time to detect the fault, with the slowest node last. A full bar stands for `withinMs`,
 * the time within which nodes must detect the fault.
 */
export function WaitList({ witnesses, withinMs }: { witnesses: ChaosVerdict["witnesses"]; withinMs: number | null }) {
  if (witnesses.length === 0) return null;
  const sorted = [...witnesses].sort((a, b) => (a.waitedMs ?? Infinity) - (b.waitedMs ?? Infinity));
  const fullMs = withinMs ?? Math.max(1, ...witnesses.map(({ waitedMs }) => waitedMs ?? 0));
  return (
    <ul className="waits" aria-label="Detection time of each node">
      {sorted.map(({ name, waitedMs }) => (
        <li key={name} data-testid="chaos-wait" data-waited-ms={waitedMs ?? ""}>
          <span className="cut-front">
            <NodeName name={name} />
          </span>
          <span className="bar" aria-hidden="true">
            {waitedMs !== null && (
              <span className="fill" style={{ width: `${Math.min(100, (waitedMs / fullMs) * 100)}%` }} />
            )}
          </span>
          <span className={waitedMs === null ? "bad num" : "num"}>
            {waitedMs === null ? "not in time" : durationText(waitedMs)}
          </span>
        </li>
      ))}
    </ul>
  );
}
