/**
 * Counts the calls between services. A service is all nodes of one type in one mesh. `ConsoleModel` owns this counter.
 *
 * A call is normally counted when the spans of the caller and the handler have both arrived. The caller's span is
 * enough for a failed call, which may not have reached a handler. It is also enough if no node of the called mesh sends
 * its spans to this console.
 *
 * An edge counts the calls from one service to another, or from one node to another. Both kinds of edge are limited in
 * number. When the edges between services reach their limit, no more are added, and a call that would need a new edge
 * only increments the counter `uncounted`. When the edges between nodes reach their limit, a new edge evicts the least
 * recently used one, because such edges go out of use whenever a node is replaced.
 */
import { setNewest } from "@meshwork/base";
import { PROCESS_CLOCK } from "@meshwork/base/system";
import { parseName } from "@meshwork/protocol";
import type { IntakeSpan } from "@meshwork/telemetry";
import type { NodeEdge, ServiceEdge, ServiceGraph, ServiceRef } from "../schemas/api-types.js";
import { sentAgoMs } from "./message-log.js";
import { RateWindow, type RecentCall, RecentCalls, RecentDurations, slotOf } from "./recent-calls.js";
import type { VersionClock } from "./version-clock.js";
import {
  durationOf,
  isDemoSwitch,
  isError,
  isStream,
  meshOf,
  nodeOf,
  operationOf,
  peerNameOf,
  SPAN_MESSAGE_SENT,
  selectorOf,
  serviceOf,
} from "./vocabulary.js";

interface Row<End> {
  readonly key: string;
  readonly from: End;
  readonly to: End;
  calls: number;
  errors: number;
  lastMs: number;
  readonly rate: RateWindow;
  readonly failureRate: RateWindow;
  readonly durations: RecentDurations;
}

interface EdgeRow extends Row<ServiceRef> {
  readonly operation: string;
  readonly isStream: boolean;
  readonly recent: RecentCalls;
  totalMs: number;
  maxMs: number;
}

function newRow<End>(key: string, from: End, to: End, maxDurations: number, nowMs: number): Row<End> {
  const [rate, failureRate, durations] = [
    new RateWindow(nowMs),
    new RateWindow(nowMs),
    new RecentDurations(maxDurations),
  ];
  return { key, from, to, calls: 0, errors: 0, lastMs: nowMs, rate, failureRate, durations };
}

function countCall(row: Row<unknown>, isFailed: boolean, nowMs: number): void {
  row.calls += 1;
  row.lastMs = nowMs;
  row.rate.add(nowMs);
  if (!isFailed) return;
  row.errors += 1;
  row.failureRate.add(nowMs);
}

/** The calls of one operation of a service, by all its callers. */
export interface CallFacts {
  readonly mesh: string;
  readonly service: string;
  readonly operation: string;
  readonly perMinute: number;
  /** The calls are sorted oldest first. Only the most recent calls are listed, and none is older than five minutes. */
  readonly newest: readonly RecentCall[];
}

export const MAX_NODE_EDGES = 2_000;

/**
 * An edge of the graph keeps the durations of this many recent calls. The first limit is for edges between services,
 * and the second is for edges between nodes.
 */
const SERVICE_DURATIONS = 256;
const NODE_DURATIONS = 64;

/** After this time without calls, all rates are 0 and no longer change. */
const RATE_REACH_MS = 70_000;

const endOf = (span: IntakeSpan): ServiceRef => ({ mesh: meshOf(span) ?? "?", service: serviceOf(span) ?? "?" });

/**
 * Returns the service (mesh and node type) that a call was addressed to. The service is normally taken from the called
 * node's name. If the caller found no node to call, the result is the mesh and type that the caller asked for.
 */
function calledBy(sent: IntakeSpan): ServiceRef | null {
  const chosen = parseName(peerNameOf(sent) ?? "");
  if (chosen !== undefined) return { mesh: chosen.mesh, service: chosen.type };
  const [mesh, type] = selectorOf(sent)?.split(".") ?? [];
  return !mesh || !type || type === "*" ? null : { mesh, service: type };
}

