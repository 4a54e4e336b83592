/**
 * Shows a button for each action that is possible in the node's current state. A read-only console shows no buttons.
 */

import type { ClusterSummary, NodeView } from "@meshwork/console/api-types";
import type { ComponentProps } from "react";
import { capitalized } from "../format/texts.js";
import { isGone } from "../model/member-state.js";
import { Button } from "../parts/fields.js";
import { KillSign } from "../parts/kill-sign.js";
import { type ActionRequest, actionController, type NodeActionKind } from "./action-controller.js";
import { NO_LAUNCHER } from "./action-words.js";

/** Whether the page can start, stop and signal processes. */
export function canAct({ readOnly, supervised }: ClusterSummary): boolean {
  return !readOnly && supervised !== null;
}

export function allowedActions(node: NodeView): readonly (NodeActionKind | "delete")[] {
  const { process, revoked } = node;
  if (process?.supervised !== true) return [];
  if (process.state === "stopped") return ["start", "delete"];
  if (process.state === "exited") return ["restart", "stop", "delete"];
  // A node in a shared process cannot be killed or frozen, because the signal would hit all nodes of the process.
  if (process.shared === true) return revoked ? ["stop"] : ["stop", "restart"];
  if (process.state === "frozen") return ["thaw", "kill"];
  // A revoked node's process still runs, but the node cannot rejoin the mesh. So offer only the actions that end the
  // process.
  if (revoked) return ["stop", "kill"];
  // If the mesh considers a node gone although its process exists, the process hangs or was paused outside the console.
  // Offer `thaw`, which resumes a paused process.
  return isGone(node) ? ["thaw", "restart", "kill"] : ["stop", "restart", "kill", "freeze"];
}

/** Why the page cannot control the node's process. Null if it can. */
function reasonAgainst(node: NodeView, { launcher, supervised }: ClusterSummary): string | null {
  if (!launcher) return NO_LAUNCHER;
  if (supervised === null) return "No launcher is available to control processes";
  return node.process?.supervised === true ? null : "Started outside this launcher, so it cannot be controlled here";
}

/**
 * Whether the console can revoke the node's pass. This is also offered for a node that is gone, because it could come
 * back.
 */
function canRemove({ id, mesh, revoked }: NodeView, { admission, console }: ClusterSummary): boolean {
  const rules = admission.find((each) => each.mesh === mesh);
  return rules?.canRevoke === true && id !== null && id !== console.id && !revoked;
}

export function NodeActions({ node, cluster }: { readonly node: NodeView; readonly cluster: ClusterSummary }) {
  const { name } = node;
  if (cluster.readOnly || name === null) return null;
  const kinds = canAct(cluster) ? allowedActions(node) : [];
  const note = reasonAgainst(node, cluster);
  return (
    <div className="row actions" data-testid="node-actions">
      {kinds.map((kind) => (
        <ActionButton
          key={kind}
          action={{ kind, name }}
          className={kind === "kill" || kind === "delete" ? "bad" : ""}
          data-testid={`action-${kind}`}
        >
          {kind === "kill" && <KillSign />}
          {capitalized(kind)}
        </ActionButton>
      ))}
      {node.live && (
        <ActionButton action={{ kind: "send", to: name }} data-testid="action-send">
          Send message…
        </ActionButton>
      )}
      {canRemove(node, cluster) && (
        <ActionButton action={{ kind: "remove", name }} className="bad" data-testid="action-remove">
          Remove from the mesh…
        </ActionButton>
      )}
      {note !== null && node.live && <span className="muted small">{note}</span>}
    </div>
  );
}

/** Buttons for actions on the whole cluster. A read-only console shows a badge instead. */
export function ClusterActions({ cluster }: { readonly cluster: ClusterSummary }) {
  if (cluster.readOnly)
    return (
      <span
        className="badge"
        title="The console was started with --read-only, or you are a viewer: this page shows the cluster but cannot change it"
        data-testid="read-only"
      >
        read-only
      </span>
    );
  const { demo } = cluster;
  return (
    <div className="row actions">
      {!cluster.launcher && (
        <span className="badge" title={NO_LAUNCHER}>
          nodes run elsewhere
        </span>
      )}
      {canAct(cluster) && (
        <ActionButton action={{ kind: "spawn", mesh: null }} data-testid="action-spawn">
          Start nodes…
        </ActionButton>
      )}
      {cluster.admission.some(({ canInvite }) => canInvite) && (
        <ActionButton action={{ kind: "invite" }} data-testid="action-invite">
          Invite a node…
        </ActionButton>
      )}
      <ActionButton action={{ kind: "send", to: null }} data-testid="action-send-any">
        Send message…
      </ActionButton>
      {demo !== null && (
        <ActionButton action={{ kind: "demo", on: !demo.running }} data-testid="action-demo">
          {demo.running ? "Stop demo…" : "Start demo…"}
        </ActionButton>
      )}
    </div>
  );
}

/** A button that opens the dialog of an action. */
function ActionButton({ action, ...props }: ComponentProps<"button"> & { readonly action: ActionRequest }) {
  return <Button onClick={() => actionController.show(action)} {...props} />;
}
