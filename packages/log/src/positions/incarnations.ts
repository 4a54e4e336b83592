/**
 * Records for each incarnation of a writer which event it follows.
 *
 * Each process draws a random incarnation, and continues numbering after the last event on its disk. If a disk is
 * restored or cloned, two incarnations can follow the same event, so a writer's log is a tree. Two branches share all
 * events before the point where they fork. The lineage of an incarnation is the incarnation itself and all incarnations
 * before it on its branch.
 *
 * Owner: a log, which needs about 100 bytes for each process that wrote events. The incarnations that a reader's
 * position names are kept in a separate instance, which is dropped with the reader.
 */
export interface Origin {
  readonly from: number;
  /** The incarnation that wrote the event before `from`. Undefined if `from` is 1. */
  readonly previous: string | undefined;
}

/**
 * `adopt` stops when this many incarnations of a writer are stored. The limit does not apply to origins that the writer
 * has signed itself.
 */
const MAX_ADOPTED = 20_000;

/** Walking this many steps along a lineage costs less than building an index of the lineage. */
const FEW_STEPS = 4;

export class Incarnations {
  /**
   * Caches the lineage that was queried last. `lasts` maps each of its incarnations to that incarnation's last number
   * on the lineage. One entry is enough, because most readers follow one lineage, however often the writer has
   * restarted.
   */
  #lineage:
    | { readonly writer: string; readonly incarnation: string; readonly lasts: ReadonlyMap<string, number> }
    | undefined;
  readonly #origins = new Map<string, Map<string, Origin>>();
  readonly #known: Incarnations | undefined;

  /** Lookups try `known` first. This instance never changes `known`. */
  constructor(known?: Incarnations) {
    this.#known = known;
  }

  /** Counts the incarnations that are stored here, and not in `known`. */
  get ownCount(): number {
    let count = 0;
    for (const origins of this.#origins.values()) count += origins.size;
    return count;
  }

  /** Counts the incarnations of one writer that are stored here. */
  countOf(writer: string): number {
    return this.#origins.get(writer)?.size ?? 0;
  }

  originOf(writer: string, incarnation: string): Origin | undefined {
    return this.#known?.originOf(writer, incarnation) ?? this.#origins.get(writer)?.get(incarnation);
  }

  /** Records an origin, such as one that the writer has signed. It replaces any origin that this instance stored. */
  learn(writer: string, incarnation: string, origin: Origin): void {
    const known = this.#origins.get(writer)?.get(incarnation);
    if (known !== undefined && known.from === origin.from && known.previous === origin.previous) return;
    if (this.#lineage?.writer === writer) this.#lineage = undefined;
    let origins = this.#origins.get(writer);
    if (origins === undefined) {
      origins = new Map();
      this.#origins.set(writer, origins);
    }
    origins.set(incarnation, origin);
  }

  /**
   * Copies the lineage of an incarnation from what another node reports. Never replaces a known origin, and
   * stops when `mayLearn` refuses a new one.
   */
  adopt(others: Incarnations, writer: string, incarnation: string, mayLearn?: () => boolean): void {
    if (others === this || others === this.#known) return;
    for (const [each, origin] of others.line(writer, incarnation)) {
      if ((this.#origins.get(writer)?.size ?? 0) >= MAX_ADOPTED) return;
      if (this.originOf(writer, each) !== undefined) continue;
      if (mayLearn?.() === false) return;
      this.learn(writer, each, origin);
    }
  }

  /** Yields the lineage of an incarnation, latest first, as far as it is known. */
  *line(writer: string, incarnation: string): Generator<[incarnation: string, origin: Origin]> {
    let next: string | undefined = incarnation;
    // Wrong origins could form a cycle. The first numbers must decrease along a lineage, which guarantees an end.
    let below = Number.POSITIVE_INFINITY;
    while (next !== undefined) {
      const origin = this.originOf(writer, next);
      if (origin === undefined || origin.from >= below) return;
      yield [next, origin];
      below = origin.from;
      next = origin.previous;
    }
  }

  /**
   * Compares two branches: one ends with event `n` of `incarnation`, the other with event `otherN` of `other`. Returns
   * the number of the last event that is on both branches, or 0 if they share no event.
   */
  shared(writer: string, incarnation: string, n: number, other: string, otherN: number): number {
    if (incarnation === other) return Math.min(n, otherN);
    let steps = 0;
    // Fast path: `other` usually follows shortly after `incarnation`.
    for (const [, { from, previous }] of this.line(writer, other)) {
      if (previous === incarnation) return Math.min(n, from - 1, otherN);
      if (++steps >= FEW_STEPS) break;
    }
    const lastOnLineage = this.#lastsOf(writer, incarnation).get(other);
    if (lastOnLineage !== undefined) return Math.min(n, lastOnLineage, otherN);
    const branch = this.branch(writer, other, otherN);
    for (const [each, last] of this.branch(writer, incarnation, n)) {
      const same = branch.get(each);
      if (same !== undefined) return Math.min(same, last);
    }
    return 0;
  }

  #lastsOf(writer: string, incarnation: string): ReadonlyMap<string, number> {
    if (this.#lineage?.writer !== writer || this.#lineage.incarnation !== incarnation)
      this.#lineage = { writer, incarnation, lasts: this.branch(writer, incarnation, Number.POSITIVE_INFINITY) };
    return this.#lineage.lasts;
  }

  /**
   * Returns the branch that ends with event `n` of this incarnation. The map holds each incarnation on the branch,
   * latest first, with its last number on the branch.
   */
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
   * Whether it is known how this incarnation relates to the writer's other incarnations. That is the case if its
   * lineage reaches either event 1 or an incarnation that the log knows.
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