export class ServiceGraphCounter {
  readonly #versions: VersionClock;
  readonly #edges = new Map<string, EdgeRow>();
  readonly #nodeEdges = new Map<string, Row<string>>();
  /** The meshes whose handlers have sent spans. */
  readonly #reporting = new Set<string>();
  /** The callers' spans of those calls that were counted before the handler's span had arrived. */
  readonly #countedAlone = new WeakSet<IntakeSpan>();
  readonly #maxEdges: number;
  readonly #maxNodeEdges: number;
  readonly #startedMs: number;
  #clientSpans = 0;
  #counted = 0;
  #uncounted = 0;
  #lastCallMs = Number.NEGATIVE_INFINITY;
  #slot = 0;
  version = 0;

  constructor(
    versions: VersionClock,
    nowMs: number,
    limits: { readonly maxEdges?: number; readonly maxNodeEdges?: number } = {},
  ) {
    this.#versions = versions;
    this.#startedMs = nowMs;
    this.#maxEdges = limits.maxEdges ?? 1_000;
    this.#maxNodeEdges = limits.maxNodeEdges ?? MAX_NODE_EDGES;
  }

  get size(): number {
    return this.#edges.size + this.#nodeEdges.size + this.#reporting.size;
  }

  /**
   * Adds the caller's or the handler's span of a call. The trace store calls this method only once for each span.
   * `partner` is the span of the call's other end, and is passed only with whichever span arrives second.
   */
  add(arrived: IntakeSpan, partner: IntakeSpan | undefined, nowMs: number, wallMs = PROCESS_CLOCK.wallMs()): void {
    const isClient = arrived.name === SPAN_MESSAGE_SENT;
    if (isClient) this.#clientSpans += 1;
    else this.#hear(meshOf(arrived));
    const sent = isClient ? arrived : partner;
    if (sent !== undefined && !this.#countedAlone.has(sent)) {
      const endedMs = nowMs - sentAgoMs(sent, wallMs) + durationOf(sent);
      this.#count(sent, isClient ? partner : arrived, nowMs, endedMs);
    }
    this.version = this.#versions.next();
  }

  #hear(mesh: string | null): void {
    if (mesh !== null && this.#reporting.size < this.#maxEdges) this.#reporting.add(mesh);
  }

  #count(sent: IntakeSpan, received: IntakeSpan | undefined, nowMs: number, endedMs: number): void {
    const called = received === undefined ? calledBy(sent) : endOf(received);
    if (called === null) return;
    if (received === undefined) {
      if (!isError(sent) && this.#reporting.has(called.mesh)) return;
      this.#countedAlone.add(sent);
    }
    this.#counted += 1;
    this.#lastCallMs = nowMs;
    const failed = isError(sent) || (received !== undefined && isError(received));
    const [from, to] = [endOf(sent), called];
    const operation = operationOf(sent) ?? (received && operationOf(received)) ?? "?";
    // The console's messages that start or stop the demo are not cluster traffic. Their traces are kept, but they
    // create no edge in the service graph.
    if (isDemoSwitch(operation)) return;
    const key = `${from.mesh}.${from.service}>${to.mesh}.${to.service}:${operation}`;
    let edge = this.#edges.get(key);
    if (edge === undefined && this.#edges.size < this.#maxEdges) {
      const more = { operation, isStream: isStream(sent), recent: new RecentCalls(), totalMs: 0, maxMs: 0 };
      edge = { ...newRow(key, from, to, SERVICE_DURATIONS, nowMs), ...more };
      this.#edges.set(key, edge);
    }
    if (edge === undefined) this.#uncounted += 1;
    else {
      const durationMs = durationOf(sent);
      countCall(edge, failed, nowMs);
      edge.totalMs += durationMs;
      edge.maxMs = Math.max(edge.maxMs, durationMs);
      edge.durations.add(durationMs);
      edge.recent.add({
        atMs: endedMs,
        durationMs: edge.isStream ? 0 : durationMs,
        isFailed: failed,
        node: received === undefined ? peerNameOf(sent) : nodeOf(received),
        caller: nodeOf(sent),
        key: `${sent.traceId}/${sent.spanId}`,
      });
    }
    this.#countNodes(sent, received, failed, nowMs);
  }

