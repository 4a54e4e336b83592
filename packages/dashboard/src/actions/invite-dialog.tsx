/** Creates a ticket for new nodes. The page shows it once and forgets it when the dialog closes. */
import type { Invitation, MeshRules, NodeView } from "@meshwork/console/api-types";
import { lazy, Suspense, useRef, useState } from "react";
import { byType, countText, minuteText } from "../format/texts.js";
import { useCall } from "../hooks/use-api.js";
import { CopyButton } from "../parts/copy-button.js";
import { Modal } from "../parts/dialogs.js";
import { Button, Select, TextInput } from "../parts/fields.js";
import { FailureNote } from "../parts/section.js";
import { ActionForm } from "./action-form.js";

const QrCode = lazy(() => import("../parts/qr-code.js"));

const HOUR_MS = 3_600_000;
const DAY = String(24 * HOUR_MS);
const PERIODS = [
  [String(HOUR_MS), "1 hour"],
  [DAY, "1 day"],
  [String(7 * 24 * HOUR_MS), "1 week"],
  [String(30 * 24 * HOUR_MS), "30 days"],
] as const;
const ANY_TYPE = "";

export interface InviteDialogProps {
  readonly rules: readonly MeshRules[];
  readonly nodes: readonly NodeView[];
  readonly onClose: () => void;
}

export function InviteDialog({ rules, nodes, onClose }: InviteDialogProps) {
  const meshes = rules.filter(({ canInvite }) => canInvite).map(({ mesh }) => mesh);
  const types = [...new Set(nodes.map(({ type }) => type))].filter((type) => type !== "console").sort(byType);
  const [mesh, setMesh] = useState(meshes[0] ?? "");
  const [type, setType] = useState(ANY_TYPE);
  const [uses, setUses] = useState("1");
  const [forMs, setForMs] = useState(DAY);
  const [state, run] = useCall<Invitation>();
  const invite = () => {
    const body = { mesh, uses: Number(uses), forMs: Number(forMs), ...(type !== ANY_TYPE && { type }) };
    run((api, signal) => api.act("POST /api/invitations", { body }, { signal }));
  };
  const dialog = { title: "Invite a node", onClose, testId: "invite-dialog" };
  if (state.result !== null)
    return (
      <Modal {...dialog}>
        <Ticket invitation={state.result} onClose={onClose} />
      </Modal>
    );
  return (
    <ActionForm {...dialog} verb="Create ticket" isBusy={state.phase === "busy"} onConfirm={invite}>
      <p>Creates a ticket, with which a new node can join the mesh.</p>
      <div className="form-grid">
        <Select label="mesh" value={mesh} options={meshes} onChoose={setMesh} />
        <TextInput
          label="type"
          value={type}
          onText={(text) => setType(text.trim())}
          suggestions={types}
          placeholder="any"
          pattern="[a-z0-9][a-z0-9\-]{0,62}"
          title="Lower-case letters, digits and hyphens. Empty: the new node chooses its type"
        />
        <TextInput
          label="number of nodes"
          value={uses}
          onText={setUses}
          type="number"
          min={1}
          max={10_000}
          step={1}
          required
        />
        <Select label="valid for" value={forMs} options={PERIODS} onChoose={setForMs} />
      </div>
      <FailureNote failure={state.failure} what="Creating the ticket failed" />
    </ActionForm>
  );
}

function Ticket({ invitation, onClose }: { readonly invitation: Invitation; readonly onClose: () => void }) {
  const { ticket, mesh, type, uses, expiresAtMs } = invitation;
  const field = useRef<HTMLTextAreaElement>(null);
  const guests = uses === 1 ? "one node" : `${countText(uses)} nodes`;
  return (
    <>
      <p>
        This ticket lets {guests} of {type === null ? "any type" : <>type {type}</>} join {mesh} until{" "}
        {minuteText(expiresAtMs)}. It is shown only now. Share it like a password.
      </p>
      <div className="ticket">
        <textarea
          ref={field}
          className="mono"
          value={ticket}
          readOnly
          rows={7}
          spellCheck={false}
          aria-label="Ticket"
          data-testid="ticket"
        />
        <Suspense fallback={null}>
          {/* Upper case makes the QR code smaller, and is safe because tickets are not case-sensitive. */}
          <QrCode text={ticket.toUpperCase()} label="The ticket as a QR code" />
        </Suspense>
      </div>
      <p className="muted small">
        On the new node's machine: <code>mesh node --ticket -{type === null && " --type TYPE"}</code>
      </p>
      <div className="row modal-foot">
        <CopyButton source={field}>Copy ticket</CopyButton>
        <Button onClick={onClose}>Close</Button>
      </div>
    </>
  );
}
