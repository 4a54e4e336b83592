/**
 * The Tests tab, which runs tests on temporary meshes. It shows the current run, the results of earlier runs, and the
 * available tests.
 */

import type { TestCard, TestResult, TestRun } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { NotAllowed } from "../actions/not-allowed.js";
import { durationText } from "../format/texts.js";
import { useApi, useCall } from "../hooks/use-api.js";
import { useNow } from "../hooks/use-live.js";
import { Button } from "../parts/fields.js";
import { partedRuns, RunHead, StopRun } from "../parts/runs.js";
import { FailureNote, Section } from "../parts/section.js";
import { AsOf } from "../parts/texts.js";
import type { TabProps } from "../state/live-state.js";
import { num, RowHead, Table } from "../tables/table.js";

export function TestsTab({ data }: TabProps) {
  const cluster = data.cluster.value;
  const tests = useApi(cluster.tests === null ? null : targetOf("GET /api/tests"));
  const runs = useApi(cluster.tests === null ? null : targetOf("GET /api/tests/runs"), cluster.tests?.changes);
  const [starting, start] = useCall<TestRun>();
  if (cluster.tests === null)
    return (
      <NotAllowed cluster={cluster} what="run tests" title="Tests are disabled for this cluster">
        Tests use the same CPU cores as the cluster, so you have to allow them: start the cluster with{" "}
        <code>mesh up --chaos</code>. You can also run them on the command line with <code>mesh test</code>.
      </NotAllowed>
    );
  const { current, past } = partedRuns(runs.data?.runs);
  const run = (names: readonly string[]) =>
    start((api, signal) =>
      api.act("POST /api/tests/runs", { body: { tests: [...names] } }, { signal }).then((begun) => {
        runs.refresh();
        return begun;
      }),
    );
  return (
    <>
      <Section title="Current run" aside={<AsOf receivedAtMs={runs.data === null ? null : runs.receivedAtMs} />}>
        <FailureNote failure={runs.failure} what="Could not load the runs" />
        <FailureNote failure={starting.failure} what="Starting the tests failed" />
        {current === null ? (
          <p className="muted" data-testid="tests-idle">
            No test is running. Each test starts a temporary mesh of its own. It only shares the CPU with this cluster.
          </p>
        ) : (
          <CurrentTests run={current} receivedAtMs={runs.receivedAtMs} onDone={runs.refresh} />
        )}
      </Section>
      {past.length > 0 && (
        <Section title="Results">
          <ol className="stack run-list">
            {past.map((one) => (
              <li key={one.id} className="stack" data-state={one.state}>
                <RunHead run={one} receivedAtMs={runs.receivedAtMs}>
                  seed {one.seed}
                </RunHead>
                {one.error !== null && <p className="bad">{one.error}</p>}
                <ResultList results={one.results} />
              </li>
            ))}
          </ol>
        </Section>
      )}
      <Section title="Tests" aside={<AsOf receivedAtMs={tests.data === null ? null : tests.receivedAtMs} />}>
        <FailureNote failure={tests.failure} what="Could not load the tests" />
        {tests.data !== null && (
          <TestTable
            tests={tests.data.tests}
            runs={runs.data?.runs ?? []}
            busy={current !== null || starting.phase === "busy"}
            onRun={run}
          />
        )}
      </Section>
    </>
  );
}

interface TestTableProps {
  readonly tests: readonly TestCard[];
  readonly runs: readonly TestRun[];
  /** True while a run is in progress, during which no other run can start. */
  readonly busy: boolean;
  readonly onRun: (names: readonly string[]) => void;
}

