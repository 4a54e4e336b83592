/**
 * Holds the most recent messages between nodes, with one row per message. `ConsoleModel` owns this log. Above
 * `MAX_MESSAGES` rows, the oldest row is removed.
 */
import { dropOldest } from "@meshwork/base";
import { PROCESS_CLOCK } from "@meshwork/base/system";
import { parseName } from "@meshwork/protocol";
import type { IntakeSpan } from "@meshwork/telemetry";
import type { MessageView } from "../schemas/api-types.js";
import type { StoredTrace } from "./trace-buffer.js";
import type { VersionClock } from "./version-clock.js";
import {
  bytesOf,
  durationOf,
  isDemoSwitch,
  isError,
  isStream,
  meshOf,
  nodeOf,
  operationOf,
  outcomeOf,
  peerNameOf,
  SPAN_MESSAGE_SENT,
} from "./vocabulary.js";

interface Row {
  readonly key: string;
  sent: IntakeSpan | undefined;
  received: IntakeSpan | undefined;
  /** When the message was sent, by this console's monotonic clock. */
  sentMs: number;
  version: number;
}

/**
 * The maximum number of rows in the message log. The limit is small because a row keeps its spans in memory even after
 * the trace store has evicted them.
 */
const MAX_MESSAGES = 500;

/** Returns a key that the client span and the server span of a message share. */
function keyOf({ traceId, spanId, parentSpanId, name }: IntakeSpan): string {
  return `${traceId}-${name === SPAN_MESSAGE_SENT ? spanId : (parentSpanId ?? spanId)}`;
}

/**
 * The longest plausible delay between a span's end and its arrival at the console. If the delay appears longer, the
 * node's clock is assumed to be wrong, and the span is treated as having just ended.
 */
const MAX_ON_THE_WAY_MS = 60_000;

export function sentAgoMs(span: IntakeSpan, wallMs: number): number {
  const durationMs = durationOf(span) ?? 0;
  const agoMs = wallMs - span.startMs;
  return agoMs < durationMs || agoMs > durationMs + MAX_ON_THE_WAY_MS ? durationMs : agoMs;
}

function viewOf({ sent, received, sentMs }: Row, nowMs: number): MessageView {
  return messageOf(sent, received, nowMs - sentMs);
}

/**
 * Builds the API's description of a message from the sender's span and the receiver's span. At least one span must be
 * defined.
 */
function messageOf(sent: IntakeSpan | undefined, received: IntakeSpan | undefined, ageMs: number): MessageView {
  const span = (sent ?? received)!;
  // Prefer the handler's error, which is more detailed than the caller's.
  const failed = [received, sent].find((end) => end !== undefined && isError(end));
  const from = sent === undefined ? peerNameOf(span) : nodeOf(sent);
  const to = received === undefined ? (sent === undefined ? null : peerNameOf(sent)) : nodeOf(received);
  return {
    key: keyOf(span),
    traceId: span.traceId,
    atMs: span.startMs,
    ageMs: Math.max(0, ageMs),
    from,
    fromMesh: (sent === undefined ? null : meshOf(sent)) ?? parseName(from ?? "")?.mesh ?? null,
    to,
    toMesh: (received === undefined ? null : meshOf(received)) ?? parseName(to ?? "")?.mesh ?? null,
    operation: operationOf(span),
    bytes: bytesOf(span),
    outcome: outcomeOf(span),
    ...(failed !== undefined && { error: failed.statusMessage }),
    durationMs: durationOf(span),
    paired: sent !== undefined && received !== undefined,
  };
}

export class MessageLog {
  readonly #rows = new Map<string, Row>();
  readonly #versions: VersionClock;
  readonly #max: number;

  constructor(versions: VersionClock, max = MAX_MESSAGES) {
    this.#versions = versions;
    this.#max = max;
  }

  get size(): number {
    return this.#rows.size;
  }

  /**
   * Adds a message span from the trace store. The sender's span and the receiver's span share one row, whose key is the
   * id of the sender's span.
   */
  add(arrived: IntakeSpan, nowMs: number, wallMs = PROCESS_CLOCK.wallMs()): void {
    const sent = arrived.name === SPAN_MESSAGE_SENT ? arrived : undefined;
    const received = sent === undefined ? arrived : undefined;
    const key = keyOf(arrived);
    const row = this.#rows.get(key);
    if (row !== undefined) {
      row.sent ??= sent;
      row.received ??= received;
      row.version = this.#versions.next();
      return;
    }
    this.#rows.set(key, {
      key,
      sent,
      received,
      sentMs: nowMs - sentAgoMs(arrived, wallMs),
      version: this.#versions.next(),
    });
    dropOldest(this.#rows, this.#max);
  }

  /** Returns the messages that changed after `sinceVersion`, with the newest arrival first. */
  newestFirst(limit: number, nowMs: number, sinceVersion = 0): MessageView[] {
    const views: MessageView[] = [];
    for (const row of [...this.#rows.values()].reverse()) {
      if (views.length >= limit) break;
      if (row.version > sinceVersion) views.push(viewOf(row, nowMs));
    }
    return views;
  }
}

interface CallFilter {
  /** `from` selects the caller, and `to` selects the receiver. Each is a node's name or `<mesh>.<type>`. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  readonly operation?: string | undefined;
}

/** Returns the newest failed calls and the slowest successful calls between two services or nodes. */
export function slowCalls(
  traces: Iterable<StoredTrace>,
  { from, to, operation }: CallFilter,
  limit: number,
  nowMs: number,
): MessageView[] {
  const found: MessageView[] = [];
  for (const { spans, receivedOf, lastSeenMs } of traces) {
    for (const sent of spans.values()) {
      const called = operationOf(sent) ?? "";
      // Skip the calls that start and stop the demo, as the service map does. Also skip byte streams, whose duration
      // says nothing about speed.
      if (sent.name !== SPAN_MESSAGE_SENT || isStream(sent) || isDemoSwitch(called)) continue;
      if (operation !== undefined && called !== operation) continue;
      const call = messageOf(sent, receivedOf?.get(sent.spanId), nowMs - lastSeenMs);
      if (isAt(call.from, from) && isAt(call.to, to)) found.push(call);
    }
  }
  const failed = found.filter(({ error }) => error !== undefined).sort((a, b) => a.ageMs - b.ageMs);
  const others = found.filter(({ error }) => error === undefined);
  others.sort((a, b) => (b.durationMs ?? 0) - (a.durationMs ?? 0));
  // The newest failed calls fill one half of the result, and the slowest successful calls fill the other half.
  // If one kind has too few, the other kind fills the rest.
  const places = Math.max(Math.ceil(limit / 2), limit - others.length);
  return [...failed.slice(0, places), ...others].slice(0, limit);
}

function isAt(node: string | null, end: string | undefined): boolean {
  return end === undefined || node === end || node?.startsWith(`${end}.`) === true;
}
