/**
 * Queues a node's ended spans for one collector, and exports them.
 *
 * 1. Spans are encoded in small groups while the node waits for the network. Encoding larger groups would take long
 *    enough to delay one in thirty of the node's requests.
 * 2. An export request contains the oldest groups. It is sent when it is full, or when its first span has waited for
 *    `exportDelayMs`. Only one request is in flight at a time.
 * 3. If the collector does not answer or is busy, the spans are sent over the fallback route through the mesh. If that
 *    route is unavailable too, the export is retried. The pause between retries grows from 0.5 s to 15 s, unless the
 *    collector sets it with `Retry-After`.
 * 4. Spans that the collector refuses are lost. New spans are dropped while `queueSpans` spans are waiting. This keeps
 *    the oldest spans, which include the boot trace.
 *
 * Every span that the outbox has accepted counts as exported, lost or queued. `createTelemetry` creates one outbox for
 * each collector, and `close` ends it.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { TraceFlags } from "@opentelemetry/api";
import { ProtobufTraceSerializer } from "@opentelemetry/otlp-transformer";
import type { ReadableSpan, SpanProcessor } from "@opentelemetry/sdk-trace-base";
import { CollectorRoute } from "./collector-route.js";
import type { NodeResource } from "./node-resource.js";
import { type EncodedSpans, encodeSpans, joinSpans, requestOf } from "./span-groups.js";
import type { ExportReport, SinkLimits, TelemetrySink } from "./types.js";

/**
 * Spans are encoded this many at a time, which takes about 0.07 ms. That is short enough for a node to do it while it
 * waits for the reply to a request.
 */
const GROUP_SPANS = 8;
/** The most spans in one export request. A request with 512 spans has about 130 kB. */
export const REQUEST_SPANS = 512;
/**
 * The pauses between the retries of a failed export. A node that cannot reach the collector over HTTP sends its spans
 * through other members instead. The first pause gives a new node time to learn of these members.
 */
const PAUSES_MS = [500, 1_000, 2_000, 4_000, 8_000, 15_000] as const;
/**
 * Each pause between retries varies randomly by this fraction. Otherwise, all nodes would retry a failed collector at
 * the same moment.
 */
const JITTER = 0.25;

export class SpanOutbox implements SpanProcessor {
  readonly #resource: NodeResource;
  readonly #limits: SinkLimits;
  readonly route: CollectorRoute;
  /**
   * Runs timers in the outbox's own async context. A timer sends the spans of many calls, so it must not inherit the
   * context of the call that happened to start it.
   */
  readonly #inOwnContext = AsyncLocalStorage.snapshot();
  /**
   * Spans that are not encoded yet. They are encoded after this turn of the event loop, so that ending a span does not
   * delay its request.
   */
  #ended: ReadableSpan[] = [];
  #encoded: EncodedSpans[] = [];
  #delay: NodeJS.Timeout | undefined;
  /** True if the encoded spans must be sent even though they do not fill a request. */
  #isDue = false;
  #isSending = false;
  #pause: NodeJS.Timeout | undefined;
  /** No request may be sent before this time, because the collector has asked for a pause (`Retry-After`). */
  #notBeforeMs = 0;
  #failures = 0;
  #isEnding = false;
  #isClosed = false;
  #accepted = 0;
  #lost = 0;
  #refused = 0;
  exportedSpans = 0;
  reroutedSpans = 0;
  /**
   * The pending flushes. Each waits until `target` spans are exported, lost or waiting for a retry. `close` resolves
   * all of them.
   */
  #waiters: { readonly target: number; readonly resolve: () => void }[] = [];

  constructor(
    sink: TelemetrySink,
    resource: NodeResource,
    limits: SinkLimits,
    onReport?: (report: ExportReport) => void,
  ) {
    this.#resource = resource;
    this.#limits = limits;
    this.route = new CollectorRoute({
      sink,
      signal: "traces",
      url: spansUrl(sink),
      timeoutMs: sink.timeoutMs ?? limits.exportTimeoutMs,
      onReport,
      readAnswer: (answer) => ProtobufTraceSerializer.deserializeResponse(answer),
    });
    sink.route?.onReady?.(() => {
      this.#failures = 0;
      this.#retryNow();
    });
  }

  get droppedSpans(): number {
    return this.#lost + this.#refused;
  }

  get queuedSpans(): number {
    return this.#accepted - this.exportedSpans - this.#lost;
  }

  /** The number of spans that are waiting for the next retry. */
  get pausedSpans(): number {
    return this.#pause === undefined ? 0 : this.#encodedSpans;
  }

  onStart(): void {}

