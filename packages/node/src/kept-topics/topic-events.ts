/**
 * Turns batches into the events that a program reads, each once.
 *
 * A program may ask an event for its position much later. The answer must not contain events that came after it, because the program may not have
 * handled them yet. So positions are made from what the reader had before the batches, and from these batches up to the event.
 */
import { type Batch, eventsOf, type Position, positionToText } from "@meshwork/log";
import { decodeEvent, isLabelled, keyMatcher, type LabelledEvent, MeshError } from "@meshwork/protocol";
import type { Reading } from "@meshwork/replicator";
import type { TopicEvent } from "../api/kept-topic-types.js";
import { readersOf } from "../values/user-values.js";

/** Consecutive events of a batch that the reader lacked. */
interface Run {
  readonly topic: string;
  readonly from: TopicEvent["from"];
  readonly batch: Batch;
  readonly positions: Positions;
  readonly index: number;
  readonly first: number;
  readonly last: number;
}

const NO_HEADERS = Object.freeze({});
const EMPTY = new Uint8Array(0);

/** Adds the events to the position, and returns those that it lacked. Others than the program wants count as read, and so do expired ones. */
export function newEvents(
  topic: string,
  batches: readonly Batch[],
  { position, key, includeExpired = false }: Pick<Reading, "position" | "key" | "includeExpired">,
  nameOf: (id: string) => string | undefined,
): ReadEvent[] {
  const isKeyWanted = key === undefined ? undefined : keyMatcher(key);
  const runs: Run[] = [];
  const positions = new Positions(position.copy(), runs);
  const events: ReadEvent[] = [];
  for (const batch of batches) {
    const { id, writer, incarnation, origin } = batch;
    if (position.incarnations.originOf(writer, incarnation) === undefined)
      position.incarnations.learn(writer, incarnation, origin);
    const missing = position.missing(writer, incarnation, batch.first, batch.last);
    if (missing.length === 0) continue;
    const bodies = eventsOf(batch);
    const from = { id, name: nameOf(id) };
    for (const [first, last] of missing) {
      const lacking = position.add(writer, incarnation, first, last);
      const run = { topic, from, batch, positions, index: runs.length, first, last };
      runs.push(run);
      // The keeper left out events with other keys, and will say so later.
      addEvents(events, run, bodies, key === undefined ? lacking : 0, isKeyWanted, includeExpired);
    }
  }
  // A program may store its results only when no more events are here, so one that may expire meanwhile does not count.
  for (let at = events.length - 1; at >= 0; at--) {
    events[at]!.more = false;
    if (includeExpired || events[at]!.labels?.expiresAtMs === undefined) break;
  }
  return events;
}

/** Apart from the rest, because V8 compiles it once for all readers. */
function addEvents(
  events: ReadEvent[],
  run: Run,
  bodies: readonly Uint8Array[],
  lacking: number,
  isKeyWanted: ((key: string | undefined) => boolean) | undefined,
  includeExpired: boolean,
): void {
  let missed = lacking;
  for (let n = run.first; n <= run.last; n++) {
    const bytes = bodies[n - run.batch.first]!;
    const labels = isLabelled(bytes) ? decodeEvent(bytes) : undefined;
    if (isKeyWanted?.(labels?.key) === false || (!includeExpired && labels !== undefined && isExpired(labels)))
      continue;
    events.push(new ReadEvent(run, n, labels === undefined ? bytes : (labels.body ?? EMPTY), labels, missed));
    missed = 0;
  }
}

export const isExpired = ({ expiresAtMs }: Pick<LabelledEvent, "expiresAtMs">): boolean =>
  expiresAtMs !== undefined && expiresAtMs <= Date.now();

/** A class, because creating objects with getters of their own limited readers to 80,000 events a second. */
export class ReadEvent implements TopicEvent {
  readonly topic: string;
  readonly key: string | undefined;
  readonly headers: TopicEvent["headers"];
  readonly body: Uint8Array;
  readonly from: TopicEvent["from"];
  readonly n: number;
  readonly time: number;
  readonly missed: number;
  readonly text: TopicEvent["text"];
  readonly json: TopicEvent["json"];
  more = true;
  /** Those of named readers have one of their own. */
  done: TopicEvent["done"] = notNamed;
  readonly #run: Run;
  readonly #labels: LabelledEvent | undefined;

  constructor(run: Run, n: number, body: Uint8Array, labels: LabelledEvent | undefined, missed: number) {
    const { text, json } = readersOf(body);
    this.topic = run.topic;
    this.key = labels?.key;
    this.headers = labels?.headers ?? NO_HEADERS;
    this.body = body;
    this.from = run.from;
    this.n = n;
    this.time = run.batch.timeMs;
    this.missed = missed;
    this.text = text;
    this.json = json;
    this.#run = run;
    this.#labels = labels;
  }

  /** Undefined for plain events, which are most. */
  get labels(): LabelledEvent | undefined {
    return this.#labels;
  }

  /** For tables. */
  get changedAtMs(): number {
    return this.#labels?.changedAtMs ?? this.time;
  }

  get id(): string {
    const { id, incarnation } = this.#run.batch;
    return `${id}/${incarnation}/${this.n}`;
  }

  /** Adds this event alone. */
  addTo(position: Position): void {
    const { writer, incarnation, origin } = this.#run.batch;
    if (position.incarnations.originOf(writer, incarnation) === undefined)
      position.incarnations.learn(writer, incarnation, origin);
    position.add(writer, incarnation, this.n);
  }

  removeFrom(position: Position): void {
    const { writer, incarnation } = this.#run.batch;
    position.remove(writer, incarnation, this.n, this.n);
  }

