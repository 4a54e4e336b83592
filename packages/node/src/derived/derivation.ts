/**
 * Makes one topic of another one.
 *
 * 1. A result names the events of the source that it settles. Those that no stored result settles are read again, so none is left out or comes twice.
 * 2. Results are in the order in which their events were read, also if their function is slow or fails.
 * 3. A node that begins asks the keepers first how far the topic is.
 *
 * Owner: DerivedTopics, which ends it with `close`. Bound: one event at the function, and an Outbox.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { encodePosition, MAX_EVENT_BYTES, positionToText } from "@meshwork/log";
import { type EventSource, encodeEvent, isThenable, MAX_EARLIER, MeshError } from "@meshwork/protocol";
import type { DeriveFunction, DeriveOptions } from "../api/kept-topic-types.js";
import { checkedAppend, checkedLabels, eventBody } from "../kept-topics/arguments.js";
import type { KeptTopics } from "../kept-topics/kept-topics.js";
import type { ReadEvent } from "../kept-topics/topic-events.js";
import { warn } from "../logging/warn.js";
import { unlessAborted } from "../timers/unless-aborted.js";
import { textOf } from "../values/user-values.js";
import { Outbox } from "./outbox.js";
import { findPlace, type Place, settlingEvent } from "./place.js";
import { PlaceNotes } from "./place-notes.js";

/**
 * Lets one node at a time do something. Resolves when this one may begin, with a signal that aborts when it must stop. It gives its turn back, or stops waiting,
 * when `signal` aborts. `onBusy`: another node does it now.
 */
export type Alone = (
  topics: Pick<DerivationOptions, "from" | "to">,
  signal: AbortSignal,
  onBusy: () => void,
) => Promise<AbortSignal>;

export interface DerivationOptions {
  readonly node: string;
  readonly topics: KeptTopics;
  readonly alone: Alone;
  /** The keys of the topics. */
  readonly from: string;
  readonly to: string;
  /** The same as `from`, in the program's words. */
  readonly source: { readonly topic: string; readonly mesh: string | undefined };
  readonly labels: DeriveOptions["labels"];
  readonly result: DeriveFunction;
}

const FIRST_PAUSE_MS = 100;
const MAX_PAUSE_MS = 30_000;
/** A program that fails with every event gets no warning for each. */
const WARN_EVERY_MS = 60_000;
/**
 * After so many bytes, an event settles all before it. The next start reads the rest of the derived topic, and a keeper with limits has to have it: it stores at
 * least 8 MiB.
 */
const SETTLE_BYTES = 1024 * 1024;
/** With many writers, that event is large. It should be a small part of the topic. */
const SETTLE_SHARE = 0.1;
const SETTLE_MS = 3_600_000;
/** What an event takes besides its body, about. */
const HEAD_BYTES = 100;

