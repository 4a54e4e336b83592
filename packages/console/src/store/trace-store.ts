/**
 * Stores traces in memory up to a size limit, and counts the spans that it drops. A quarter of the capacity is reserved
 * for boot traces, which the dashboard shows for every node. Without this reserve, steady traffic would evict the boot
 * traces within minutes.
 *
 * `ConsoleModel` owns the store. Whole traces are evicted, oldest first. A decoded span needs about 1 kB, including its
 * strings.
 */
import type { IntakeSpan } from "@meshwork/telemetry";
import type { StoreView } from "../schemas/api-types.js";
import { type StoredTrace, TraceBuffer } from "./trace-buffer.js";
import {
  nodeOf,
  SPAN_BOOT_PREFIX,
  SPAN_MESSAGE_RECEIVED,
  SPAN_MESSAGE_SENT,
  SPAN_READY,
  STATE_BY_SPAN,
} from "./vocabulary.js";

export interface TraceStoreOptions {
  /** The maximum number of spans in the store. Default 20,000. */
  readonly maxSpans?: number;
  /** The maximum estimated memory of all stored spans. Default 16 MiB. */
  readonly maxBytes?: number;
  /** The maximum number of spans in one trace. Default 2,000. */
  readonly maxSpansPerTrace?: number;
  readonly nowMs: () => number;
  /**
   * Called for each span that records the sending or receiving of a message. `partner` is the matching span from the
   * receiver or sender, if that span has arrived.
   */
  readonly onMessage?: (arrived: IntakeSpan, partner: IntakeSpan | undefined, agoMs: number) => void;
  /** Called with all newly arrived spans, but not with spans that are reloaded from the console's disk. */
  readonly onArrived?: (spans: readonly IntakeSpan[]) => void;
  /** Called for each span in which a node records its own boot. */
  readonly onBoot?: (span: IntakeSpan) => void;
  /** Called for each span in which a node reports a peer as suspected, dead or alive again. */
  readonly onPeerState?: (span: IntakeSpan) => void;
}

/** The default capacity, which is enough for half an hour of the demo's traffic (seven spans a second). */
export const MAX_SPANS = 20_000;
export const MAX_SPAN_BYTES = 16 * 1024 * 1024;
const BOOT_SHARE = 0.25;

function isBoot(span: IntakeSpan): boolean {
  return span.name === SPAN_READY || span.name.startsWith(SPAN_BOOT_PREFIX);
}

/**
 * Given the sender's span of a call, returns the receiver's span, and vice versa. If several receiver spans belong to
 * one sender span, only the first of them has a partner, so that a call is paired only once.
 */
function partnerOf(span: IntakeSpan, trace: StoredTrace): IntakeSpan | undefined {
  trace.receivedOf ??= new Map();
  if (span.name === SPAN_MESSAGE_SENT) return trace.receivedOf.get(span.spanId);
  if (span.parentSpanId === undefined || trace.receivedOf.has(span.parentSpanId)) return undefined;
  trace.receivedOf.set(span.parentSpanId, span);
  const parent = trace.spans.get(span.parentSpanId);
  return parent?.name === SPAN_MESSAGE_SENT ? parent : undefined;
}

export class TraceStore {
  readonly #options: TraceStoreOptions;
  readonly #traffic: TraceBuffer;
  readonly #boots: TraceBuffer;
  /** Newest boot trace by node name. An entry is removed with its trace. */
  readonly #bootOf = new Map<string, string>();
  readonly #maxSpans: number;
  readonly #maxBytes: number;
  #received = 0;
  #rejected = 0;

