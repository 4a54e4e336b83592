/** Sets up scenarios on real nodes and files, whose timers run ahead while a scenario waits. */
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { type OpenProblem, Problems } from "@meshwork/base";
import { PROCESS_CLOCK, warnProcess } from "@meshwork/base/system";
import { LOG_CHANNEL, type MeshNode } from "@meshwork/node";
import { runtimeOf } from "@meshwork/node/parts";
import { vi } from "vitest";
import { ClosedMesh } from "../../packages/node/src/admission/testing/closed-mesh.js";
import type { Fault, Scenario } from "./trial.js";

const STEP_MS = 250;
const MAX_STEPS = 4_000;
const realTimeout = setTimeout;

interface Stage {
  readonly mesh: ClosedMesh;
  /** The list for a component that runs without a node. */
  readonly problems: Problems;
}

type Setup = Pick<Fault, "begin" | "end"> & Partial<Pick<Fault, "open">> & { readonly close?: () => unknown };

export const problemsOf = (node: MeshNode): OpenProblem[] => runtimeOf(node).host.problems.list();

async function until(condition: () => boolean): Promise<void> {
  for (let step = 0; !condition(); step++) {
    if (step === MAX_STEPS) throw new Error(`this never happened: ${condition}`);
    await vi.advanceTimersByTimeAsync(STEP_MS);
    await new Promise((resolve) => realTimeout(resolve, 0));
  }
}

export const hurried =
  (setUp: (stage: Stage) => Promise<Setup>): Scenario =>
  async (run) => {
    vi.useFakeTimers({
      shouldAdvanceTime: true,
      toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "performance"],
    });
    const lines: string[] = [];
    const onEntry = ({ message }) => void lines.push(message);
    subscribe(LOG_CHANNEL, onEntry);
    vi.spyOn(process, "emitWarning").mockImplementation((text) => void lines.push(String(text)));
    const [mesh, problems] = [new ClosedMesh(), new Problems(PROCESS_CLOCK, warnProcess)];
    try {
      const { close, ...fault } = await setUp({ mesh, problems });
      await run({ open: () => problems.list(), logged: () => lines, until, ...fault }).finally(close);
    } finally {
      await mesh.close();
      unsubscribe(LOG_CHANNEL, onEntry);
      vi.restoreAllMocks();
      vi.useRealTimers();
    }
  };
