/**
 * Renders a dialog for each requested action, and a progress report for each action that is running or has ended. The
 * page has one instance, above all views.
 */

import type { DemoResult, NodeData } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { countText } from "../format/texts.js";
import { useApi, useCall } from "../hooks/use-api.js";
import { Report } from "../parts/dialogs.js";
import { FailureNote } from "../parts/section.js";
import { NodeText } from "../parts/site-labels.js";
import type { LiveData } from "../state/live-state.js";
import { type ActionRequest, actionController, type ShownAction } from "./action-controller.js";
import { ActionForm } from "./action-form.js";
import { InviteDialog } from "./invite-dialog.js";
import { NodeActionDialog } from "./node-action-dialog.js";
import { SendDialog } from "./send-dialog.js";
import { SpawnDialog } from "./spawn-dialog.js";

export function ActionDialogs({ shown, data }: { readonly shown: readonly ShownAction[]; readonly data: LiveData }) {
  return (
    <div className="reports">
      {shown.map(({ id, request }) => (
        <ActionDialog key={id} action={request} data={data} onClose={() => actionController.close(id)} />
      ))}
    </div>
  );
}

function ActionDialog({ action, data, onClose }: { action: ActionRequest; data: LiveData; onClose: () => void }) {
  const nodes = [...data.nodes.values()].map(({ value }) => value);
  if (action.kind === "spawn")
    return <SpawnDialog mesh={action.mesh} nodes={nodes} cluster={data.cluster.value} onClose={onClose} />;
  if (action.kind === "send") return <SendDialog to={action.to} nodes={nodes} onClose={onClose} />;
  if (action.kind === "invite")
    return <InviteDialog rules={data.cluster.value.admission} nodes={nodes} onClose={onClose} />;
  if (action.kind === "demo") return <DemoDialog on={action.on} live={data.cluster.value.live} onClose={onClose} />;
  if (action.kind === "delete") return <DeleteDialog name={action.name} onClose={onClose} />;
  const { kind, name } = action;
  const node = nodes.find((candidate) => candidate.name === name) ?? null;
  const guestIds = nodes.flatMap(({ id, pass }) => (id !== null && pass?.issuer === name ? [id] : []));
  return <NodeActionDialog kind={kind} name={name} node={node} guestIds={guestIds} onClose={onClose} />;
}

/**
 * The timeout for switching the demo traffic. The console sends the command to each node over the mesh, with a timeout
 * of 2 s each.
 */
const DEMO_MS = 30_000;

/** Asks the user to confirm starting or stopping the demo traffic, and then shows whether the traffic is running. */
function DemoDialog({ on, live, onClose }: { on: boolean; live: number; onClose: () => void }) {
  const [state, run] = useCall<DemoResult>();
  const verb = on ? "Start" : "Stop";
  const title = `${verb} the demo traffic`;
  if (state.phase !== "idle")
    return (
      <Report title={title} onClose={onClose} testId="demo-dialog">
        {state.phase === "busy" && <p role="status">Notifying the nodes…</p>}
        <FailureNote failure={state.failure} what={`${verb} demo failed`} />
        {state.result !== null && (
          <p
            className={state.result.running === on ? "good" : "warn"}
            role="status"
            data-testid="action-outcome"
            data-done
          >
            Demo traffic is {state.result.running ? "running" : "stopped"}.
          </p>
        )}
      </Report>
    );
  const act = () =>
    run((api, signal) => api.act(on ? "POST /api/demo" : "DELETE /api/demo", {}, { signal, timeoutMs: DEMO_MS }));
  return (
    <ActionForm title={`${title}?`} onClose={onClose} testId="demo-dialog" verb={`${verb} demo`} onConfirm={act}>
      <p>{`All ${live} live nodes will ${on ? "start" : "stop"} sending demo messages.`}</p>
    </ActionForm>
  );
}

/** The timeout for deleting a node. It is long because the console first reads all events that the node stores. */
const DELETION_MS = 30_000;

/**
 * Deletes a stopped node. The dialog first shows which events would be deleted with the node, and which other nodes
 * have copies.
 */
function DeleteDialog({ name, onClose }: { readonly name: string; readonly onClose: () => void }) {
  const { data, failure } = useApi(targetOf("GET /api/nodes/{name}/data", { path: { name } }));
  const [state, run] = useCall<unknown>();
  if (state.phase !== "idle")
    return (
      <Report title={`Delete ${name}`} onClose={onClose} testId="delete-dialog" hasSucceeded={state.phase === "done"}>
        {state.phase === "busy" && <p role="status">Deleting…</p>}
        <FailureNote failure={state.failure} what="Delete failed" />
        {state.phase === "done" && (
          <p className="good" role="status" data-testid="action-outcome" data-done>
            The node and its data are gone.
          </p>
        )}
      </Report>
    );
  const events = data?.events ?? 0;
  const act = () =>
    run((api, signal) => {
      const input = { path: { name }, query: { events } };
      return api.act("DELETE /api/nodes/{name}/data", input, { signal, timeoutMs: DELETION_MS });
    });
  return (
    <ActionForm
      title="Delete this node and its data?"
      onClose={onClose}
      testId="delete-dialog"
      verb={events === 0 ? `Delete ${name}` : `Delete ${name} and ${eventsText(events)}`}
      isHarmful
      isBusy={data === null}
      onConfirm={act}
    >
      <FailureNote failure={failure} what="Could not count its events" />
      {data === null && failure === null && <p role="status">Counting its events…</p>}
      {data !== null && <WhatGoes data={data} />}
    </ActionForm>
  );
}

function WhatGoes({ data: { name, events, topics } }: { readonly data: NodeData }) {
  return (
    <>
      <p>
        This deletes the directory of{" "}
        <strong className="mono">
          <NodeText name={name} whole />
        </strong>{" "}
        with its identity
        {events === 0
          ? " and the files that it received. It has no events."
          : ", the files that it received, and these events:"}
      </p>
      {topics.length > 0 && (
        <ul className="inset outcome below" data-testid="delete-events">
          {topics.map(({ mesh, topic, events: count, keepers }) => (
            <li key={`${mesh}/${topic}`}>
              {eventsText(count)} of <strong className="mono">{topic}</strong>
              {keepers.length > 0 ? (
                <div className="muted">
                  {keepers.join(", ")} {keepers.length === 1 ? "has" : "have"} them, too.
                </div>
              ) : (
                <div className="warn">No other running keeper has all of them, so some may be lost.</div>
              )}
            </li>
          ))}
        </ul>
      )}
    </>
  );
}

const eventsText = (count: number) => `${countText(count)} ${count === 1 ? "event" : "events"}`;
