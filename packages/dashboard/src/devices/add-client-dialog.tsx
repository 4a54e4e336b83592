/** A dialog that adds a client to the console's node. It shows the new client's token only this one time. */
import { useRef, useState } from "react";
import { CopyButton } from "../parts/copy-button.js";
import { Modal } from "../parts/dialogs.js";
import { TextInput } from "../parts/fields.js";
import { type Repair, RepairDialog } from "../repairs/repair-dialog.js";

const FIELDS = [
  ["name", "Name", "delivery"],
  ["mqtt", "MQTT topics", "home/lamp/#"],
  ["append", "Appends to", "delivered"],
  ["read", "Reads", "orders, prices"],
  ["work", "Works on", "orders"],
] as const;

const listOf = (text: string): string[] => text.split(",").flatMap((item) => item.trim() || []);

export function AddClientDialog({ onAdded, onClose }: { readonly onAdded: () => void; readonly onClose: () => void }) {
  const [form, setForm] = useState({ name: "", mqtt: "", append: "", read: "", work: "" });
  const [token, setToken] = useState<string>();
  const field = useRef<HTMLTextAreaElement>(null);
  const name = form.name.trim();
  if (token !== undefined) {
    return (
      <Modal title={`The token of ${name}`} onClose={onClose} testId="client-token">
        <p>
          Copy the token now, because it cannot be shown again. An HTTP client sends it as a bearer token. An MQTT or
          Kafka client logs in as <bdi className="mono">{name}</bdi>, with the token as its password.
        </p>
        <div className="form-grid">
          <textarea ref={field} className="wide mono" aria-label="Token" rows={2} readOnly value={token} />
        </div>
        <div className="row modal-foot">
          <CopyButton source={field}>Copy</CopyButton>
        </div>
      </Modal>
    );
  }
  const add: Repair = async (api) => {
    const rights = {
      mqtt: listOf(form.mqtt),
      append: listOf(form.append),
      read: listOf(form.read),
      work: listOf(form.work),
    };
    return (await api.act("POST /api/clients", { body: { name, ...rights } })).token;
  };
  const onDone = (made: string) => {
    setToken(made);
    onAdded();
  };
  return (
    <RepairDialog title="Add a client" verb="Add" repair={add} onDone={onDone} onClose={onClose}>
      <p>
        The client may use only the topics that you name. Separate several with commas. <code>mesh client</code> has
        further rights, passwords and an expiry.
      </p>
      <div className="form-grid">
        {FIELDS.map(([key, label, example]) => (
          <TextInput
            key={key}
            label={label}
            placeholder={`e.g. ${example}`}
            required={key === "name"}
            autoCapitalize="none"
            value={form[key]}
            onText={(text) => setForm({ ...form, [key]: text })}
          />
        ))}
      </div>
    </RepairDialog>
  );
}
