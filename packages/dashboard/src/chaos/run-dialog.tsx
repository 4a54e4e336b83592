/** Asks for the target and duration of a chaos run, and starts it. */
import { siteTitle } from "@meshwork/base";
import type { ChaosFault, ChaosOrder, ChaosRun, NodeView } from "@meshwork/console/api-types";
import { useState } from "react";
import { ActionForm } from "../actions/action-form.js";
import { capitalized, durationText } from "../format/texts.js";
import { useCall } from "../hooks/use-api.js";
import { TextInput } from "../parts/fields.js";
import { FailureNote } from "../parts/section.js";
import { useLabels } from "../parts/site-labels.js";

const DEFAULT_SECONDS = 5;

export interface RunDialogProps {
  readonly faults: readonly ChaosFault[];
  readonly nodes: readonly NodeView[];
  readonly onClose: () => void;
  readonly onStarted: () => void;
}

export function RunDialog({ faults, nodes, onClose, onStarted }: RunDialogProps) {
  const [target, setTarget] = useState(RANDOM_TARGET);
  const [seconds, setSeconds] = useState(String(DEFAULT_SECONDS));
  const [state, start] = useCall<ChaosRun>();
  const { types, names } = targetsOf(nodes);
  const labels = useLabels();
  const titleOf = (name: string) => siteTitle({ name, label: labels.get(name) });
  const what = faults.length === 1 ? (faults[0]?.name ?? "") : `${faults.length} faults`;
  const durationMs = Math.round(Number(seconds) * 1_000);
  const selector = target === RANDOM_TARGET ? {} : { selector: target };
  const order: ChaosOrder = { specs: faults.map(({ name }) => ({ action: name, durationMs, ...selector })) };
  const run = () =>
    start((api, signal) =>
      api.act("POST /api/chaos/runs", { body: order }, { signal }).then((begun) => {
        onStarted();
        onClose();
        return begun;
      }),
    );
  return (
    <ActionForm
      title={`Run ${what} on live nodes?`}
      onClose={onClose}
      testId="chaos-dialog"
      verb={`Run ${what} on ${labels.has(target) ? titleOf(target) : targetText(target)}`}
      isHarmful
      isBusy={state.phase === "busy"}
      onConfirm={run}
    >
      {faults.length === 1 ? (
        <p>
          {capitalized(faults[0]?.summary ?? "")}. The other nodes must detect within{" "}
          {durationText(faults[0]?.withinMs)}: {faults[0]?.expects}.
        </p>
      ) : (
        <p>
          The faults run one after another: {faults.map(({ name }) => name).join(", ")}. The cluster recovers from each
          fault before the next one starts.
        </p>
      )}
      <div className="form-grid">
        <label>
          target
          <select value={target} onChange={(event) => setTarget(event.currentTarget.value)}>
            <option value={RANDOM_TARGET}>{targetText(RANDOM_TARGET)}</option>
            <optgroup label="random node of a type">
              {types.map((type) => (
                <option key={type} value={type}>
                  {targetText(type)}
                </option>
              ))}
            </optgroup>
            <optgroup label="specific node">
              {names.map((name) => (
                <option key={name} value={name}>
                  {titleOf(name)}
                </option>
              ))}
            </optgroup>
          </select>
        </label>
        <TextInput
          label="minimum duration (seconds)"
          value={seconds}
          onText={setSeconds}
          type="number"
          min={0}
          max={600}
          step="any"
          required
        />
      </div>
      <p className="muted">
        This disrupts real processes and their current work. A fault for several nodes also affects other nodes in the
        target's mesh. All faults are undone at the end, even if you stop the run or the console exits.
      </p>
      <FailureNote failure={state.failure} what="Starting the run failed" />
    </ActionForm>
  );
}

/** The target value that makes the run pick a random node. */
export const RANDOM_TARGET = "";

/**
 * Returns the possible targets of a fault: the live nodes that have a process of their own and are supervised by the
 * launcher. The console is never a target.
 */
export function targetsOf(nodes: readonly NodeView[]) {
  const possible = nodes.filter(
    ({ live, name, process }) => live && name !== null && process?.supervised === true && !process.shared,
  );
  return {
    types: [...new Set(possible.map(({ type }) => type))].sort(),
    names: possible.flatMap(({ name }) => name ?? []).sort(),
  };
}

/** Describes the target of a fault. A target that contains a dot is a node name, and any other target is a type. */
export function targetText(target: string): string {
  if (target === RANDOM_TARGET) return "a random node";
  return target.includes(".") ? target : `any ${target}`;
}
