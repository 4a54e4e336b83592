/**
 * Returns a version for reloading traces. The version changes when the live stream reports messages or events, because
 * new spans may then exist. It changes at most once per `everyMs`. The console's span count cannot serve as the
 * version: every reload creates a span itself, and would trigger the next reload.
 */
import { useMemo } from "react";
import { useThrottled } from "../hooks/use-api.js";
import type { LiveData } from "../state/live-state.js";

export function useArrivals({ messages, events }: LiveData, everyMs: number): object {
  const arrived = useMemo(() => ({ messages, events }), [messages, events]);
  return useThrottled(arrived, everyMs);
}