  isIn(position: Position): boolean {
    const { writer, incarnation } = this.#run.batch;
    return position.missing(writer, incarnation, this.n, this.n).length === 0;
  }

  get position(): string {
    return positionToText(this.#position);
  }

  get mark(): string {
    return positionToText(this.marked);
  }

  /** What `position` says. */
  get reached(): Position {
    return this.#position.copy();
  }

  /** What `mark` says. */
  get marked(): Position {
    return this.#position.onlyWriter(this.#run.batch.writer);
  }

  get #position(): Position {
    return this.#run.positions.after(this.#run.index, this.n);
  }
}

async function notNamed(): Promise<never> {
  throw new MeshError("MESH_E_BAD_OPERATION", "done() needs a name for the reader: read(topic, { reader })");
}

class Positions {
  readonly #before: Position;
  readonly #runs: readonly Run[];
  /** Contains the runs before `#run`, and that one up to `#n`. Most programs ask in order. */
  #current: Position | undefined;
  #run = 0;
  #n = 0;

  constructor(before: Position, runs: readonly Run[]) {
    this.#before = before;
    this.#runs = runs;
  }

  after(run: number, n: number): Position {
    if (this.#current === undefined || run < this.#run || (run === this.#run && n < this.#n)) {
      this.#current = this.#before.copy();
      this.#run = 0;
      this.#n = 0;
    }
    for (; this.#run < run; this.#run++, this.#n = 0) this.#addUpTo(this.#current, this.#runs[this.#run]!.last);
    this.#addUpTo(this.#current, n);
    return this.#current;
  }

  #addUpTo(position: Position, last: number): void {
    const { batch, first } = this.#runs[this.#run]!;
    const next = Math.max(first, this.#n + 1);
    if (next <= last) position.add(batch.writer, batch.incarnation, next, last);
    this.#n = last;
  }
}

/** Copies the elements only if some are not wanted. Asks once about each. */
function withoutOthers<T>(elements: readonly T[], isWanted: (element: T) => boolean): readonly T[] {
  const first = elements.findIndex((element) => !isWanted(element));
  return first < 0 ? elements : [...elements.slice(0, first), ...elements.slice(first + 1).filter(isWanted)];
}

interface BatchHooks<T> {
  /** Somebody begins to read. */
  readonly onBegin?: () => void;
  /** The program gets this element, unless this returns false. */
  readonly onNext?: (element: T) => boolean;
  /** The program is done with what it got. */
  readonly onDone?: () => void;
  /** Should end a wait for the next chunk: `return` of a generator comes only after it. */
  readonly onReturn?: () => void;
}

/**
 * Hands out the elements of chunks, one by one or all that are here. An async generator would do the same, but it needs several promises for each element,
 * which took half the time of reading a long history.
 */
export class BatchIterator<T> implements AsyncIterableIterator<T> {
  readonly #chunks: AsyncGenerator<readonly T[]>;
  #chunk: readonly T[] = [];
  #next = 0;
  /** Of the chunk. */
  #taken = 0;
  #loading: Promise<unknown> | undefined;

  readonly #hooks: BatchHooks<T>;

  constructor(chunks: AsyncGenerator<readonly T[]>, hooks: BatchHooks<T> = {}) {
    this.#chunks = chunks;
    this.#hooks = hooks;
  }

  [Symbol.asyncIterator](): this {
    this.#hooks.onBegin?.();
    return this;
  }

  /** Elements that the program has not finished: it finishes one when it asks for the next. */
  get untaken(): number {
    return this.#chunk.length - this.#taken;
  }

  next(): Promise<IteratorResult<T>> {
    return this.#take(() => {
      while (this.#next < this.#chunk.length) {
        const element = this.#chunk[this.#next++]!;
        if (this.#hooks.onNext?.(element) !== false) return element;
      }
      return undefined;
    });
  }

  /** Everything that is here, in one step of the loop. */
  batches(): AsyncIterableIterator<readonly T[]> {
    const takeAll = (): readonly T[] | undefined => {
      const { onNext } = this.#hooks;
      const rest = this.#next === 0 ? this.#chunk : this.#chunk.slice(this.#next);
      this.#next = this.#chunk.length;
      const wanted = onNext === undefined ? rest : withoutOthers(rest, onNext);
      return wanted.length === 0 ? undefined : wanted;
    };
    const batches: AsyncIterableIterator<readonly T[]> = {
      [Symbol.asyncIterator]: () => {
        this.#hooks.onBegin?.();
        return batches;
      },
      next: () => this.#take(takeAll),
      return: () => this.return(),
    };
    return batches;
  }

  /** `take` returns undefined if the chunk has nothing more. */
  #take<R>(take: () => R | undefined): Promise<IteratorResult<R>> {
    this.#taken = this.#next;
    // Programs may ask for several elements at once.
    const again = () => this.#take(take);
    if (this.#loading !== undefined) return this.#loading.then(again, again);
    this.#hooks.onDone?.();
    const value = take();
    if (value !== undefined) return Promise.resolve({ done: false, value });
    const loading = this.#load().finally(() => {
      this.#loading = undefined;
    });
    this.#loading = loading;
    return loading.then((isOver) => (isOver ? { done: true, value: undefined } : again()));
  }

  /** Resolves with whether there are no more. */
  async #load(): Promise<boolean> {
    const { done, value } = await this.#chunks.next();
    this.#chunk = done === true ? [] : value;
    this.#next = 0;
    this.#taken = 0;
    return done === true;
  }

  async return(): Promise<IteratorReturnResult<undefined>> {
    // `untaken` stays.
    this.#next = this.#chunk.length;
    this.#hooks.onDone?.();
    this.#hooks.onReturn?.();
    await this.#chunks.return(undefined);
    return { done: true, value: undefined };
  }
}
