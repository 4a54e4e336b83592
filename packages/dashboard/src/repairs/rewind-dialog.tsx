/** A dialog that makes a group or a named reader resume from a chosen point in time. */
import { useState } from "react";
import { capitalized, countText, localTime, minuteText } from "../format/texts.js";
import { TextInput } from "../parts/fields.js";
import type { TopicRef } from "../state/topic-routes.js";
import { PATIENT, type Repair, RepairDialog, type RepairHandlers } from "./repair-dialog.js";

const HOUR_MS = 3_600_000;

interface RewindDialogProps extends RepairHandlers {
  readonly group: TopicRef & { readonly name: string; readonly kind: "group" | "reader"; readonly programs: number };
}

export function RewindDialog({ group: { mesh, topic, name, kind, programs }, ...handlers }: RewindDialogProps) {
  const [since, setSince] = useState(() => localTime(Date.now() - HOUR_MS).slice(0, 16));
  const sinceMs = Date.parse(since);
  const repair: Repair = async (api) => {
    const body = { mesh, topic, group: name, kind, sinceMs };
    const { warnings = [] } = await api.act("POST /api/groups/rewind", { body }, PATIENT);
    const done = `The ${kind} ${name} goes on with the events since ${minuteText(sinceMs)}.`;
    return [done, ...warnings.map(({ message }) => `${capitalized(message)}.`)].join(" ");
  };
  return (
    <RepairDialog title={`Rewind ${name}`} verb="Rewind" isHarmful isReady={sinceMs >= 0} repair={repair} {...handlers}>
      <p>
        The {kind} gets all events of <bdi>{topic}</bdi> from this time on, including those that it has already handled.
        It skips earlier events that it has not handled yet.
      </p>
      <p className={programs > 0 || kind === "reader" ? "warn" : "muted"}>
        {programs > 0
          ? `${countText(programs)} ${programs === 1 ? "program takes" : "programs take"} part now. Stop all programs of the group first.`
          : `No program of the ${kind} may run while you rewind it.`}
        {kind === "reader" && " The console cannot check that, so stop the program first."}
      </p>
      <div className="form-grid">
        <TextInput label="From (your time zone)" type="datetime-local" required value={since} onText={setSince} />
      </div>
      {sinceMs > Date.now() && (
        <p className="warn">This time has not come yet, so the {kind} skips all events that wait now.</p>
      )}
    </RepairDialog>
  );
}
