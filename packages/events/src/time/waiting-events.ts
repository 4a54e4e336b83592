/** Keeps the lifetimes and delays of events right if the time makes a step before they reach their log. */
import { type PackedEvents, unpack } from "@meshwork/log";
import { movedChangeTime, moveTimes } from "@meshwork/protocol";
import { JUMP_MS, type MeshClock } from "./mesh-clock.js";

/** Call this when the events begin to wait, and call the result when they go on. */
export function followSteps(time: MeshClock, events: Uint8Array | PackedEvents): () => void {
  const [wallMs, sinceBootMs] = [time.wallMs(), time.sinceBootMs()];
  return () => {
    const stepMs = Math.round(time.wallMs() - wallMs - (time.sinceBootMs() - sinceBootMs));
    if (Math.abs(stepMs) < JUMP_MS) return;
    // A change never moves back. It would lose against the value that it replaces, except in its own table.
    for (const event of events instanceof Uint8Array ? [events] : unpack(events))
      moveTimes(event, stepMs, (changedAtMs) =>
        Math.max(changedAtMs, movedChangeTime(changedAtMs, Math.floor(wallMs), stepMs)),
      );
  };
}
