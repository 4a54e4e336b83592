/**
 * A store for one of the console's event streams. It holds the stream's data, the time of the last event, and the phase
 * of the connection. Components read the main stream through hooks/use-live.ts.
 *
 * If rendering takes longer than a frame, the store notifies components less often, so that the page stays responsive.
 * It still notifies them at once if the connection changes, or if `StreamRules.isUrgent` returns true.
 *
 * main.tsx owns the main stream's store, and creates a new one for each token. The Runtime tab owns the runtime
 * stream's store. The owner must call `close()`.
 */
import type { Ping } from "@meshwork/console/api-types";
import type { StreamEvent } from "@meshwork/console/client";
import type { StreamPhase } from "./connection.js";
import { SharedStream } from "./shared-stream.js";
import type { StreamClientOptions } from "./stream-client.js";

export interface StreamView<D> {
  readonly phase: StreamPhase;
  /** When the last message arrived, by the page's monotonic clock. Null before the first message. */
  readonly lastEventAtMs: number | null;
  readonly data: D | null;
}

/** How the messages of a stream change its data. */
export interface StreamRules<D, Snapshot, Delta> {
  readonly url: string;
  /** Builds the data from a snapshot. `before` is the data from before the stream was restarted. */
  readonly fromSnapshot: (snapshot: Snapshot, nowMs: number, before: D | null) => D;
  /** Applies a delta. Returns undefined if an earlier message was lost. */
  readonly withDelta: (data: D, delta: Delta, nowMs: number) => D | undefined;
  readonly isUrgent: (data: D, before: D | null) => boolean;
}

export type StreamStoreOptions = Pick<StreamClientOptions, "token" | "fetch" | "nowMs">;

export class StreamStore<D extends { readonly seq: number }, Snapshot, Delta> {
  readonly #rules: StreamRules<D, Snapshot, Delta>;
  readonly #options: StreamStoreOptions;
  readonly #listeners = new Set<() => void>();
  readonly #pace = new Pace();
  #stream: SharedStream | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  /** The newest state. Components see `#shown`, which may be older. */
  #view: StreamView<D> = { phase: { phase: "connecting", attempt: 0 }, lastEventAtMs: null, data: null };
  #shown = this.#view;

  constructor(rules: StreamRules<D, Snapshot, Delta>, options: StreamStoreOptions) {
    this.#rules = rules;
    this.#options = options;
  }

  /** Opens the stream and closes the previous one. */
  start(): void {
    this.#stream?.close();
    this.#stream = new SharedStream({
      ...this.#options,
      url: this.#rules.url,
      random: Math.random,
      onPhase: (phase) => {
        this.#view = { ...this.#view, phase };
        this.#show();
      },
      onEvent: (event) => this.#take(event),
    });
    this.#stream.open();
  }

  readonly retryNow = (): void => this.#stream?.retryNow();

  close(): void {
    this.#stream?.close();
    this.#stream = undefined;
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  readonly view = (): StreamView<D> => this.#shown;

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  };

  #take(event: StreamEvent): boolean {
    const nowMs = this.#options.nowMs();
    const before = this.#view.data;
    const data = this.#next(before, event, nowMs);
    if (data === undefined) return false;
    this.#view = { phase: { phase: "open" }, lastEventAtMs: nowMs, data };
    const waitMs = data !== null && this.#rules.isUrgent(data, before) ? 0 : this.#pace.waitMs(nowMs);
    if (waitMs === 0) this.#show();
    else this.#timer ??= setTimeout(() => this.#show(), waitMs);
    return true;
  }

  /**
   * Returns the data after an event, or undefined if the event cannot be applied. Unknown kinds of events are ignored,
   * because they are meant for newer versions of the page.
   */
  #next(data: D | null, { event, data: text }: StreamEvent, nowMs: number): D | null | undefined {
    if (event === "snapshot") return this.#rules.fromSnapshot(JSON.parse(text) as Snapshot, nowMs, data);
    if (event !== "delta" && event !== "ping") return data;
    if (data === null) return undefined;
    if (event === "delta") return this.#rules.withDelta(data, JSON.parse(text) as Delta, nowMs);
    // A ping confirms that the data is unchanged up to the ping's sequence number.
    return { ...data, seq: Math.max(data.seq, (JSON.parse(text) as Ping).seq) };
  }

  #show(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#shown === this.#view) return;
    this.#shown = this.#view;
    const shown = this.#pace.begin(this.#options.nowMs());
    for (const listener of [...this.#listeners]) listener();
    // React renders the components before the next task runs, so this timer fires when the rendering has ended.
    setTimeout(() => shown(this.#options.nowMs()), 0);
  }
}

const FRAME_MS = 12;
/**
 * If rendering is slow, the interval between renderings is the duration of one rendering times this factor. The page
 * then spends about 1/16 of its time rendering.
 */
const SHARE = 16;
const MAX_WAIT_MS = 500;

/**
 * Limits how often the page renders, according to how long rendering takes. Fast rendering is never delayed. Slow
 * rendering gets a small share of the time. The class reads no clock, because the caller passes the times.
 */
export class Pace {
  #costMs = 0;
  #beganAtMs = Number.NEGATIVE_INFINITY;

  /** How long to wait before the next rendering. */
  waitMs(nowMs: number): number {
    if (this.#costMs <= FRAME_MS) return 0;
    const everyMs = Math.min(MAX_WAIT_MS, SHARE * this.#costMs);
    return Math.max(0, this.#beganAtMs + everyMs - nowMs);
  }

  /**
   * Call this when rendering begins, and call the returned function when it ends. The duration enters a moving average,
   * so a single slow rendering has only a brief effect.
   */
  begin(nowMs: number): (endedAtMs: number) => void {
    this.#beganAtMs = nowMs;
    return (endedAtMs) => {
      this.#costMs = (this.#costMs + Math.max(0, endedAtMs - nowMs)) / 2;
    };
  }
}