/** All tests with their purpose, expected duration and latest outcome. */
function TestTable({ tests, runs, busy, onRun }: TestTableProps) {
  const last = lastOutcomes(runs);
  const total = tests.reduce((sum, { expectedMs }) => sum + expectedMs, 0);
  const runAll = {
    text: (
      <Button onClick={() => onRun([])} disabled={busy}>
        Run all {tests.length}
      </Button>
    ),
  };
  return (
    <Table
      heads={[runAll, "Test", "Checks that", num(`Duration (${durationText(total)} in total)`), "Last result"]}
      className="stacked"
    >
      {tests.map(({ name, checks, expectedMs }) => (
        <tr key={name} data-testid={`test-${name}`}>
          <td>
            <Button
              onClick={() => onRun([name])}
              disabled={busy}
              aria-label={`Run ${name}`}
              data-testid={`run-test-${name}`}
            >
              Run
            </Button>
          </td>
          <RowHead>{name}</RowHead>
          <td className="wrap">{checks}</td>
          <td className="num">{durationText(expectedMs)}</td>
          <td className={last.get(name) === "failed" ? "bad" : "muted"}>{last.get(name) ?? ""}</td>
        </tr>
      ))}
    </Table>
  );
}

/** The latest outcome of each test that has run. `runs` must be ordered newest first, as the API returns them. */
export function lastOutcomes(runs: readonly TestRun[]): ReadonlyMap<string, TestResult["outcome"]> {
  return new Map([...runs].reverse().flatMap(({ results }) => results.map(({ name, outcome }) => [name, outcome])));
}

/** The test run in progress: the current test, its elapsed and expected time, its output, and a stop button. */
function CurrentTests({ run, receivedAtMs, onDone }: { run: TestRun; receivedAtMs: number; onDone: () => void }) {
  const { id, current, tests, results, counts, state } = run;
  return (
    <article className="box notice" data-testid="tests-current" data-state={state}>
      <header className="row">
        <h3>{current?.test ?? "preparing…"}</h3>
        <span className="muted">
          test {Math.min(results.length + 1, tests.length)} of {tests.length}
          {results.length > 0 && ` · ${counts.passed} passed, ${counts.failed} failed so far`}
        </span>
        <div className="row actions end" key={id}>
          <StopRun kind="tests" run={run} onDone={onDone} />
        </div>
      </header>
      {current !== null && <Progress current={current} receivedAtMs={receivedAtMs} />}
      <ResultList results={results} />
    </article>
  );
}

function Progress({ current, receivedAtMs }: { current: NonNullable<TestRun["current"]>; receivedAtMs: number }) {
  const { test, elapsedMs, expectedMs, progress } = current;
  const sinceMs = elapsedMs + Math.max(0, useNow() - receivedAtMs);
  return (
    <>
      <p className="row test-progress">
        <progress value={Math.min(sinceMs, expectedMs)} max={expectedMs} aria-label={`Progress of ${test}`} />
        <span className="muted">
          {durationText(sinceMs)} of about {durationText(expectedMs)}
        </span>
      </p>
      {progress.length > 0 && <pre className="inset test-lines">{progress.join("\n")}</pre>}
    </>
  );
}

const BADGE = { passed: "state-alive", failed: "tone-bad" } as const;

/** Lists the results of tests. A passed test shows what it measured, and a failed test shows why it failed. */
function ResultList({ results }: { readonly results: readonly TestResult[] }) {
  if (results.length === 0) return null;
  return (
    <ul className="stack">
      {results.map(({ name, outcome, detail, reasons, tookMs }) => (
        <li
          key={name}
          className={`box notice verdict is-${outcome}`}
          data-testid={`result-${name}`}
          data-outcome={outcome}
        >
          <div className="row">
            <span className={`badge ${BADGE[outcome]}`}>{outcome}</span>
            <strong className="mono">{name}</strong>
            <span className="muted">{durationText(tookMs)}</span>
          </div>
          {detail !== "" && <p className="muted small">{detail}</p>}
          {reasons.length > 0 && (
            <ul className="verdict-reasons">
              {reasons.map((reason) => (
                <li key={reason} className="bad">
                  {reason}
                </li>
              ))}
            </ul>
          )}
        </li>
      ))}
    </ul>
  );
}
