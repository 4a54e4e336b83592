/**
 * The Timeline tab. It shows the events of up to 24 hours on one time axis, and the map as it was at a chosen moment.
 */

import type { HistoryState } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { useCallback, useEffect, useMemo, useState } from "react";
import { ageText, clockText, countText, minuteText } from "../format/texts.js";
import { useApi } from "../hooks/use-api.js";
import { useSearchParam } from "../hooks/use-query.js";
import { Button } from "../parts/fields.js";
import { Empty, FailureNote, Section } from "../parts/section.js";
import type { TabProps } from "../state/live-state.js";
import { TopologyTab } from "../topology/topology-tab.js";
import { isShown } from "./mark-bins.js";
import { MarkChart, MarkTable } from "./mark-chart.js";
import { MarkFilters, useMarkFilter } from "./mark-filters.js";
import { pastData } from "./past-data.js";
import { useHistory } from "./use-history.js";
import "../styles/timeline.css";
import { momentText, parseMoment } from "../state/query.js";

/**
 * When the user chooses an event on the timeline, the map of nodes shows the mesh as it was this long after the event.
 * Without this offset the map could miss the event's effect, which the console records up to 100 ms later.
 */
const STATE_FOLLOWS_MS = 150;

export function TimelineTab({ data, item }: TabProps) {
  const { history, failure } = useHistory(data);
  const [filter, setFilter] = useMarkFilter();
  const { momentMs, choose, slide } = useMoment();
  const [spanName, setSpanName] = useSearchParam("span");
  const chooseEvent = (atMs: number) => choose(atMs + STATE_FOLLOWS_MS);
  const target = momentMs === null ? null : targetOf("GET /api/history/state", { query: { at: momentMs } });
  const past = useApi(target);
  // While the data for a newly chosen moment loads, keep showing the previous moment. Otherwise the map of nodes would
  // flicker while the slider moves.
  const [held, setHeld] = useState<HistoryState | null>(null);
  if (past.data !== null && past.data !== held) setHeld(past.data);
  const shownPast = momentMs === null ? null : (past.data ?? (past.failure === null ? held : null));
  const then = useMemo(() => (shownPast === null ? null : pastData(data, shownPast)), [data, shownPast]);
  if (history === null)
    return failure === null ? (
      <Empty title="Loading the last 24 hours…" />
    ) : (
      <FailureNote failure={failure} what="Could not load the history" />
    );
  const { view, nowMs } = history;
  const span = spanOf(spanName, momentMs === null ? 0 : nowMs - momentMs);
  const fromMs = Math.max(history.fromMs, nowMs - span.ms);
  const inSpan = history.marks.filter(({ atMs }) => atMs >= fromMs);
  const marks = inSpan.filter((mark) => isShown(mark, filter));
  const meshes = data.cluster.value.meshes.map(({ mesh }) => mesh);
  return (
    <>
      <Section
        title="Timeline"
        aside={
          <span>
            {countText(inSpan.length)} events since {minuteText(fromMs)}
            {view.store.evictedEntries > 0 && `; ${countText(view.store.evictedEntries)} older changes were discarded`}
          </span>
        }
      >
        <MarkFilters filter={filter} meshes={meshes} marks={inSpan} onChange={setFilter}>
          <SpanButtons span={span} onChoose={setSpanName} />
        </MarkFilters>
        <MarkChart
          marks={marks}
          fromMs={fromMs}
          toMs={nowMs}
          momentMs={momentMs}
          onChoose={chooseEvent}
          onSlide={slide}
        />
        <div className="row timeline-moment" data-past={momentMs !== null || undefined}>
          {momentMs === null ? (
            <span data-testid="moment">The map below shows the present. Move the slider to see an earlier time.</span>
          ) : (
            <>
              <strong data-testid="moment">
                The mesh as it was at {clockText(momentMs)}, {ageText(nowMs - momentMs)} ago
              </strong>
              {shownPast !== null && <LinksNote state={shownPast} />}
              <Button onClick={() => choose(null)} data-testid="moment-now">
                Back to now
              </Button>
            </>
          )}
        </div>
        {past.failure !== null && momentMs !== null && (
          <FailureNote failure={past.failure} what="Could not load the map of that time" />
        )}
      </Section>
      <div className={momentMs === null ? "timeline-map" : "timeline-map timeline-past"} data-testid="timeline-map">
        {(momentMs === null || then !== null) && <TopologyTab data={then ?? data} item={item} />}
      </div>
      <Section title={momentMs === null ? `Events of the last ${span.label}` : "Events until then"}>
        <MarkTable marks={marks} momentMs={momentMs} onChoose={chooseEvent} />
      </Section>
    </>
  );
}

