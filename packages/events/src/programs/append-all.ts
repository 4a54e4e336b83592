/**
 * Implements `appendAll`, which stores many events without creating a promise or timer for each event.
 *
 * 1. An event from an async iterable is passed to the log within `LINGER_MS`, even if no further event follows.
 * 2. After a failure, exactly the first n events are stored, and the error reports n.
 */

import { MeshError } from "@meshwork/base";
import { type Appended, EventPacker, isLarge, MAX_EVENT_BYTES, type PackedEvents, type Series } from "@meshwork/log";
import { encodeEvent, isLabelled } from "@meshwork/protocol";
import type { AppendAllOptions } from "../api/types.js";
import { unlessAborted } from "../timers.js";
import { checkWritable } from "../topics/topic.js";
import type { Topics } from "../topics/topics.js";
import { checkedCopies, eventBody, reportUnknown } from "../values/arguments.js";
import { describe } from "../values/user-values.js";
import { encodeValue } from "./append.js";

/**
 * `appendAll` stops consuming its input while this many bytes are waiting for the disk or for keepers' confirmations.
 */
const MAX_WAITING_BYTES = 4 * 1024 * 1024;
/**
 * An event from an async iterable waits this long to be batched with further events. A disk write takes about as long.
 */
const LINGER_MS = 10;

type Many = Iterable<unknown> | AsyncIterable<unknown>;

/** Resolves with the number of events, when all of them are stored. */
export async function appendAll(
  topics: Topics,
  name: string,
  events: Many,
  { labels, ...options }: AppendAllOptions = {},
): Promise<number> {
  reportUnknown(topics.host, "appendAll", options, ["mesh", "copies", "timeoutMs"]);
  if (!isMany(events))
    throw new MeshError("MESH_E_BAD_ARGUMENT", `the events are ${describe(events)}; they must be a list or a stream`);
  const copies = checkedCopies(options);
  const topic = topics.get(name, options.mesh);
  checkWritable(topic);
  const packer = new EventPacker();
  const window = new Window();
  // Push events to keepers only after they are stored locally. A failed `appendAll` reports how many events were
  // stored, and that number would be wrong if a keeper had further events.
  const how = { ...copies, series: window, hooks: { staysUntilStored: true } };
  const send = (part: Uint8Array | PackedEvents, count: number, bytes: number) => {
    if (window.error === undefined) topics.programs.append(topic, part, how, window.add(count, bytes));
  };
  const sendAlone = (event: Uint8Array) => {
    // Check the size here. If the log refused the event, it would also drop the earlier events that still wait for the
    // disk.
    if (event.length > MAX_EVENT_BYTES)
      throw new MeshError("MESH_E_BODY_TOO_LARGE", `an event of ${event.length} bytes, at most ${MAX_EVENT_BYTES}`);
    flush();
    send(event, 1, event.length);
  };
  const flush = () => {
    if (packer.count === 0) return;
    const packed = packer.take();
    send(packed, packed.count, packed.bytes.length);
  };
  const add = (value: unknown): void => {
    const isPlain = typeof value === "string" || value instanceof Uint8Array;
    const own = labels?.(value);
    const body = isPlain && own === undefined ? value : eventBody(value);
    if (own !== undefined || isLarge(body)) return void sendAlone(encodeValue(topics.host, value, own));
    let stored = packer.add(body);
    if (stored === undefined) {
      flush();
      stored = packer.add(body)!;
    }
    if (!isLabelled(stored)) return;
    // An event with a key or headers is stored in an envelope that begins with a marker. This plain body happens to
    // begin with the same marker. Wrap the body in an envelope, so that readers do not misparse it.
    packer.remove(stored);
    sendAlone(encodeEvent({ body: Buffer.from(stored) }));
  };
  try {
    if (Symbol.iterator in events) {
      for (const value of events) {
        add(value);
        if (window.isFull) await window.room();
      }
    } else await addStream(topics, events, { window, add, flush });
  } catch (error) {
    flush();
    // Wait for the pending writes. If one of them fails, `window.end` throws that write's error, which takes precedence
    // over `error`.
    await window.end();
    throw window.withCount(error);
  }
  flush();
  return window.end();
}

