/**
 * Asks the user to confirm an action on a node, and runs the action. A box in the corner of the page shows the
 * console's answer, and then the state in which the other members see the node.
 */

import type { NodeView } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { useState } from "react";
import { ageText, capitalized, durationText } from "../format/texts.js";
import { useApi, useCall } from "../hooks/use-api.js";
import { Report } from "../parts/dialogs.js";
import { FailureNote } from "../parts/section.js";
import { NodeText } from "../parts/site-labels.js";
import { LinkedText, TypeMark } from "../parts/texts.js";
import type { NodeActionKind } from "./action-controller.js";
import { ActionForm } from "./action-form.js";
import { STOP_OF_ENDED, WHAT_IT_DOES } from "./action-words.js";
import { type ActionProgress, runNodeAction } from "./node-action.js";
import { isSeenByAll, othersText, seenText } from "./outcome.js";

export interface NodeActionDialogProps {
  readonly kind: NodeActionKind;
  readonly name: string;
  readonly node: NodeView | null;
  /** The ids of the live nodes that got their pass from the node that this dialog acts on. */
  readonly guestIds: readonly string[];
  readonly onClose: () => void;
}

export function NodeActionDialog({ kind, name, node, guestIds, onClose }: NodeActionDialogProps) {
  const [progress, setProgress] = useState<ActionProgress | null>(null);
  const [state, run] = useCall<void>();
  const verb = capitalized(kind);
  const pid = node?.process?.pid;
  // Only the roster has the leaves and the sites that are offline.
  const sites = useApi(kind === "remove" ? targetOf("GET /api/sites") : null).data?.sites ?? [];
  const issued = sites.filter(({ issuer, state }) => state !== "retired" && issuer && node?.id?.startsWith(issuer));
  const guests = new Set([...guestIds, ...issued.map(({ id }) => id)]).size;

  const hasSucceeded = progress?.done === true && progress.soFar !== null && isSeenByAll(progress.soFar);
  const act = () => run((api, signal) => runNodeAction(api, kind, name, signal, setProgress));
  if (state.phase !== "idle")
    return (
      <Report title={`${verb} ${name}`} onClose={onClose} testId="action-dialog" hasSucceeded={hasSucceeded}>
        {state.failure !== null ? (
          <FailureNote failure={state.failure} what={`${verb} failed`} />
        ) : (
          progress !== null && <Progress kind={kind} progress={progress} />
        )}
      </Report>
    );
  return (
    <ActionForm
      title={`${verb} this node?`}
      onClose={onClose}
      testId="action-dialog"
      verb={`${verb} ${name}`}
      isHarmful={kind !== "thaw" && kind !== "start"}
      onConfirm={act}
    >
      <p className="inset row">
        <TypeMark type={node?.type ?? ""} />
        <strong className="mono">
          <NodeText name={name} whole />
        </strong>
        {pid != null && <span className="muted">PID {pid}</span>}
      </p>
      <p>{kind === "stop" && node?.process?.state === "exited" ? STOP_OF_ENDED : WHAT_IT_DOES[kind]}</p>
      {kind === "remove" && guests > 0 && (
        <p className="warn">
          {guests} {guests === 1 ? "node has its" : "nodes have their"} pass from this node and will be removed too.
        </p>
      )}
      {kind !== "remove" && node?.process?.shared === true && (
        <p className="warn">Other nodes run in the same process and are affected too.</p>
      )}
    </ActionForm>
  );
}

function Progress({ kind, progress }: { readonly kind: NodeActionKind; readonly progress: ActionProgress }) {
  const { answer, answeredAfterMs, soFar, elapsedMs, done } = progress;
  const all = soFar !== null && isSeenByAll(soFar);
  return (
    <ol className="inset outcome below" role="status" data-testid="action-outcome" data-done={done || undefined}>
      <li>
        {answer === null
          ? "Waiting for the console…"
          : `Console: ${answer.action} ${answer.result === "done" ? "done" : "was already done"} (${durationText(answeredAfterMs)})`}
        {answer?.pid != null && `, PID ${answer.pid}`}
      </li>
      {answer !== null && (
        <li className={done ? (all ? "good" : "warn") : undefined}>
          Other nodes:{" "}
          {soFar === null
            ? "waiting for their reports…"
            : `${seenText(kind, soFar)}${done ? "" : ` … (waiting for ${ageText(elapsedMs)})`}`}
          {soFar !== null && !all && othersText(soFar) !== "" && (
            <div className="muted small">
              <LinkedText text={othersText(soFar)} />
            </div>
          )}
        </li>
      )}
    </ol>
  );
}
