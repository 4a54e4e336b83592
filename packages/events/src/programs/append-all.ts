/** A program's `appendAll` stores many events. Their numbers follow each other, and no event has a promise of its own. */
import { type Appended, EventPacker, isLarge, type PackedEvents } from "@meshwork/log";
import { encodeEvent, isLabelled, MeshError } from "@meshwork/protocol";
import type { AppendAllOptions } from "../api/types.js";
import { checkWritable } from "../topics/topic.js";
import type { Topics } from "../topics/topics.js";
import { checkedCopies, eventBody, reportUnknown } from "../values/arguments.js";
import { describe } from "../values/user-values.js";
import { encodeValue } from "./append.js";

/** A call takes no further events while this many bytes wait for the disk or for copies. */
const MAX_WAITING_BYTES = 4 * 1024 * 1024;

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
  const send = (part: Uint8Array | PackedEvents, count: number, bytes: number) =>
    topic.append(part, copies, window.add(count, bytes));
  const flush = () => {
    if (packer.count === 0) return;
    const packed = packer.take();
    send(packed, packed.count, packed.bytes.length);
  };
  const add = (value: unknown): void => {
    const isPlain = typeof value === "string" || value instanceof Uint8Array;
    const own = labels?.(value);
    const body = isPlain && own === undefined ? value : eventBody(value);
    if (own !== undefined || isLarge(body)) {
      flush();
      const event = encodeValue(topics.host, value, own);
      return void send(event, 1, event.length);
    }
    let stored = packer.add(body);
    if (stored === undefined) {
      flush();
      stored = packer.add(body)!;
    }
    if (!isLabelled(stored)) return;
    // These bytes happen to begin like a labelled event, so they have to be wrapped in one.
    packer.remove(stored);
    const event = encodeEvent({ body: Buffer.from(stored) });
    flush();
    send(event, 1, event.length);
  };
  try {
    if (Symbol.iterator in events) {
      for (const value of events) {
        add(value);
        if (window.isFull) await window.room();
      }
    } else {
      for await (const value of events) {
        add(value);
        if (window.isFull) await window.room();
      }
    }
  } catch (error) {
    flush();
    await window.end().catch(() => {});
    throw window.withCount(error);
  }
  flush();
  return window.end();
}

/** Strings and bytes are iterable, too, but no program means one event for each character or byte. */
function isMany(events: unknown): events is Many {
  if (typeof events !== "object" || events === null || ArrayBuffer.isView(events)) return false;
  return Symbol.iterator in events || Symbol.asyncIterator in events;
}

/** Counts the events that are on their way to the disk. Owner: one call. */
class Window {
  #waitingBytes = 0;
  #waiting = 0;
  #stored = 0;
  #failure: { readonly error: unknown } | undefined;
  #changed = () => {};

  get isFull(): boolean {
    return this.#waitingBytes >= MAX_WAITING_BYTES || this.#failure !== undefined;
  }

  add(count: number, bytes: number): Appended {
    this.#waitingBytes += bytes;
    this.#waiting++;
    return (error) => {
      this.#waitingBytes -= bytes;
      this.#waiting--;
      if (error !== undefined) this.#failure ??= { error };
      else if (this.#failure === undefined) this.#stored += count;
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
    while (this.#failure === undefined && this.#waitingBytes >= MAX_WAITING_BYTES / 2) await this.#change();
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  async end(): Promise<number> {
    while (this.#waiting > 0) await this.#change();
    if (this.#failure !== undefined) throw this.withCount(this.#failure.error);
    return this.#stored;
  }

  /** Adds the number of stored events to an error, so that the program knows where to resume. */
  withCount(error: unknown): unknown {
    if (!(error instanceof MeshError)) return error;
    return new MeshError(error.code, `${error.detail}; the first ${this.#stored} events are stored`, { cause: error });
  }
}
