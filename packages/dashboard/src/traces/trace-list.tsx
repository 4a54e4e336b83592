/** The newest traces that match the search. */

import type { MessageView, ServiceGraph, TraceSummary } from "@meshwork/console/api-types";
import { targetOf } from "@meshwork/console/client";
import { useEffect } from "react";
import { FilterSelect, SearchBar } from "../filter/filter-bar.js";
import { bytesText, countText, durationText, partText, UNKNOWN } from "../format/texts.js";
import { useApi } from "../hooks/use-api.js";
import { setParams, useParams } from "../hooks/use-query.js";
import { matchesMessageFilter } from "../messages/message-filter.js";
import { Button } from "../parts/fields.js";
import { Empty, FailureNote, Section } from "../parts/section.js";
import { AgeCell, AsOf, NodeNames } from "../parts/texts.js";
import type { LiveData, Received } from "../state/live-state.js";
import { TRACE_FILTER } from "../state/query.js";
import { routeHash } from "../state/route.js";
import { num, Table } from "../tables/table.js";

const ROOT = { text: "Root span", about: "The operation of the trace's first span" };
const HEADS = [num("Age"), ROOT, "Nodes", "Meshes", num("Spans"), num("Duration"), "Trace"];

export function TraceList({ data: live, chosen }: { readonly data: LiveData; readonly chosen: string | null }) {
  const search = useParams(TRACE_FILTER);
  const { data, failure, receivedAtMs, loading, newer, refresh } = useTraceList(search, live);
  const store = data?.store;
  const crossing = search.meshes === "across";
  return (
    <Section
      title="Traces"
      aside={
        <>
          <Button onClick={refresh}>{newer ? "Show newer traces" : "Refresh"}</Button>
          <AsOf receivedAtMs={data === null ? null : receivedAtMs} />
        </>
      }
    >
      <div className="row controls">
        <TraceSearchBar services={live.services.value} />
        {store !== undefined && (
          <span
            className="muted"
            title={`Of ${countText(store.receivedSpans)} received spans, ${countText(store.evictedSpans)} have made room for newer ones. ${countText(store.rejectedSpans)} were refused.`}
          >
            stored: {countText(store.traces)} traces, {countText(store.spans)} of at most {countText(store.maxSpans)}{" "}
            spans, {bytesText(store.bytes)}; dropped: {partText(store.droppedShare, 1)}
          </span>
        )}
      </div>
      <FailureNote failure={failure} what="Could not load the traces" />
      {data === null && loading && <Empty title="Loading traces…" />}
      {data !== null && data.traces.length === 0 && (
        <Empty title={crossing ? "No matching traces across meshes" : "No matching traces"}>
          {crossing
            ? "Such a trace arrives when a node calls a node of another mesh."
            : "New traces arrive within seconds, with the nodes' telemetry."}
        </Empty>
      )}
      {data !== null && data.traces.length > 0 && (
        <Table heads={HEADS} scrolls="Traces">
          {data.traces.map((trace) => (
            <TraceRow key={trace.traceId} trace={trace} receivedAtMs={receivedAtMs} chosen={trace.traceId === chosen} />
          ))}
        </Table>
      )}
    </Section>
  );
}

function TraceRow({ trace, receivedAtMs, chosen }: { trace: TraceSummary; receivedAtMs: number; chosen: boolean }) {
  return (
    <tr className={chosen ? "chosen" : ""} data-testid="trace-row">
      <AgeCell ageMs={trace.ageMs} receivedAtMs={receivedAtMs} />
      <td title={trace.rootNode ?? undefined}>
        <a className="name" href={routeHash("traces", trace.traceId)}>
          {trace.operation ?? trace.rootName ?? <span className="muted">root span missing</span>}
        </a>
        {trace.errorCount > 0 && <span className="badge tone-bad">{trace.errorCount} failed</span>}
      </td>
      <td className="mono" title={trace.nodes.join("\n")}>
        {trace.nodes.length === 0 && UNKNOWN}
        <NodeNames names={trace.nodes.slice(0, 3)} brief between=" → " />
        {trace.nodes.length > 3 && <span className="muted"> +{trace.nodes.length - 3}</span>}
      </td>
      <td className={trace.meshes.length > 1 ? "crossing-text" : ""}>{trace.meshes.join(" → ") || UNKNOWN}</td>
      <td className="num">{trace.spanCount}</td>
      <td className="num">{durationText(trace.durationMs)}</td>
      <td>
        <a className="mono" href={routeHash("traces", trace.traceId)} aria-current={chosen ? "true" : undefined}>
          {trace.traceId.slice(0, 8)}
        </a>
      </td>
    </tr>
  );
}

