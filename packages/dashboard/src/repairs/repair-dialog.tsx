/**
 * A dialog that asks the user to confirm a repair, such as rewinding a group, and then runs it. If the console refuses
 * the repair, the dialog stays open and shows the reason.
 */
import { type ReactNode, useEffect, useRef } from "react";
import { ActionForm } from "../actions/action-form.js";
import { useCall } from "../hooks/use-api.js";
import { useLive } from "../hooks/use-live.js";
import { FailureNote } from "../parts/section.js";
import type { ApiClient } from "../state/api-client.js";

/**
 * Options for API calls that need a long timeout. To answer such a call, a keeper reads all failed events of a group,
 * which may take two minutes.
 */
export const PATIENT = { timeoutMs: 130_000 } as const;

/**
 * Whether the page may make changes such as rewinding a group. It may not if its token is read-only, or if the console
 * was started with `--read-only`.
 */
export const useMayRepair = (): boolean => useLive().data?.cluster.value.readOnly === false;

/**
 * A function that makes one change, such as rewinding a group. It resolves with a message that tells the user what was
 * done.
 */
export type Repair = (api: ApiClient) => Promise<string>;

export interface RepairHandlers {
  readonly onDone: (said: string) => void;
  readonly onClose: () => void;
}

interface RepairDialogProps extends RepairHandlers {
  readonly title: string;
  readonly verb: string;
  readonly isHarmful?: boolean;
  /** False while the form cannot be sent. */
  readonly isReady?: boolean;
  readonly repair: Repair;
  readonly children: ReactNode;
}

export function RepairDialog({ repair, onDone, isReady = true, children, ...form }: RepairDialogProps) {
  const [{ phase, failure }, run] = useRepair(onDone);
  return (
    <ActionForm {...form} testId="repair-dialog" isBusy={phase === "busy" || !isReady} onConfirm={() => run(repair)}>
      {children}
      <FailureNote failure={failure} what="This did not work" />
    </ActionForm>
  );
}

/**
 * Returns the state of a repair, such as rewinding a group, and a function that runs the repair. Calls `onDone` once
 * for each repair that has succeeded.
 */
export function useRepair(onDone: (said: string) => void) {
  const [state, run] = useCall<string>();
  const done = useRef(onDone);
  done.current = onDone;
  useEffect(() => {
    if (state.phase === "done") done.current(state.result);
  }, [state]);
  return [state, run] as const;
}