export class Derivation {
  readonly #options: DerivationOptions;
  readonly #stop = new AbortController();
  /** Everything is stored, so another node may go on. */
  readonly #end = new AbortController();
  readonly #running: Promise<void>;
  #isReady: () => void = () => {};
  /** Resolves when the topic grows, here or at another node. Rejects if it is closed before. */
  readonly ready: Promise<void>;
  #outbox: Outbox | undefined;
  #warnedAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: DerivationOptions) {
    this.#options = options;
    this.ready = new Promise((resolve, reject) => {
      this.#isReady = resolve;
      this.#stop.signal.addEventListener("abort", () => reject(this.#stop.signal.reason));
    });
    this.ready.catch(() => {});
    this.#running = this.#run();
  }

  get waiting(): number {
    return this.#outbox?.size ?? 0;
  }

  async close(reason: unknown = new MeshError("MESH_E_CLOSED", this.#options.to)): Promise<void> {
    this.#stop.abort(reason);
    await this.#running;
  }

  async #run(): Promise<void> {
    const { alone, from, to } = this.#options;
    const { signal } = this.#stop;
    let pauseMs = FIRST_PAUSE_MS;
    const onReady = () => {
      pauseMs = FIRST_PAUSE_MS;
      this.#isReady();
    };
    while (!signal.aborted) {
      let turn: AbortSignal | undefined;
      try {
        turn = await unlessAborted(alone({ from, to }, this.#end.signal, this.#isReady), signal);
        await this.#derive(turn, onReady);
      } catch (error) {
        if (!signal.aborted && turn?.aborted !== true) this.#warn(`${to} does not grow now`, error);
      }
      await sleep(pauseMs, undefined, { signal }).catch(() => {});
      pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS);
    }
    // The next node asks the keepers for the last results.
    await this.#options.topics.handedOver(to);
    this.#end.abort();
  }

  /** Ends when this node closes the topic, or loses its `turn`. Rejects if something fails. */
  async #derive(turn: AbortSignal, onReady: () => void): Promise<void> {
    const { topics, from, to, source } = this.#options;
    const failure = new AbortController();
    const signal = AbortSignal.any([turn, this.#stop.signal, failure.signal]);
    const place = await findPlace(topics, { from, to }, signal);
    const wanted = checkedAppend();
    // A keeper that got a result before this disk could be away after a crash.
    const store = (event: Uint8Array) => topics.store(to, event, wanted, { staysUntilStored: true });
    const outbox = new Outbox(store, (error) => failure.abort(error));
    this.#outbox = outbox;
    const notes = new PlaceNotes({ topics, from, to, place, outbox, turn });
    onReady();
    const unsettled = new Unsettled();
    const settle = async () => {
      if (unsettled.last === undefined) return;
      await outbox.drained();
      place.settled.merge(unsettled.last.reached);
      const { stored } = outbox;
      const covered = stored && (await topics.withOwn(to, place.covered, stored.first, stored.last));
      const event = settlingEvent(from, place, covered ?? place.covered);
      outbox.add(event);
      unsettled.clear(event.length);
    };
    const makeAll = async () => {
      const after = positionToText(place.settled);
      for await (const event of topics.read(source.topic, { mesh: source.mesh, after, signal })) {
        const result = await this.#resultOf(event, place, signal);
        if (turn.aborted) return;
        if (result !== undefined && !outbox.add(result)) await outbox.room();
        unsettled.add(event, result);
        if (unsettled.isDue) await settle();
      }
    };
    try {
      await makeAll().catch((error) => {
        if (!signal.aborted) throw error;
      });
      if (turn.aborted) outbox.discard();
      else if (!failure.signal.aborted) await settle();
    } finally {
      await notes.close();
    }
  }

  /**
   * The bytes to store. Undefined if the event has no result. No event may be left out because of an error, so the function gets it again. Rejects when the signal
   * aborts before there is a result.
   */
  async #resultOf(event: ReadEvent, place: Place, signal: AbortSignal): Promise<Uint8Array | undefined> {
    for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS)) {
      signal.throwIfAborted();
      try {
        return await this.#make(event, place, signal);
      } catch (error) {
        signal.throwIfAborted();
        const { from, to } = this.#options;
        this.#warn(`${to} waits for the result of event ${event.id} of ${from}`, error);
        await sleep(pauseMs, undefined, { signal });
      }
    }
  }

  async #make(event: ReadEvent, place: Place, signal: AbortSignal): Promise<Uint8Array | undefined> {
    const { from, to, result, labels } = this.#options;
    const before = event.labels?.source;
    const earlier = before && [...(before.earlier ?? []), before.topic].slice(-MAX_EARLIER);
    // Two topics that are made of each other would grow for ever.
    if (earlier?.includes(to)) return undefined;
    // In a table, it deletes its key. So it does in the derived one.
    const isDeletion = event.labels !== undefined && event.labels.body === undefined;
    const returned = isDeletion ? undefined : result(event);
    const value = isThenable(returned) ? await unlessAborted(returned, signal) : returned;
    if (value === undefined && !isDeletion) return undefined;
    const { key, headers } = labels === undefined ? event : checkedLabels(labels(event));
    if (isDeletion && key === undefined) return undefined;
    const marked = event.marked;
    const source: EventSource = { topic: from, settles: encodePosition(marked.without(place.settled)), earlier };
    const bytes = encodeEvent({
      body: isDeletion ? undefined : eventBody(value),
      key,
      headers,
      expiresAtMs: event.labels?.expiresAtMs,
      changedAtMs: key === undefined ? undefined : event.changedAtMs,
      source,
    });
    if (bytes.length > MAX_EVENT_BYTES)
      throw new MeshError("MESH_E_BODY_TOO_LARGE", `${bytes.length} bytes, at most ${MAX_EVENT_BYTES}`);
    place.settled.merge(marked);
    return bytes;
  }

  #warn(why: string, thrown: unknown): void {
    const nowMs = performance.now();
    if (nowMs - this.#warnedAtMs < WARN_EVERY_MS) return;
    this.#warnedAtMs = nowMs;
    const { code, detail } =
      thrown instanceof MeshError ? thrown : new MeshError("MESH_E_LISTENER_FAILED", textOf(thrown));
    warn(new MeshError(code, `${this.#options.node}: ${why}: ${detail}`), thrown);
  }
}

/** What has been read since an event has settled everything. */
class Unsettled {
  last: ReadEvent | undefined;
  #bytes = 0;
  #settledBytes = 0;
  #sinceMs = performance.now();

  add(event: ReadEvent, result: Uint8Array | undefined): void {
    this.last = event;
    this.#bytes += HEAD_BYTES + event.body.length + (result?.length ?? 0);
  }

  get isDue(): boolean {
    const isMuch = this.#bytes >= Math.max(SETTLE_BYTES, this.#settledBytes / SETTLE_SHARE);
    return isMuch || performance.now() - this.#sinceMs >= SETTLE_MS;
  }

  clear(settledBytes: number): void {
    this.last = undefined;
    this.#bytes = 0;
    this.#settledBytes = settledBytes;
    this.#sinceMs = performance.now();
  }
}
