/**
 * Keeps a program's appends to a topic in the order of their calls, although an append with an idempotency key first
 * has to look up its key. Such an append reserves its place, and later appends wait behind that place. A conditional
 * change of a table does the same while it reads the log.
 *
 * `ProgramEvents` owns this object. A topic has a queue only until its places are used, which takes at most one search
 * of its log.
 */

/** Runs `append` when all earlier places are used. A place is used once; after that, `append` runs at once. */
type UsePlace = (append: () => void) => void;

interface Waiting {
  readonly places: { append?: (() => void) | undefined }[];
  next: number;
  isRunning: boolean;
}

export class AppendOrder {
  readonly #topics = new Map<string, Waiting>();

  get size(): number {
    return this.#topics.size;
  }

  /** Whether an append to the topic has to take a place. An append that runs in its place does not. */
  mustWait(topic: string): boolean {
    return this.#topics.size > 0 && this.#topics.get(topic)?.isRunning === false;
  }

  reserve(topic: string): UsePlace {
    const waiting = this.#topics.get(topic) ?? { places: [], next: 0, isRunning: false };
    const place: Waiting["places"][number] = {};
    let isUsed = false;
    waiting.places.push(place);
    this.#topics.set(topic, waiting);
    return (append) => {
      if (isUsed) return append();
      isUsed = true;
      place.append = append;
      if (!waiting.isRunning) this.#run(topic, waiting);
    };
  }

  #run(topic: string, waiting: Waiting): void {
    const { places } = waiting;
    waiting.isRunning = true;
    for (let place = places[waiting.next]; place?.append !== undefined; place = places[++waiting.next]) {
      place.append();
      place.append = undefined;
    }
    waiting.isRunning = false;
    // Drop the used places now and then, because a busy topic's queue may never be empty.
    if (2 * waiting.next >= places.length) waiting.next -= places.splice(0, waiting.next).length;
    if (places.length === 0) this.#topics.delete(topic);
  }
}
