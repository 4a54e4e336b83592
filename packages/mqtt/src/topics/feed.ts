/**
 * Follows the topic on this node's disk, and hands each event to the broker once, in one order for all clients.
 *
 * Owner: the broker, which ends it with `close`. Bounds: `RECENT_EVENTS` and `RECENT_BYTES`, not counting the last batch; what programs wait for, at most one entry for each unconfirmed message of a client.
 */
import { follow, type HostClock, isExpired, type ReadEvent, type Topic } from "@meshwork/events";
import { type Position, writerOf } from "@meshwork/log";
import { MeshError } from "@meshwork/protocol";

const RECENT_EVENTS = 2_000;
const RECENT_BYTES = 4 * 2 ** 20;

export interface FeedOptions {
  readonly topic: Topic;
  readonly clock: HostClock;
  /** This node. */
  readonly self: string;
  readonly onEvent: (event: ReadEvent) => void;
  /** Whether a session reads the log now. Otherwise nobody needs the last batches, and keeping them costs much garbage collection. */
  readonly isBehind: () => boolean;
  /** After all events that have come together. */
  readonly onBatch: () => void;
  readonly onError: (error: unknown) => void;
}

/** Events that clients were offered together. */
export interface FeedBatch {
  /** The feed's position before them. */
  readonly before: Position;
  readonly events: readonly ReadEvent[];
  readonly bytes: number;
}

export class Feed {
  readonly #options: FeedOptions;
  readonly #end = new AbortController();
  readonly #waiting: { readonly n: number; readonly run: () => void }[] = [];
  #position: Position;
  #ownN: number;
  #recent: FeedBatch[] = [];
  readonly #following: Promise<void>;

  private constructor(options: FeedOptions, position: Position) {
    this.#options = options;
    this.#position = position;
    this.#ownN = Math.max(0, ...position.endsOf(writerOf(options.self)).map(({ n }) => n));
    const { topic, clock, onError } = options;
    const query = { after: position, includeExpired: true, signal: this.#end.signal };
    this.#following = follow(topic, query, (events) => this.#take(events), { clock, onError, retriesRefusals: true });
  }

  /** Begins with the next event. */
  static async start(options: FeedOptions): Promise<Feed> {
    return new Feed(options, await options.topic.position());
  }

  /** Everything that the clients were offered. Not to be changed. */
  get position(): Position {
    return this.#position;
  }

  /** The last batches since a session is behind. With them, a session that has nearly caught up also gets what comes meanwhile. */
  get recent(): readonly FeedBatch[] {
    return this.#recent;
  }

  /** The number of this node's last event that clients were offered. */
  get ownN(): number {
    return this.#ownN;
  }

  get waiting(): number {
    return this.#waiting.length;
  }

  /** Runs when clients were offered this node's event number `n`. Call it in the order of the numbers. */
  afterOwn(n: number, run: () => void): void {
    if (n <= this.#ownN && this.#waiting.length === 0) run();
    else this.#waiting.push({ n, run });
  }

  #take(events: readonly ReadEvent[]): void {
    const { self, clock, isBehind, onBatch } = this.#options;
    for (const event of events) {
      if (event.labels === undefined || !isExpired(event.labels, clock)) this.#hand(event);
      if (event.from.id === self) this.#passed(event.n);
    }
    if (isBehind()) this.#remember(events);
    else if (this.#recent.length > 0) this.#recent = [];
    this.#position = events.at(-1)!.reached;
    onBatch();
  }

  /** An event with which something is wrong must not keep clients from the next ones. */
  #hand(event: ReadEvent): void {
    try {
      this.#options.onEvent(event);
    } catch (error) {
      this.#options.onError(error);
    }
  }

  #remember(events: readonly ReadEvent[]): void {
    const bytes = events.reduce((sum, { body }) => sum + body.length, 0);
    this.#recent.push({ before: this.#position, events, bytes });
    let [kept, size] = [0, 0];
    const first = this.#recent.findLastIndex((batch) => {
      kept += batch.events.length;
      size += batch.bytes;
      return kept > RECENT_EVENTS || size > RECENT_BYTES;
    });
    if (first > 0) this.#recent = this.#recent.slice(Math.min(first + 1, this.#recent.length - 1));
  }

  #passed(n: number): void {
    this.#ownN = n;
    while (this.#waiting.length > 0 && this.#waiting[0]!.n <= n) this.#waiting.shift()!.run();
  }

  async close(): Promise<void> {
    this.#end.abort(new MeshError("MESH_E_CLOSED", "the node is closing"));
    await this.#following;
  }
}
