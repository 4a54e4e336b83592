/**
 * Which start of a writer follows which of its events.
 *
 * Each process draws a random start, and numbers its events on from those on its disk. A restored or cloned disk therefore lets two starts follow one
 * event: a writer's log is a tree. Two branches share all events before the point where they part.
 *
 * Owner: a log, which needs about 100 bytes for each process that wrote events. What a reader's position says about starts is kept apart from it, and
 * goes with the reader.
 */
export interface Origin {
  readonly from: number;
  /** The start that wrote the event before. Undefined for number 1, which has none. */
  readonly previous: string | undefined;
}

/** Of one writer, as others tell them. What it has signed itself always counts. */
const MAX_TOLD = 20_000;

/** Steps along a line that cost less than an index of it. */
const FEW_STEPS = 4;

export class Incarnations {
  /** For each start on the line that was asked for last: its last number there. Most readers follow one line, however often its writer has started. */
  #line:
    | { readonly writer: string; readonly incarnation: string; readonly lasts: ReadonlyMap<string, number> }
    | undefined;
  readonly #origins = new Map<string, Map<string, Origin>>();
  readonly #known: Incarnations | undefined;

  /** Looks up `known` first, and never changes it. */
  constructor(known?: Incarnations) {
    this.#known = known;
  }

  originOf(writer: string, incarnation: string): Origin | undefined {
    return this.#known?.originOf(writer, incarnation) ?? this.#origins.get(writer)?.get(incarnation);
  }

  /** Takes what the writer has signed. */
  learn(writer: string, incarnation: string, origin: Origin): void {
    const known = this.#origins.get(writer)?.get(incarnation);
    if (known !== undefined && known.from === origin.from && known.previous === origin.previous) return;
    if (this.#line?.writer === writer) this.#line = undefined;
    let origins = this.#origins.get(writer);
    if (origins === undefined) {
      origins = new Map();
      this.#origins.set(writer, origins);
    }
    origins.set(incarnation, origin);
  }

  /** Takes what another node says about a start and those before it. It never replaces what is known. */
  adopt(others: Incarnations, writer: string, incarnation: string): void {
    if (others === this || others === this.#known) return;
    for (const [each, origin] of others.line(writer, incarnation)) {
      if ((this.#origins.get(writer)?.size ?? 0) >= MAX_TOLD) return;
      if (this.originOf(writer, each) === undefined) this.learn(writer, each, origin);
    }
  }

  /** This start and those before it, latest first, as far as they are known. */
  *line(writer: string, incarnation: string): Generator<[incarnation: string, origin: Origin]> {
    let next: string | undefined = incarnation;
    // A line with wrong origins could be a circle. Numbers have to fall along it, so it ends.
    let below = Number.POSITIVE_INFINITY;
    while (next !== undefined) {
      const origin = this.originOf(writer, next);
      if (origin === undefined || origin.from >= below) return;
      yield [next, origin];
      below = origin.from;
      next = origin.previous;
    }
  }

  /** The last number that event `n` of a start and event `otherN` of another one have before or at them; 0 if they share nothing. */
  shared(writer: string, incarnation: string, n: number, other: string, otherN: number): number {
    if (incarnation === other) return Math.min(n, otherN);
    let steps = 0;
    // As a rule, the other one came just after.
    for (const [, { from, previous }] of this.line(writer, other)) {
      if (previous === incarnation) return Math.min(n, from - 1, otherN);
      if (++steps >= FEW_STEPS) break;
    }
    const onLine = this.#lastsOf(writer, incarnation).get(other);
    if (onLine !== undefined) return Math.min(n, onLine, otherN);
    const branch = this.branch(writer, other, otherN);
    for (const [each, last] of this.branch(writer, incarnation, n)) {
      const same = branch.get(each);
      if (same !== undefined) return Math.min(same, last);
    }
    return 0;
  }

  #lastsOf(writer: string, incarnation: string): ReadonlyMap<string, number> {
    if (this.#line?.writer !== writer || this.#line.incarnation !== incarnation)
      this.#line = { writer, incarnation, lasts: this.branch(writer, incarnation, Number.POSITIVE_INFINITY) };
    return this.#line.lasts;
  }

  /** The branch that ends with event `n` of this start: for each start on it, latest first, its last number there. */
  branch(writer: string, incarnation: string, n: number): Map<string, number> {
    const branch = new Map<string, number>([[incarnation, n]]);
    for (const [each, { from, previous }] of this.line(writer, incarnation)) {
      if (n < from) branch.delete(each);
      n = Math.min(n, from - 1);
      if (previous !== undefined) branch.set(previous, n);
    }
    return branch;
  }

  /**
   * False if nobody here can say how this start relates to others of its writer: its line neither reaches number 1 nor a start that is in the log.
   */
  isClear(writer: string, incarnation: string): boolean {
    const isInLog = (each: string) => this.#known?.originOf(writer, each) !== undefined;
    if (isInLog(incarnation)) return true;
    let previous: string | undefined = incarnation;
    for (const [, origin] of this.line(writer, incarnation)) {
      previous = origin.previous;
      if (previous === undefined || isInLog(previous)) return true;
    }
    return false;
  }
}
