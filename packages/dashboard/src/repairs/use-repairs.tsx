/**
 * Holds the state of a list whose items the user can change: which confirmation dialog is open, and the result message
 * of the last change.
 */
import { useState } from "react";
import { type RepairHandlers, useMayRepair } from "./repair-dialog.js";

/**
 * A value of the type `Asked` says which confirmation dialog is open. `refresh` reloads the displayed items after the
 * user has changed one.
 */
export function useRepairs<Asked>(refresh: () => void) {
  const [asked, ask] = useState<Asked | null>(null);
  const [said, setSaid] = useState("");
  const handlers: RepairHandlers = {
    onClose: () => ask(null),
    onDone: (sentence) => {
      ask(null);
      setSaid(sentence);
      refresh();
    },
  };
  const note = said !== "" && (
    <p className="note repaired" role="status" data-testid="repaired">
      {said}
    </p>
  );
  return { mayRepair: useMayRepair(), asked, ask, handlers, note };
}
