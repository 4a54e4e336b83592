/**
 * The Chaos tab, which injects faults into running nodes. It shows the current run, the results of earlier runs, and
 * the available faults.
 */

import type { ChaosFault, ChaosRun, ChaosVerdict } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { useState } from "react";
import { NotAllowed } from "../actions/not-allowed.js";
import { countText, durationText } from "../format/texts.js";
import { useApi } from "../hooks/use-api.js";
import { Button } from "../parts/fields.js";
import { partedRuns, RunHead } from "../parts/runs.js";
import { FailureNote, Section } from "../parts/section.js";
import { AsOf, LinkedText, NodeNames } from "../parts/texts.js";
import type { TabProps } from "../state/live-state.js";
import { num, RowHead, Table } from "../tables/table.js";
import { CurrentRun, WaitList } from "./current-run.js";
import { RunDialog } from "./run-dialog.js";

export function ChaosTab({ data }: TabProps) {
  const cluster = data.cluster.value;
  const { chaos } = cluster;
  const faults = useApi(chaos === null ? null : targetOf("GET /api/chaos/faults"));
  const runs = useApi(chaos === null ? null : targetOf("GET /api/chaos/runs"), chaos?.changes);
  const [requested, setRequested] = useState<readonly ChaosFault[] | null>(null);
  if (chaos === null)
    return (
      <NotAllowed cluster={cluster} what="inject faults" title="Chaos is disabled for this cluster">
        Faults disrupt running nodes, so you have to allow them: start the cluster with <code>mesh up --chaos</code>. To
        run all nineteen faults on a separate test cluster, use <code>mesh chaos run --all</code>.
      </NotAllowed>
    );
  const { current, past } = partedRuns(runs.data?.runs);
  const shown = current === null ? past : [...(current.verdicts.length > 0 ? [current] : []), ...past];
  return (
    <>
      <Section title="Current run" aside={<AsOf receivedAtMs={runs.data === null ? null : runs.receivedAtMs} />}>
        <FailureNote failure={runs.failure} what="Could not load the runs" />
        {current === null ? (
          <p className="muted" data-testid="chaos-idle">
            No chaos run in progress.
          </p>
        ) : (
          <CurrentRun run={current} receivedAtMs={runs.receivedAtMs} onDone={runs.refresh} />
        )}
      </Section>
      {shown.length > 0 && (
        <Section title="Results" aside="according to the other nodes' directories">
          <RunList runs={shown} receivedAtMs={runs.receivedAtMs} />
        </Section>
      )}
      <Section title="Faults" aside={<AsOf receivedAtMs={faults.data === null ? null : faults.receivedAtMs} />}>
        <FailureNote failure={faults.failure} what="Could not load the faults" />
        {faults.data !== null && (
          <FaultTable faults={faults.data.faults} busy={current !== null} onRun={(chosen) => setRequested(chosen)} />
        )}
      </Section>
      {requested !== null && (
        <RunDialog
          faults={requested}
          nodes={[...data.nodes.values()].map(({ value }) => value)}
          onClose={() => setRequested(null)}
          onStarted={runs.refresh}
        />
      )}
    </>
  );
}

interface FaultTableProps {
  readonly faults: readonly ChaosFault[];
  /** True while a chaos run is in progress. No other run can start during that time. */
  readonly busy: boolean;
  readonly onRun: (faults: readonly ChaosFault[]) => void;
}

/**
 * Lists all faults with their expected effects. Faults that are impossible in this cluster are listed separately, with
 * the reason.
 */
function FaultTable({ faults, busy, onRun }: FaultTableProps) {
  const possible = faults.filter(({ obstacle }) => obstacle === null);
  const others = faults.filter(({ obstacle }) => obstacle !== null);
  const runAll = {
    text: (
      <Button onClick={() => onRun(possible)} disabled={busy}>
        Run all {possible.length}…
      </Button>
    ),
  };
  return (
    <>
      {possible.length > 0 && (
        <Table
          heads={[runAll, "Fault", "What happens", "What the other nodes must detect", num("Time limit")]}
          className="stacked"
        >
          {possible.map((fault) => (
            <tr key={fault.name} data-testid={`fault-${fault.name}`}>
              <td>
                <Button
                  className="bad"
                  onClick={() => onRun([fault])}
                  disabled={busy}
                  aria-label={`Run ${fault.name}…`}
                  data-testid={`run-${fault.name}`}
                >
                  Run…
                </Button>
              </td>
              <RowHead>{fault.name}</RowHead>
              <td className="wrap">{fault.summary}</td>
              <td className="wrap">{fault.expects}</td>
              <td className="num">{durationText(fault.withinMs)}</td>
            </tr>
          ))}
        </Table>
      )}
      {others.length > 0 && (
        <details className="below">
          <summary>
            {others.length} {others.length === 1 ? "fault is" : "faults are"} not available on this cluster
          </summary>
          <Table heads={["Fault", "What happens", "Reason"]} className="stacked">
            {others.map((fault) => (
              <tr key={fault.name} data-testid={`fault-${fault.name}`}>
                <RowHead>{fault.name}</RowHead>
                <td className="wrap">{fault.summary}</td>
                <td className="wrap muted">{fault.obstacle}</td>
              </tr>
            ))}
          </Table>
        </details>
      )}
    </>
  );
}

