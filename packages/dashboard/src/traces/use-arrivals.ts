/**
 * Returns a value that changes when traces should be reloaded, at most once per `everyMs`. It changes when the console
 * reports new messages or events, because new spans may then exist. Watching the console's span count instead would
 * cause an endless loop, because every reload creates a span itself.
 */
import { useMemo } from "react";
import { useThrottled } from "../hooks/use-api.js";
import type { LiveData } from "../state/live-state.js";

export function useArrivals({ messages, events }: LiveData, everyMs: number): object {
  const arrived = useMemo(() => ({ messages, events }), [messages, events]);
  return useThrottled(arrived, everyMs);
}