const MOST = 60;

/**
 * Loads the newest traces that match the search. The list normally stays unchanged until the user refreshes it. An
 * empty list, however, is reloaded when the console reports a new message that matches the search. The returned flag
 * `newer` is true if the console may have traces that the list lacks.
 */
function useTraceList(search: TraceSearch, { messages }: LiveData) {
  const result = useApi(targetOf("GET /api/traces", { query: { limit: MOST, ...traceQuery(search) } }));
  const { data, receivedAtMs, failure, loading, refresh } = result;
  const newer = data !== null && newestFor(search, messages) > receivedAtMs;
  const fills = newer && data.traces.length === 0 && failure === null && !loading;
  useEffect(() => {
    if (fills) refresh();
  }, [fills, refresh]);
  return { ...result, newer };
}

/**
 * Finds the newest message that matches the search, and returns its send time by the page's clock. Returns 0 if no
 * message matches. A list of traces that was loaded before that time may be out of date. This function can overlook a
 * match, because the console's search also covers spans that the page has not received.
 */
export function newestFor(search: TraceSearch, messages: readonly Received<MessageView>[]): number {
  if (search.kind !== "" && search.kind !== "message") return 0;
  const part = search.operation.trim().toLowerCase();
  const filter = {
    text: search.service === "" ? "" : `.${search.service}.`,
    outcome: search.errors === "only" ? "failed" : "",
    between: search.meshes === "across" ? "meshes" : "",
  };
  const newest = messages.find(
    ({ value }) =>
      (value.operation ?? "").toLowerCase().includes(part) &&
      (value.durationMs ?? 0) >= Number(search.min) &&
      matchesMessageFilter(filter, value),
  );
  return newest === undefined ? 0 : newest.receivedAtMs - newest.value.ageMs;
}

/** The search form for traces. */
function TraceSearchBar({ services }: { readonly services: ServiceGraph }) {
  const { min, meshes } = useParams(TRACE_FILTER);
  const across = meshes === "across";
  return (
    <SearchBar
      of="Traces"
      keys={TRACE_FILTER}
      placeholder="Operation  ( / )"
      about="Filter by operation"
      suggestions={[...new Set(services.edges.map(({ operation }) => operation))].sort()}
      testId="trace"
    >
      <Button
        aria-pressed={across}
        onClick={() => setParams({ meshes: across ? "" : "across" })}
        data-testid="trace-meshes"
      >
        across meshes
      </Button>
      <FilterSelect
        param="service"
        options={[...new Set(services.services.map(({ service }) => service))].sort()}
        testId="trace-service"
      />
      <FilterSelect param="kind" options={KINDS} testId="trace-kind" />
      <FilterSelect param="errors" any="any result" options={[["only", "failed"]]} testId="trace-errors" />
      <label>
        at least{" "}
        <input
          type="number"
          min="0"
          step="any"
          value={min}
          aria-label="Minimum duration in milliseconds"
          data-testid="trace-min"
          data-on={min !== "" || undefined}
          onChange={(event) => setParams({ min: event.target.value })}
        />{" "}
        ms
      </label>
    </SearchBar>
  );
}

const KINDS = ["message", "boot", "console", "other"] as const;

type TraceSearch = Readonly<Record<(typeof TRACE_FILTER)[number], string>>;

/** The longest search string that the API accepts. */
const MAX_CHARS = 64;

/**
 * Converts the values of the search form into the query for `GET /api/traces`. It leaves out values that the API would
 * refuse.
 */
export function traceQuery({ kind, service, operation, min, errors, meshes }: TraceSearch) {
  const minDurationMs = min.trim() === "" ? Number.NaN : Number(min);
  const known = KINDS.find((each) => each === kind);
  return {
    ...(known !== undefined && { kind: known }),
    ...(service !== "" && { service: service.slice(0, MAX_CHARS) }),
    ...(operation.trim() !== "" && { operation: operation.trim().slice(0, MAX_CHARS) }),
    ...(minDurationMs > 0 && minDurationMs <= 86_400_000 && { minDurationMs }),
    ...(errors === "only" && { errors: "true" as const }),
    ...(meshes === "across" && { crossMesh: "true" as const }),
  };
}