  onEnd(span: ReadableSpan): void {
    if ((span.spanContext().traceFlags & TraceFlags.SAMPLED) === 0) return;
    if (this.#isClosed || this.queuedSpans >= this.#limits.queueSpans) {
      this.#refused += 1;
      return;
    }
    this.#accepted += 1;
    this.#ended.push(span);
    if (this.#ended.length % GROUP_SPANS === 0) this.#inOwnContext(() => setImmediate(() => this.#encodeFullGroup()));
    this.#delay ??= this.#inOwnContext(() =>
      setTimeout(() => {
        void this.#resource.waitForAsyncAttributes().then(() => this.#sendAll());
      }, this.#limits.exportDelayMs).unref(),
    );
  }

  /** Sends all spans that have ended so far. Resolves when each of them is exported, lost or waiting for another attempt. */
  async forceFlush(): Promise<void> {
    const target = this.#accepted;
    this.#sendAll();
    this.#retryNow();
    await this.#settledUpTo(target);
  }

  /**
   * Sends the remaining spans and then closes this outbox. Each batch of spans normally gets one last attempt. It gets
   * further attempts only if the collector answers with `Retry-After`. There is no time limit, so a caller that cannot
   * wait must call `close`.
   */
  async shutdown(): Promise<void> {
    this.#isEnding = true;
    await this.forceFlush();
    this.close();
  }

  /** Drops the remaining spans and closes all connections. */
  close(): void {
    this.#isClosed = true;
    this.#lost += this.queuedSpans;
    this.#ended = [];
    this.#encoded = [];
    clearTimeout(this.#delay);
    clearTimeout(this.#pause);
    this.#pause = undefined;
    this.#wake();
    this.route.close();
  }

  get #encodedSpans(): number {
    return this.#encoded.reduce((sum, { spans }) => sum + spans, 0);
  }

  #encodeFullGroup(): void {
    if (this.#ended.length < GROUP_SPANS || this.#resource.asyncAttributesPending) return;
    this.#encodeGroup();
    void this.#send();
  }

  #encodeGroup(): void {
    const group = this.#ended.splice(0, GROUP_SPANS);
    const encoded = encodeSpans(group);
    if (encoded !== undefined) this.#encoded.push(encoded);
    else {
      this.#lost += group.length;
      this.#wake();
    }
  }

  #sendAll(): void {
    clearTimeout(this.#delay);
    this.#delay = undefined;
    while (this.#ended.length > 0) this.#encodeGroup();
    this.#isDue = true;
    void this.#send();
  }

  async #send(): Promise<void> {
    if (this.#isSending) return;
    this.#isSending = true;
    while (this.#pause === undefined && this.#encodedSpans >= (this.#isDue ? 1 : REQUEST_SPANS))
      await this.#deliver(this.#takeBatch());
    this.#isSending = false;
  }

  #takeBatch(): EncodedSpans {
    let count = 0;
    let spans = 0;
    for (const group of this.#encoded) {
      if (count > 0 && spans + group.spans > REQUEST_SPANS) break;
      spans += group.spans;
      count += 1;
    }
    const batch = joinSpans(this.#encoded.splice(0, count));
    if (this.#encoded.length === 0) this.#isDue = false;
    return batch;
  }

  async #deliver(batch: EncodedSpans): Promise<void> {
    const body = requestOf(batch);
    const outcome = await this.route.post(body);
    if (this.#isClosed) return;
    if (outcome !== undefined) {
      if (outcome.kind === "unavailable") this.#postpone(batch, outcome.retryAfterMs);
      else
        this.#settle(batch.spans, outcome.kind === "accepted" ? Math.min(outcome.rejected, batch.spans) : batch.spans);
      return;
    }
    const answer = await this.route.offer(body);
    if (this.#isClosed) return;
    if (answer === "later") {
      this.#postpone(batch, undefined);
      return;
    }
    if (answer === "taken") this.reroutedSpans += batch.spans;
    else this.route.failedExports += 1;
    this.#settle(batch.spans, answer === "taken" ? 0 : batch.spans);
  }

  /** Counts a finished batch of `spans` spans, of which `lost` did not arrive. */
  #settle(spans: number, lost: number): void {
    this.#failures = 0;
    this.exportedSpans += spans - lost;
    this.#lost += lost;
    this.#wake();
  }

  #postpone(batch: EncodedSpans, retryAfterMs: number | undefined): void {
    if (this.#isEnding && retryAfterMs === undefined) {
      this.#settle(batch.spans, batch.spans);
      return;
    }
    this.#encoded.unshift(batch);
    const pauseMs = PAUSES_MS[Math.min(this.#failures++, PAUSES_MS.length - 1)] ?? 0;
    this.#notBeforeMs = retryAfterMs === undefined ? 0 : performance.now() + retryAfterMs;
    this.#pause = setTimeout(
      () => this.#endPause(),
      retryAfterMs ?? pauseMs * (1 - JITTER + 2 * JITTER * Math.random()),
    ).unref();
    this.#wake();
  }

  /**
   * Retries at once instead of waiting for the back-off, unless the collector has asked for the pause with
   * `Retry-After`.
   */
  #retryNow(): void {
    if (this.#pause !== undefined && performance.now() >= this.#notBeforeMs) this.#endPause();
  }

  #endPause(): void {
    clearTimeout(this.#pause);
    this.#pause = undefined;
    this.#isDue = true;
    void this.#send();
  }

  /**
   * The number of spans for which a flush no longer waits: exported spans, lost spans, and normally also spans that
   * await a retry. Counting the last kind keeps a flush from waiting for an unavailable collector. In two cases, a
   * flush does wait for retries: during a shutdown, and while spans reach the collector through the mesh because HTTP
   * has failed.
   */
  get #settled(): number {
    const waits = this.#isEnding || this.route.isAway;
    return this.exportedSpans + this.#lost + (waits ? 0 : this.pausedSpans);
  }

  #settledUpTo(target: number): Promise<void> {
    if (this.#settled >= target) return Promise.resolve();
    return new Promise((resolve) => this.#waiters.push({ target, resolve }));
  }

  #wake(): void {
    if (this.#waiters.length === 0) return;
    const settled = this.#settled;
    for (const waiter of this.#waiters) if (settled >= waiter.target) waiter.resolve();
    this.#waiters = this.#waiters.filter((waiter) => settled < waiter.target);
  }
}

/** Returns the URL to which spans for this collector are posted. */
export function spansUrl({ url, tracesUrl }: TelemetrySink): string {
  return tracesUrl ?? `${url}/v1/traces`;
}