  constructor(options: TraceStoreOptions) {
    this.#options = options;
    this.#maxSpans = options.maxSpans ?? MAX_SPANS;
    this.#maxBytes = options.maxBytes ?? MAX_SPAN_BYTES;
    const maxSpansPerTrace = options.maxSpansPerTrace ?? 2_000;
    const share = (part: number) => ({
      maxSpans: Math.floor(this.#maxSpans * part),
      maxBytes: Math.floor(this.#maxBytes * part),
      maxSpansPerTrace,
    });
    this.#traffic = new TraceBuffer(share(1 - BOOT_SHARE));
    this.#boots = new TraceBuffer(share(BOOT_SHARE), (trace) => {
      for (const span of trace.spans.values()) {
        const name = nodeOf(span);
        if (name !== null && this.#bootOf.get(name) === trace.traceId) this.#bootOf.delete(name);
      }
    });
  }

  /**
   * Stores spans, and returns how many were rejected because their trace is full. For spans that are reloaded from the
   * console's disk, `agoMs` is how long ago they first arrived.
   */
  add(spans: readonly IntakeSpan[], agoMs = 0): number {
    const before = this.#rejected;
    for (const span of spans) this.#add(span, agoMs);
    if (agoMs === 0 && spans.length > 0) this.#options.onArrived?.(spans);
    return this.#rejected - before;
  }

  /** Counts spans that the console's telemetry endpoint refused before they reached the store. */
  countRejected(spans: number): void {
    this.#rejected += spans;
  }

  #add(span: IntakeSpan, agoMs: number): void {
    const boot = isBoot(span) || this.#boots.get(span.traceId) !== undefined;
    const buffer = boot ? this.#boots : this.#traffic;
    const result = buffer.add(span, this.#options.nowMs() - agoMs);
    if (result === "duplicate") return;
    if (result === "full") {
      this.#rejected += 1;
      return;
    }
    this.#received += 1;
    const trace = buffer.get(span.traceId);
    if (isBoot(span)) this.#indexBoot(span);
    // Ignore the peer states in spans that were reloaded from the console's disk (`agoMs` > 0), because these states
    // are out of date.
    if (agoMs === 0 && STATE_BY_SPAN.has(span.name)) this.#options.onPeerState?.(span);
    if (trace !== undefined && (span.name === SPAN_MESSAGE_SENT || span.name === SPAN_MESSAGE_RECEIVED))
      this.#options.onMessage?.(span, partnerOf(span, trace), agoMs);
  }

  /**
   * Indexes a boot trace by the name of the node that booted. The name must come from a span of the boot itself,
   * because the trace can also have spans of peers that the node contacted.
   */
  #indexBoot(span: IntakeSpan): void {
    const name = nodeOf(span);
    if (name !== null && this.#boots.get(span.traceId) !== undefined) {
      this.#bootOf.delete(name);
      this.#bootOf.set(name, span.traceId);
    }
    this.#options.onBoot?.(span);
  }

  /**
   * Returns a trace. Boot traces are stored in `#boots`, and all other traces in `#traffic`. If a peer's span of a boot
   * trace arrives before any span of the booting node, the peer's span ends up in `#traffic`. `#boots` is therefore
   * searched first.
   */
  get(traceId: string): StoredTrace | undefined {
    return this.#boots.get(traceId) ?? this.#traffic.get(traceId);
  }

  /** The newest boot trace of a node. */
  bootOf(name: string): StoredTrace | undefined {
    const traceId = this.#bootOf.get(name);
    return traceId === undefined ? undefined : this.#boots.get(traceId);
  }

  /** Returns all traces, newest first. A boot trace comes after any other traces that arrived at the same time. */
  newestFirst(): StoredTrace[] {
    const all = [...this.#traffic.newestFirst(), ...this.#boots.newestFirst()];
    return all.sort((a, b) => b.firstSeenMs - a.firstSeenMs);
  }

  stats(): StoreView {
    const evictedSpans = this.#traffic.evictedSpans + this.#boots.evictedSpans;
    const offered = this.#received + this.#rejected;
    return {
      traces: this.#traffic.traces + this.#boots.traces,
      spans: this.#traffic.spans + this.#boots.spans,
      bytes: this.#traffic.bytes + this.#boots.bytes,
      maxSpans: this.#maxSpans,
      maxBytes: this.#maxBytes,
      receivedSpans: this.#received,
      evictedSpans,
      rejectedSpans: this.#rejected,
      droppedShare: offered === 0 ? null : this.#rejected / offered,
    };
  }
}