interface Call {
  readonly window: Window;
  readonly add: (value: unknown) => void;
  /** Passes the events that have been collected so far to the log. */
  readonly flush: () => void;
}

/**
 * Appends the events of an async iterable. Rejects as soon as an event cannot be stored or the node closes, even while
 * it is waiting for the iterable's next event.
 */
async function addStream(topics: Topics, events: AsyncIterable<unknown>, { window, add, flush }: Call): Promise<void> {
  const end = new AbortController();
  let hasEnded = false;
  let cancelTimer: (() => void) | undefined;
  const flushNow = () => {
    cancelTimer?.();
    cancelTimer = undefined;
    flush();
  };
  const addEach = async () => {
    for await (const value of events) {
      if (hasEnded) return;
      add(value);
      cancelTimer ??= topics.host.clock.after(LINGER_MS, flushNow);
      if (window.isFull) await window.room();
    }
  };
  // Flush synchronously. A closing node stores only the events that reach the log before this listener returns.
  end.signal.addEventListener("abort", () => {
    hasEnded = true;
    flushNow();
  });
  window.onFailed = (error) => end.abort(error);
  const forgetNode = topics.readings.endWithNode(end);
  try {
    await unlessAborted(addEach(), end.signal);
  } finally {
    forgetNode();
    cancelTimer?.();
  }
}

/**
 * Whether the value is a list or stream of events. Strings and byte arrays do not count, although they are iterable.
 */
function isMany(events: unknown): events is Many {
  if (typeof events !== "object" || events === null || ArrayBuffer.isView(events)) return false;
  return Symbol.iterator in events || Symbol.asyncIterator in events;
}

/** Counts the events of one `appendAll` call that are not stored yet, so that the call can apply back-pressure. */
class Window implements Series {
  /** The first error of this `appendAll` call. Once it is set, the log writes no further event of the call. */
  error: unknown;
  onFailed = (_error: unknown) => {};
  #waitingBytes = 0;
  #waiting = 0;
  #stored = 0;
  #changed = () => {};

  get isFull(): boolean {
    return this.#waitingBytes >= MAX_WAITING_BYTES || this.error !== undefined;
  }

  add(count: number, bytes: number): Appended {
    this.#waitingBytes += bytes;
    this.#waiting++;
    return (error, _, n) => {
      this.#waitingBytes -= bytes;
      this.#waiting--;
      // `n` is the number of the last appended event. If it is positive, the events are on this node's disk. Count them
      // as stored even if the wait for the keepers' confirmations has timed out, because they will still reach the
      // keepers.
      if (n > 0) this.#stored += count;
      if (error !== undefined && this.error === undefined) {
        this.error = error;
        this.onFailed(error);
      }
      this.#changed();
    };
  }

  #change(): Promise<void> {
    return new Promise((resolve) => {
      this.#changed = resolve;
    });
  }

  /** Resolves when further events may be sent. Rejects if an event could not be stored. */
  async room(): Promise<void> {
    while (this.error === undefined && this.#waitingBytes >= MAX_WAITING_BYTES / 2) await this.#change();
    if (this.error !== undefined) throw this.error;
  }

  async end(): Promise<number> {
    while (this.#waiting > 0) await this.#change();
    if (this.error !== undefined) throw this.withCount(this.error);
    return this.#stored;
  }

  /** Adds the number of stored events to an error, so that the program knows where to resume. */
  withCount(error: unknown): unknown {
    if (!(error instanceof MeshError)) return error;
    const stored = this.#stored;
    return new MeshError(error.code, `${error.detail}; the first ${stored} events are stored`, {
      cause: error,
      stored,
    });
  }
}
