/**
 * Lists the failed events of a group with their errors. Retrying a single event takes one click. All other actions ask
 * for confirmation.
 */
import type { FailedJobs } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { countText, minuteText } from "../format/texts.js";
import { useSlowApi } from "../hooks/use-api.js";
import { Button } from "../parts/fields.js";
import { Pager, usePaging } from "../parts/paging.js";
import { Empty, FailureNote, Section } from "../parts/section.js";
import { PATIENT, type Repair, RepairDialog, useRepair } from "../repairs/repair-dialog.js";
import { useRepairs } from "../repairs/use-repairs.js";
import { routeHash } from "../state/route.js";
import { type GroupRef, topicKey } from "../state/topic-routes.js";
import { ACTIONS_HEAD, ActionsCell, NumberCell, num, Table } from "../tables/table.js";
import type { GroupRow } from "../topics/group-table.js";
import "../styles/topics.css";

type Job = FailedJobs["jobs"][number];

/** An action on one failed event or, if `job` is omitted, on all failed events of the group. */
interface Settlement {
  readonly action: "retry" | "discard";
  readonly job?: Job;
}

interface FailedJobsProps {
  readonly group: GroupRef;
  /** The group's figures, or undefined if no keeper has reported the group. */
  readonly row: GroupRow | undefined;
  readonly onChange: () => void;
}

const HEADS = ["Error", "Event", "Key", num("Attempts"), num("Failed at")];

export function FailedJobsSection({ group, row, onChange }: FailedJobsProps) {
  const paging = usePaging();
  const target = targetOf("GET /api/groups/failed", { query: { ...group, ...paging.query } });
  // Also reload the list when the group's count of finished events (`done`) changes. If a retried event fails again,
  // its row in the list changes although the `failed` count stays the same.
  const { data, failure, receivedAtMs, refresh } = useSlowApi(target, row?.failed ? `${row.failed} ${row.done}` : 0);
  const { mayRepair, asked, ask, handlers, note } = useRepairs<Settlement>(() => {
    refresh();
    onChange();
  });
  const [retrying, retry] = useRepair(handlers.onDone);
  const settle =
    ({ action, job }: Settlement): Repair =>
    async (api) => {
      const body = { ...group, ...(job && { event: job.id }) };
      const { events } = await api.act(`POST /api/groups/${action}`, { body }, PATIENT);
      return settledText(action, events, row?.programs);
    };
  // If the list of failed events could not be loaded, use the count that the keeper has reported, so that the buttons
  // still appear. The console's node may lack permission to read the failed events, but the keeper can still retry
  // them.
  const failed = data?.isPartial ? Math.max(data.failed, row?.failed ?? 0) : (data?.failed ?? row?.failed ?? 0);
  const aside = mayRepair && failed > 0 && (
    <span className="row-actions">
      <Button className="primary" onClick={() => ask({ action: "retry" })}>
        Retry all…
      </Button>
      <Button onClick={() => ask({ action: "discard" })}>Discard all…</Button>
    </span>
  );
  return (
    <Section title="Failed events" aside={aside}>
      {note}
      <FailureNote failure={failure} what="Could not load the failed events" />
      <FailureNote failure={retrying.failure} what="Could not retry the event" />
      {data?.isPartial && (
        <p className="note is-partial" role="status">
          The list and its search cover only the oldest {countText(data.failed)} failed events, because the console has
          reached its limit of time or size. <code>mesh groups failed</code> lists all of them.
        </p>
      )}
      {data !== null && data.failed > MANY && <ErrorCounts errors={data.errors} onChoose={paging.setText} />}
      {(failed > MANY || paging.text !== "") && (
        <Pager paging={paging} matching={data?.matching} placeholder="Search errors, keys and events" testId="failed" />
      )}
      {data === null && failure === null && <Empty title="Reading…" />}
      {data?.matching === 0 && <Empty title={data.failed === 0 ? "No failed event waits" : "No such events"} />}
      {data !== null && data.jobs.length > 0 && (
        <Table
          heads={mayRepair ? [...HEADS, ACTIONS_HEAD] : HEADS}
          className="stacked"
          testId="failed-jobs"
          saved={() => data.jobs.map((value) => ({ value, receivedAtMs }))}
        >
          {data.jobs.map((job) => (
            <tr key={`${job.id} ${job.failedAtMs}`}>
              <td className="wrap key-cell bad">
                <bdi className="clamped">{job.error}</bdi>
              </td>
              <td className="wrap mono">
                <bdi className="clamped">{job.text}</bdi>
              </td>
              <td className="wrap mono short-cell">{job.key !== null && <bdi>{job.key}</bdi>}</td>
              <NumberCell label="attempts">{countText(job.attempts)}</NumberCell>
              <NumberCell label="at">{minuteText(job.failedAtMs)}</NumberCell>
              {mayRepair && (
                <ActionsCell>
                  <Button disabled={retrying.phase === "busy"} onClick={() => retry(settle({ action: "retry", job }))}>
                    Retry
                  </Button>
                  <Button onClick={() => ask({ action: "discard", job })}>Discard…</Button>
                </ActionsCell>
              )}
            </tr>
          ))}
        </Table>
      )}
      {row?.failedTopic != null && (
        <p className="muted">
          The full events are in the topic{" "}
          <a href={routeHash("topics", topicKey({ mesh: group.mesh, topic: row.failedTopic }))}>{row.failedTopic}</a>.
        </p>
      )}
      {asked !== null && (
        <RepairDialog
          title={`${VERBS[asked.action]} ${asked.job ? "this failed event" : `all failed events of ${group.group}`}`}
          verb={VERBS[asked.action]}
          isHarmful={asked.action === "discard"}
          repair={settle(asked)}
          {...handlers}
        >
          <p>
            {asked.job ? (
              <bdi className="mono">{asked.job.text}</bdi>
            ) : (
              `There are ${countText(failed)} now, whatever the search shows.`
            )}
          </p>
          <p>{CONSEQUENCES[asked.action]}</p>
        </RepairDialog>
      )}
    </Section>
  );
}

/** The search field and the summary of errors appear only above this number of failed events. */
const MANY = 5;
const VERBS = { retry: "Retry", discard: "Discard" } as const;
const CONSEQUENCES = {
  retry: "The group runs each event again. An event that fails again returns to this list.",
  discard: "A discarded event no longer counts as failed, and cannot be retried. It stays in its topic.",
} as const;

function settledText(action: Settlement["action"], events: number, programs: number | undefined): string {
  if (events === 0) return "Nothing was left to do. Somebody else may have been faster.";
  const counted = events === 1 ? "1 event" : `${countText(events)} events`;
  if (action === "discard") return `${counted} ${events === 1 ? "was" : "were"} discarded.`;
  return `${counted} will run again${programs === 0 ? " when a program of the group starts" : ""}.`;
}

/** Lists the most frequent errors with their counts. Clicking an error filters the failed events by it. */
function ErrorCounts({ errors, onChoose }: { errors: FailedJobs["errors"]; onChoose: (text: string) => void }) {
  return (
    <ul className="box error-counts" aria-label="The most frequent errors">
      {errors.map(({ error, events }) => (
        <li key={error}>
          <strong>{countText(events)}</strong>
          <Button className="bare cut" title="Show only these events" onClick={() => onChoose(error.slice(0, 200))}>
            <bdi>{error || "no error text"}</bdi>
          </Button>
        </li>
      ))}
    </ul>
  );
}
