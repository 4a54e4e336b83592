/**
 * Loads the timeline's events of the last 24 hours, and appends new events from the live stream. The events are
 * reloaded if the stream has skipped some or has restarted.
 */
import type { HistoryMark, HistoryView } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { useEffect, useMemo, useState } from "react";
import { useApi } from "../hooks/use-api.js";
import { useNow } from "../hooks/use-live.js";
import type { ApiFailure } from "../state/api-client.js";
import type { LiveData, Received } from "../state/live-state.js";

/**
 * The timeline starts this long after the oldest moment in the console's history. The history keeps dropping its oldest
 * data, so that moment would be gone before a request for it arrived.
 */
const EDGE_MS = 2_000;

/** The console returns at most this many timeline events. */
const MOST_MARKS = 5_000;

export interface HistoryNow {
  readonly view: HistoryView;
  readonly marks: readonly HistoryMark[];
  /** The current time by the console's clock, which may differ from the browser's clock. */
  readonly nowMs: number;
  readonly fromMs: number;
}

export function useHistory(data: LiveData): {
  readonly history: HistoryNow | null;
  readonly failure: ApiFailure | null;
} {
  const [round, setRound] = useState(0);
  const asked = useApi(targetOf("GET /api/history", { query: { limit: MOST_MARKS } }), `${data.snapshotAtMs} ${round}`);
  const pageMs = useNow();
  const view = asked.data;
  const nowMs = view === null ? 0 : view.atMs + Math.max(0, pageMs - asked.receivedAtMs);
  const fromMs = view === null ? 0 : Math.max(listedFrom(view), nowMs - view.windowMs + EDGE_MS);
  const joined = useMemo(
    () => (view === null ? null : joinedMarks(view.marks, data.marks, fromMs)),
    [view, data.marks, fromMs],
  );
  const isIncomplete = joined?.gap === true && !asked.loading && asked.failure === null;
  useEffect(() => {
    if (isIncomplete) setRound((last) => last + 1);
  }, [isIncomplete]);
  const history = view === null || joined === null ? null : { view, marks: joined.marks, nowMs, fromMs };
  return { history, failure: asked.failure };
}

/**
 * Returns the time after which no timeline event is missing from `marks`. That is normally the start of the console's
 * history. If the list was cut off at `MOST_MARKS` events, it is the time of the oldest listed event.
 */
function listedFrom({ marks, reachesAtMs }: HistoryView): number {
  return marks.length < MOST_MARKS ? reachesAtMs : Math.max(reachesAtMs, marks[0]!.atMs);
}

/**
 * Appends the timeline events from the live stream to the loaded events, and returns them oldest first. `gap` is true
 * if events are missing between the two lists. The caller must then reload the history.
 */
export function joinedMarks(
  asked: readonly HistoryMark[],
  streamed: readonly Received<HistoryMark>[],
  keptFromMs: number,
): { readonly marks: readonly HistoryMark[]; readonly gap: boolean } {
  const last = asked.at(-1)?.id ?? 0;
  const fresh = streamed.map(({ value }) => value).filter(({ id, atMs }) => id > last && atMs >= keptFromMs);
  const oldest = fresh.at(-1);
  const gap = oldest !== undefined && oldest.id > last + 1;
  return { marks: [...asked, ...fresh.reverse()].filter(({ atMs }) => atMs >= keptFromMs), gap };
}