/**
 * Tells the user how the console knows the connections that the map shows for a past moment. Nodes report their
 * connections only while a console page is open. For other times, the connections come from the nodes' gossip records.
 */
function LinksNote({ state }: { readonly state: HistoryState }) {
  return state.linksFrom === "reports" ? (
    <span className="muted" data-testid="links-from">
      Links as the nodes reported them.
    </span>
  ) : (
    <span className="warn" data-testid="links-from">
      No page was open then, so the links come from the nodes' records and may be older.
    </span>
  );
}

/** Chooses how much of the past the timeline shows. */
function SpanButtons({ span, onChoose }: { readonly span: Span; readonly onChoose: (name: string) => void }) {
  return (
    // biome-ignore lint/a11y/useSemanticElements: a fieldset has a border and a legend
    <div className="row" role="group" aria-label="Time span">
      {SPANS.map(({ name, label }) => (
        <Button
          key={name}
          aria-pressed={span.name === name}
          onClick={() => onChoose(name)}
          data-testid={`span-${name || "default"}`}
        >
          {label}
        </Button>
      ))}
    </div>
  );
}

const MINUTE_MS = 60_000;

/** The user chooses one of these time spans for the timeline. The page's URL records the choice, as in `?span=day`. */
const SPANS = [
  { name: "", label: "30 min", ms: 30 * MINUTE_MS },
  { name: "hours", label: "4 h", ms: 240 * MINUTE_MS },
  { name: "day", label: "24 h", ms: 1_440 * MINUTE_MS },
] as const;

type Span = (typeof SPANS)[number];

/**
 * Returns the time span that the user chose for the timeline. The user can also select a past moment, which was
 * `momentAgeMs` ago. If the chosen span does not reach back to that moment, returns a longer span.
 */
function spanOf(name: string, momentAgeMs: number): Span {
  const chosen = SPANS.find((span) => span.name === name) ?? SPANS[0];
  return SPANS.find(({ ms }) => ms >= chosen.ms && ms >= momentAgeMs) ?? SPANS[2];
}

const RESTS_MS = 250;

interface MomentChoice {
  /** The chosen time, by the console's clock. Null means now. */
  readonly momentMs: number | null;
  /** Chooses a time after a click, and updates the URL at once. */
  readonly choose: (momentMs: number | null) => void;
  /** Chooses a time while the slider moves, and updates the URL when the slider rests. */
  readonly slide: (momentMs: number | null) => void;
}

/**
 * Keeps the timeline's chosen moment in the page's URL. A click updates the URL at once, so that a copied or reloaded
 * URL shows the same moment. The slider updates the URL only when it stops moving, because browsers limit how often a
 * URL may change.
 */
function useMoment(): MomentChoice {
  const [word, setWord] = useSearchParam("at");
  /** The time that the slider points to, until it has been written to the URL. */
  const [moved, setMoved] = useState<string | null>(null);
  const write = useCallback(
    (text: string) => {
      setWord(text);
      setMoved(null);
    },
    [setWord],
  );
  useEffect(() => {
    if (moved === null) return undefined;
    const timer = setTimeout(() => write(moved), RESTS_MS);
    return () => clearTimeout(timer);
  }, [moved, write]);
  return {
    momentMs: parseMoment(moved ?? word),
    choose: (momentMs) => write(momentText(momentMs)),
    slide: (momentMs) => setMoved(momentText(momentMs)),
  };
}
