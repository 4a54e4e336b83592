/**
 * A store for one of the streams through which the console updates its web page. It holds the data received so far, the
 * time of the last update, and the state of the connection. There are two such streams: one for the Runtime tab, and
 * the main stream, which components read through hooks/use-live.ts.
 *
 * If rendering takes longer than a frame, the store notifies components less often, so that the page stays responsive.
 * It still notifies them at once if the connection's state changes, or if `StreamRules.isUrgent` returns true for an
 * update.
 *
 * main.tsx owns the main stream's store, and creates a new store whenever the console's access token changes. The
 * Runtime tab owns the other store. The owner must call `close()`.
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

/** Defines how the page builds and updates its data from the messages of one of the console's streams. */
export interface StreamRules<D, Snapshot, Delta> {
  readonly url: string;
  /**
   * Builds the store's data from a full snapshot that the console has sent. If the console's stream was restarted,
   * `before` is the data that the store held until then.
   */
  readonly fromSnapshot: (snapshot: Snapshot, nowMs: number, before: D | null) => D;
  /** Applies an incremental update (delta) to `data`. Returns undefined if an earlier update was lost. */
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

  /** Opens the console's stream of updates. If this store already has a stream open, closes that stream first. */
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
   * Applies one event of the console's live stream to `data`. Returns the new data, or undefined if the event cannot be
   * applied. Unknown kinds of events are ignored, because they are meant for newer versions of this web page.
   */
  #next(data: D | null, { event, data: text }: StreamEvent, nowMs: number): D | null | undefined {
    if (event === "snapshot") return this.#rules.fromSnapshot(JSON.parse(text) as Snapshot, nowMs, data);
    if (event !== "delta" && event !== "ping") return data;
    if (data === null) return undefined;
    if (event === "delta") return this.#rules.withDelta(data, JSON.parse(text) as Delta, nowMs);
    // The console's ping carries a sequence number, and confirms that nothing has changed up to that number. So only
    // `seq` advances.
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
 * Limits how often the page renders, according to how long rendering takes. Fast rendering is never delayed. If
 * rendering is slow, the page pauses between renderings, so that it spends only a small part of its time on them. The
 * class reads no clock, because the caller passes the current time.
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
