/**
 * Tells which messages were sent before this hub first ran with its disk. Its clients do not get them.
 *
 * At first, only the clocks can tell. Another hub's clock may be far behind, and its new messages must not count as
 * old. So when this hub has first pulled everything from the other keepers, it notes which events it has then. No
 * event that arrives later counts as history.
 *
 * Owner: the broker, which ends it with `close`. Bound: one position.
 */
import type { ReadEvent, Topic } from "@meshwork/events";
import { Incarnations, Position, positionFromText, positionToText } from "@meshwork/log";
import type { NodeDirectory } from "@meshwork/node";
import { keepsTopic } from "@meshwork/protocol";
import { isPosition } from "./session-record.js";
import type { SessionStore } from "./session-store.js";

const BEGUN = "begun";
/** The clocks of two hubs may differ by this much without any effect. */
const CLOCKS_MS = 10_000;
const RETRY_MS = 1_000;

interface Note {
  readonly version: 1;
  readonly begunMs: number;
  readonly history?: string | undefined;
}

export interface HistoryOptions {
  readonly topic: Topic;
  readonly store: Pick<SessionStore, "readNote" | "writeNote" | "isOfThisDisk">;
  readonly self: string;
  readonly directory: Pick<NodeDirectory, "entries" | "onChange">;
}

export class History {
  readonly #options: HistoryOptions;
  readonly #end = new AbortController();
  readonly #startedAtMs = performance.now();
  #begunMs = 0;
  /** Undefined until the hub has met another keeper. */
  #events: Position | undefined;
  #isPulling = false;
  #stopListening = () => {};
  #retry: NodeJS.Timeout | undefined;

  constructor(options: HistoryOptions) {
    this.#options = options;
  }

  /** `stored` holds the events that this disk had before any could come from other nodes. */
  start(stored: Position): void {
    const { store, directory } = this.#options;
    const note = store.readNote<Note>(BEGUN);
    const isKnown = stored.count > 0 || (note !== undefined && store.isOfThisDisk);
    if (isKnown) this.#begunMs = note?.begunMs ?? 0;
    else this.#begin(Date.now() - CLOCKS_MS);
    if (isKnown && note?.history !== undefined && isPosition(note.history)) {
      this.#events = new Position(new Incarnations(stored.incarnations));
      this.#events.merge(positionFromText(note.history));
    }
    this.#stopListening = directory.onChange(() => void this.#pull());
    void this.#pull();
  }

  #begin(begunMs: number): void {
    this.#begunMs = begunMs;
    const note: Note = { version: 1, begunMs, history: this.#events && positionToText(this.#events) };
    this.#options.store.writeNote(BEGUN, note);
  }

  async #pull(): Promise<void> {
    const { topic, self, directory } = this.#options;
    const { signal } = this.#end;
    if (this.#events !== undefined || this.#isPulling || signal.aborted) return;
    const others = directory.entries({ mesh: topic.mesh }).filter(({ id }) => id !== self);
    if (!others.some(({ record }) => keepsTopic(record.keeps, topic.name))) return;
    this.#isPulling = true;
    try {
      for await (const _ of topic.read({ last: 0, signal }));
      this.#events = await topic.position();
      this.#begin(this.#begunMs);
    } catch {
      // A keeper does not answer.
      if (!signal.aborted) this.#retry = setTimeout(() => void this.#pull(), RETRY_MS).unref();
    }
    this.#isPulling = false;
  }

  /** Whether this time is before the hub's first start. */
  isBefore(timeMs: number): boolean {
    if (timeMs >= this.#begunMs) return false;
    // The clock may have been ahead then. The hub has certainly begun before this process did.
    const latestMs = Date.now() - (performance.now() - this.#startedAtMs) - CLOCKS_MS;
    if (latestMs < this.#begunMs) this.#begin(latestMs);
    return timeMs < this.#begunMs;
  }

  has(event: ReadEvent): boolean {
    return this.isBefore(event.time) && (this.#events === undefined || event.isIn(this.#events));
  }

  close(): void {
    this.#end.abort();
    this.#stopListening();
    clearTimeout(this.#retry);
  }
}