  #countNodes(sent: IntakeSpan, received: IntakeSpan | undefined, failed: boolean, nowMs: number): void {
    const [from, to] = [nodeOf(sent), received === undefined ? peerNameOf(sent) : nodeOf(received)];
    if (from === null || to === null) return;
    const key = `${from}>${to}`;
    const row = this.#nodeEdges.get(key) ?? newRow(key, from, to, NODE_DURATIONS, nowMs);
    countCall(row, failed, nowMs);
    if (!isStream(sent)) row.durations.add(durationOf(sent));
    setNewest(this.#nodeEdges, key, row, this.#maxNodeEdges);
  }

  /**
   * Marks the graph as changed every 5 s until all call rates have fallen to 0, because the rates decay even without
   * new calls.
   */
  settle(nowMs: number): void {
    const slot = slotOf(nowMs);
    if (slot === this.#slot) return;
    this.#slot = slot;
    if (nowMs - this.#lastCallMs < RATE_REACH_MS) this.version = this.#versions.next();
  }

  /**
   * Returns the calls of the last five minutes, grouped by called service and operation. Calls that ended before
   * `fromMs` are left out.
   */
  recentCalls(nowMs: number, fromMs = Number.NEGATIVE_INFINITY): CallFacts[] {
    const called = new Map<string, EdgeRow[]>();
    for (const edge of this.#edges.values()) {
      const key = `${edge.to.mesh}.${edge.to.service} ${edge.operation}`;
      called.set(key, [...(called.get(key) ?? []), edge]);
    }
    return [...called.values()].flatMap((edges) => {
      const newest = RecentCalls.newestOf(
        edges.map(({ recent }) => recent),
        nowMs,
        fromMs,
      );
      const { to, operation } = edges[0]!;
      const perMinute = edges.reduce((sum, { rate }) => sum + (rate.perMinute(nowMs, this.#startedMs) ?? 0), 0);
      return newest.length === 0 ? [] : [{ mesh: to.mesh, service: to.service, operation, perMinute, newest }];
    });
  }

  view(nowMs: number): ServiceGraph {
    const viewOf = <End>({ key, from, to, calls, errors, lastMs, rate, failureRate }: Row<End>) => ({
      key,
      from,
      to,
      calls,
      errors,
      ageMs: Math.max(0, nowMs - lastMs),
      callsPerMinute: rate.perMinute(nowMs, this.#startedMs),
      failedPerMinute: failureRate.perMinute(nowMs, this.#startedMs),
    });
    const services = new Map<string, ServiceRef>();
    const edges = [...this.#edges.values()].map((edge): ServiceEdge => {
      const { operation, isStream, calls, totalMs, maxMs, durations } = edge;
      for (const end of [edge.from, edge.to]) services.set(`${end.mesh}.${end.service}`, end);
      return { ...viewOf(edge), ...durations.percentiles(), operation, isStream, meanMs: totalMs / calls, maxMs };
    });
    const nodeEdges = [...this.#nodeEdges.values()].map((edge): NodeEdge => {
      return { ...viewOf(edge), p95Ms: edge.durations.isEmpty ? null : edge.durations.percentiles().p95Ms };
    });
    return {
      windowMs: Math.max(0, nowMs - this.#startedMs),
      services: [...services.values()],
      edges,
      nodeEdges,
      unpaired: Math.max(0, this.#clientSpans - this.#counted),
      uncounted: this.#uncounted,
    };
  }
}