/** Recent chaos runs, newest first, with the result of each fault. */
function RunList({ runs, receivedAtMs }: { readonly runs: readonly ChaosRun[]; readonly receivedAtMs: number }) {
  return (
    <ol className="stack run-list">
      {runs.map((run) => (
        <li key={run.id} className="stack" data-state={run.state}>
          <RunHead run={run} receivedAtMs={receivedAtMs}>
            {selectorsText(run)}, seed {run.seed}
            {run.blind && ", detection disabled (--blind)"}
          </RunHead>
          {run.error !== null && (
            <p className="bad">
              {run.error.message} <code>{run.error.code}</code>
            </p>
          )}
          <ul className="stack">
            {run.verdicts.map((verdict, at) => (
              // biome-ignore lint/suspicious/noArrayIndexKey: a run's verdicts are only added to, and one fault may come again
              <VerdictCard key={`${at} ${verdict.fault}`} verdict={verdict} />
            ))}
          </ul>
        </li>
      ))}
    </ol>
  );
}

function selectorsText({ specs }: ChaosRun): string {
  const asked = [...new Set(specs.map(({ selector }) => selector ?? "any node"))];
  return `target: ${asked.join(", ")}`;
}

const BADGE = { passed: "state-alive", failed: "tone-bad", skipped: "state-left" } as const;
/**
 * Above this load average per core, the machine is so busy that nodes may not detect a fault within the few seconds
 * that are allowed.
 */
const BUSY_PER_CORE = 3;

/**
 * Shows whether the check of one fault passed, failed or was skipped, and why. It also shows the detection times, and
 * how many messages were lost during the fault.
 */
export function VerdictCard({ verdict }: { readonly verdict: ChaosVerdict }) {
  const { fault, outcome, reasons, targets, witnesses, waitedMs, withinMs, healedMs, notes, loadPerCore } = verdict;
  const known = witnesses.filter((witness) => witness.waitedMs !== null).length;
  return (
    <li className={`box notice verdict is-${outcome}`} data-testid={`verdict-${fault}`} data-outcome={outcome}>
      <div className="row">
        <span className={`badge ${BADGE[outcome]}`}>{outcome}</span>
        <strong className="mono">{fault}</strong>
        <NodeNames names={targets} between="" />
      </div>
      {reasons.length > 0 && (
        <ul className="verdict-reasons">
          {reasons.map((reason) => (
            <li key={reason} className={outcome === "failed" ? "bad" : "muted"}>
              <LinkedText text={reason} />
            </li>
          ))}
        </ul>
      )}
      {witnesses.length > 0 && (
        <details>
          <summary>
            detected by {known} of {witnesses.length} other nodes
            {waitedMs !== null &&
              `: p50 ${durationText(waitedMs.p50)}, p99 ${durationText(waitedMs.p99)}, max ${durationText(waitedMs.max)}`}
            {withinMs !== null && ` (limit ${durationText(withinMs)})`}
          </summary>
          <WaitList witnesses={witnesses} withinMs={withinMs} />
        </details>
      )}
      {outcome !== "skipped" && (
        <p className="muted small">
          {verdict.reverted === null ? "No fault injected" : verdict.reverted ? "Fault undone" : "Fault not undone"}
          {healedMs !== null && `; cluster recovered after ${durationText(healedMs)}`}
          {notes !== null &&
            `; messages meanwhile: ${countText(notes.acknowledged)} acknowledged (${countText(notes.lost)} of them lost, ${countText(notes.doubled)} duplicated), ${countText(notes.failed)} failed`}
          {(loadPerCore ?? 0) > BUSY_PER_CORE && `; high load: ${loadPerCore} processes per core`}
        </p>
      )}
    </li>
  );
}
