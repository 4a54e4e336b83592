/**
 * A position is a set of events, such as the events that a reader has read or that a log has seen.
 *
 * An event is named by its writer, the writer's incarnation and its number. A position has one end for each branch of a
 * writer's log, so normally one end for each writer. An end names the last event of a branch. It represents that event
 * and all earlier events on the branch, except for the events in its gaps. Two invariants hold:
 *
 * 1. No end lies on the branch of another end.
 * 2. An event that two branches share is in a gap of both ends or of neither.
 *
 * Ends are immutable, so copies of a position share them. `missing`, `add` and `remove` take O(log g) time for g gaps.
 * The methods that take another position walk all gaps.
 */
import { LazyMap } from "@meshwork/base";
import { Gaps } from "./gaps.js";
import { Incarnations } from "./incarnations.js";
import { countOf, intersect, type Range, type Ranges, subtract, unite } from "./ranges.js";

export interface End {
  readonly incarnation: string;
  readonly n: number;
  readonly gaps: Gaps;
}

/**
 * The branch that ends with event `n` of an incarnation. `incarnations` records the predecessors of that incarnation.
 */
interface Branch {
  readonly incarnations: Incarnations;
  readonly incarnation: string;
  readonly n: number;
}

/** If a writer has at most this many branches, checking each branch costs less than building an index. */
const FEW_ENDS = 8;
/**
 * For a writer with many branches, this cache speeds up the search for branches that share events. Each branch is
 * represented by an `End`, which names the branch's last event. `roots` holds the branches that a single incarnation
 * wrote from event 1 on, and is keyed by that incarnation. `others` holds the remaining branches.
 */
const families = new WeakMap<
  readonly End[],
  { readonly roots: ReadonlyMap<string, End>; readonly others: readonly End[] }
>();

export class Position {
  readonly incarnations: Incarnations;
  readonly #ends = new LazyMap<string, readonly End[]>();

  constructor(incarnations: Incarnations = new Incarnations(), ends?: Iterable<readonly [string, readonly End[]]>) {
    this.incarnations = incarnations;
    // Copy in a loop, because passing the entries to the Map constructor takes up to twice as long.
    if (ends !== undefined) for (const entry of ends) this.#ends.set(entry[0], entry[1]);
  }

  get writers(): Iterable<string> {
    return this.#ends.keys();
  }

  get writerCount(): number {
    return this.#ends.size;
  }

  /** The number of events. An event that several branches share counts once for each branch. */
  get count(): number {
    let count = 0;
    for (const ends of this.#ends.values()) for (const { n, gaps } of ends) count += n - gaps.count;
    return count;
  }

  endsOf(writer: string): readonly End[] {
    return this.#ends.get(writer) ?? [];
  }

  /** Returns those of the events `first` to `last` that this position lacks. `incarnation` wrote the event `last`. */
  missing(writer: string, incarnation: string, first: number, last: number): Ranges {
    const ends = this.endsOf(writer);
    const [end] = ends;
    if (end === undefined) return [[first, last]];
    // Fast path for nearly every call: the writer has one branch, which ends in the same incarnation and has no gaps.
    if (ends.length === 1 && end.incarnation === incarnation && end.gaps.length === 0)
      return last <= end.n || first > last ? [] : [[Math.max(first, end.n + 1), last]];
    if (ends.length === 1) {
      const shared = this.incarnations.shared(writer, end.incarnation, end.n, incarnation, last);
      return lackedBy(end, shared, first, last);
    }
    return this.#missing(writer, this.#branch(incarnation, last), first, last);
  }

  #branch(incarnation: string, n: number): Branch {
    return { incarnations: this.incarnations, incarnation, n };
  }

  #missing(writer: string, branch: Branch, first: number, last: number): Ranges {
    let missing: Ranges = first > last ? [] : [[first, last]];
    for (const end of this.#relatives(writer, branch))
      missing = intersect(missing, lackedBy(end, this.#shared(writer, end, branch), first, last));
    return missing;
  }

  /**
   * Returns the last event (`End`) of each of the writer's branches that may share events with the given branch. A
   * writer with many branches has usually lost its disk many times, and restarted at event 1 each time. Branches that
   * begin with different first events share nothing, so this method can skip most branches.
   */
  #relatives(writer: string, { incarnations, incarnation }: Branch): readonly End[] {
    const ends = this.endsOf(writer);
    if (ends.length <= FEW_ENDS) return ends;
    let family = families.get(ends);
    if (family === undefined) {
      const isRoot = (end: End) => this.incarnations.originOf(writer, end.incarnation)?.from === 1;
      family = {
        roots: new Map(ends.filter(isRoot).map((end) => [end.incarnation, end])),
        others: ends.filter((end) => !isRoot(end)),
      };
      families.set(ends, family);
    }
    const root = family.roots.get(incarnations.oldestOf(writer, incarnation));
    return root === undefined ? family.others : [...family.others, root];
  }

  /**
   * Compares the branch that ends at `end` with the given `Branch`. Returns the number of the last event that the two
   * branches share, or 0 if they share no event.
   */
  #shared(writer: string, end: End, { incarnations, incarnation, n }: Branch): number {
    return this.incarnations.shared(writer, end.incarnation, end.n, incarnation, n, incarnations);
  }

  /**
   * Adds the events `first` to `last`. If `first` does not directly follow the branch's last known event, the events in
   * between become a gap. Returns the number of events in that new gap.
   */
  add(writer: string, incarnation: string, first: number, last: number = first): number {
    const ends = this.endsOf(writer);
    const [end] = ends;
    if (ends.length === 1 && end?.n === first - 1 && this.#follows(writer, end.incarnation, incarnation, first)) {
      this.#ends.set(writer, [{ incarnation, n: last, gaps: end.gaps }]);
      return 0;
    }
    const shared = this.#sharedByEach(writer, incarnation, last);
    const known = shared.reduce((most, each) => Math.max(most, each), 0);
    const nearest = shared.indexOf(known);
    const nearestEnd = ends[nearest];
    const isCovered = known >= last;
    const stale = endsBreakingRules(ends, shared, nearest);
    if (stale.length > 0) this.#joinAgain(writer, stale);
    // `#join` is slow, because it walks through all gaps. Use it only if the events begin a new branch, or if two
    // branches have turned out to share events.
    if (nearestEnd === undefined || !(isCovered || known >= nearestEnd.n) || stale.length > 0)
      return this.#join(writer, { incarnation, n: last, gaps: Gaps.NONE.with(1, first - 1) });
    const changed = ends.map((each, at) => {
      const filled = Math.min(last, shared[at]!);
      return filled < first ? each : { ...each, gaps: each.gaps.without(first, filled) };
    });
    if (!isCovered)
      changed[nearest] = { incarnation, n: last, gaps: changed[nearest]!.gaps.with(known + 1, first - 1) };
    this.#ends.set(writer, changed);
    return Math.max(0, first - 1 - known);
  }

  /**
   * Each of `ends` names the last event of one of the writer's branches. This method removes these branches from the
   * position, and merges them back in one by one. Afterwards, no branch is just the first part of another branch, and
   * two branches have the same gaps in the part that they share.
   */
  #joinAgain(writer: string, ends: readonly End[]): void {
    const again = new Set(ends);
    const others = this.endsOf(writer).filter((end) => !again.has(end));
    this.#ends.set(writer, others);
    for (const end of ends) this.#join(writer, end);
  }

  /**
   * Compares each of the writer's branches with the branch that ends at event `n` of `incarnation`. Returns the number
   * of the last shared event for each.
   */
  #sharedByEach(writer: string, incarnation: string, n: number): number[] {
    const ends = this.endsOf(writer);
    if (ends.length <= 1)
      return ends.map((end) => this.incarnations.shared(writer, end.incarnation, end.n, incarnation, n));
    const branch = this.#branch(incarnation, n);
    const relatives = new Set(this.#relatives(writer, branch));
    return ends.map((end) => (relatives.has(end) ? this.#shared(writer, end, branch) : 0));
  }

  /** Whether event `first` of `incarnation` directly follows event `first - 1` of the incarnation `before`. */
  #follows(writer: string, before: string, incarnation: string, first: number): boolean {
    if (before === incarnation) return true;
    const origin = this.incarnations.originOf(writer, incarnation);
    return origin?.previous === before && origin.from === first;
  }

  /** Adds all events of another position. */
  merge(other: Position): void {
    for (const writer of other.writers) {
      const ends = other.endsOf(writer);
      for (const { incarnation } of ends) this.incarnations.adopt(other.incarnations, writer, incarnation);
      if (this.#ends.has(writer)) for (const end of ends) this.#join(writer, end);
      else this.#ends.set(writer, ends);
    }
  }

  /** Returns the writer's end if it is the only one, and belongs to this incarnation. That is the usual case. */
  #onlyEnd(writer: string, incarnation: string): End | undefined {
    const ends = this.endsOf(writer);
    return ends.length === 1 && ends[0]!.incarnation === incarnation ? ends[0] : undefined;
  }

  #join(writer: string, added: End): number {
    const only = this.#onlyEnd(writer, added.incarnation);
    if (only !== undefined && only.n >= added.n && only.gaps.equals(added.gaps)) return 0;
    const branch = this.#branch(added.incarnation, added.n);
    const isWhole = ({ incarnation, n, gaps }: End) =>
      incarnation === added.incarnation && n >= added.n && gaps.length === 0;
    if (this.#relatives(writer, branch).some(isWhole)) return 0;
    const gaps = intersect(this.#missing(writer, branch, 1, added.n), added.gaps.ranges());
    const joined = { incarnation: added.incarnation, n: added.n, gaps: Gaps.of(gaps) };
    const relatives = new Set(this.#relatives(writer, branch));
    const others = this.endsOf(writer).filter((end) => !relatives.has(end));
    let known = 0;
    let isCovered = false;
    for (const end of relatives) {
      const shared = this.#shared(writer, end, branch);
      known = Math.max(known, shared);
      if (shared >= added.n) isCovered = true;
      else if (shared >= end.n) continue;
      // The branch of `end` and the newly merged branch `joined` have the same events up to the number `shared`. The
      // merge may have filled gaps in that common part, so give `end` the gaps of `joined` there.
      others.push({ ...end, gaps: joined.gaps.followedBy(end.gaps, shared) });
    }
    this.#ends.set(writer, isCovered ? others : [...others, joined]);
    return joined.gaps.count - joined.gaps.countUpTo(known);
  }

  /** Removes events, for example because the disk has damaged them. */
  remove(writer: string, incarnation: string, first: number, last: number): void {
    const shared = this.#sharedByEach(writer, incarnation, last);
    const ends = this.endsOf(writer).map((end, at) =>
      shared[at]! < first ? end : { ...end, gaps: end.gaps.with(first, shared[at]!) },
    );
    if (ends.length > 0) this.#ends.set(writer, ends);
  }

  /** Removes all events of another position. */
  removeAll(other: Position): void {
    for (const writer of other.writers) {
      const ends = this.endsOf(writer).map((end) => {
        const branch = this.#branch(end.incarnation, end.n);
        const removed = subtract([[1, end.n]], other.#missing(writer, branch, 1, end.n));
        return removed.length === 0 ? end : { ...end, gaps: Gaps.of(unite(end.gaps.ranges(), removed)) };
      });
      if (ends.length > 0) this.#ends.set(writer, ends);
    }
  }

  /** Returns a copy of this position without the events that `other` contains. */
  without(other: Position): Position {
    const rest = this.copy();
    rest.removeAll(other);
    return rest;
  }

  /**
   * Returns a position with the same events, in which each branch ends at the last event that the position contains,
   * and not in a gap.
   *
   * An encoded position lists only the last few incarnations of each branch. If a branch ended in a long gap, all those
   * incarnations could lie within the gap. The incarnations of the contained events would then not be listed, so a
   * reader could not tell that the position contains these events.
   */
  trimmed(): Position {
    const { incarnations } = this;
    const trimmed = new Position(incarnations);
    for (const [writer, ends] of this.#ends) {
      if (ends.every(({ n, gaps }) => gaps.around(n) === undefined)) {
        trimmed.#ends.set(writer, ends);
        continue;
      }
      for (const end of ends) {
        const n = (end.gaps.around(end.n)?.[0] ?? end.n + 1) - 1;
        const incarnation = incarnations.incarnationAt(writer, end.incarnation, n);
        if (n > 0) trimmed.#join(writer, incarnation ? { incarnation, n, gaps: end.gaps.without(n + 1, end.n) } : end);
      }
    }
    return trimmed;
  }

  /** Returns the intersection of this position and `other`, as a new position. */
  sharedWith(other: Position): Position {
    return this.without(this.without(other));
  }

  /** Yields the events of `other` that this position lacks. */
  *lacks(other: Position): Generator<[writer: string, incarnation: string, missing: Range]> {
    const incarnations = new Incarnations(this.incarnations);
    const own = this.rebasedOn(incarnations);
    for (const writer of other.writers) {
      for (const { incarnation, n, gaps } of other.endsOf(writer)) {
        incarnations.adopt(other.incarnations, writer, incarnation);
        const missing = own.missing(writer, incarnation, 1, n);
        if (missing.length === 0) continue;
        for (const range of subtract(missing, gaps.ranges())) yield [writer, incarnation, range];
      }
    }
  }

  /** The number of events. An event that several branches share counts only once. */
  get distinctCount(): number {
    const hasForks = [...this.#ends.values()].some((ends) => ends.length > 1);
    return hasForks ? new Position(this.incarnations).countDistinctLacking(this) : this.count;
  }

  /** Returns the number of events of `other` that this position lacks. */
  countLacking(other: Position): number {
    return countOf([...this.lacks(other)].map(([, , missing]) => missing));
  }

  /**
   * Like `countLacking`, but an event that several branches share counts only once. Do not use it for untrusted
   * positions, which could have very many branches.
   */
  countDistinctLacking(other: Position): number {
    // Copy only the writers that `other` has too, because a reader's position can name thousands of further writers.
    const shared = [...this.#ends].filter(([writer]) => other.#ends.has(writer));
    const own = new Position(this.incarnations, shared);
    const counted = own.rebasedOn(new Incarnations(other.incarnations));
    let count = 0;
    for (const [writer, incarnation, [first, last]] of own.lacks(other)) {
      count += countOf(counted.missing(writer, incarnation, first, last));
      if (other.endsOf(writer).length > 1) counted.add(writer, incarnation, first, last);
    }
    return count;
  }

  contains(other: Position): boolean {
    for (const [writer, ends] of other.#ends) {
      const [{ incarnation = "", n = 0, gaps = Gaps.NONE } = {}] = ends;
      const only = ends.length === 1 ? this.#onlyEnd(writer, incarnation) : undefined;
      if (only === undefined) return this.lacks(other).next().done === true;
      if (only.n >= n && only.gaps.equals(gaps)) continue;
      if (subtract(lackedBy(only, Math.min(only.n, n), 1, n), gaps.ranges()).length > 0) return false;
    }
    return true;
  }

  /**
   * Whether each of this writer's branches can be traced back to event 1, or to an incarnation that the log knows. If
   * not, it is uncertain which events the position contains.
   */
  isClear(writer: string): boolean {
    return this.endsOf(writer).every(({ incarnation }) => this.incarnations.isClear(writer, incarnation));
  }

  /**
   * Returns a copy of this position that looks up the order of incarnations in the given object. The method first adds
   * the incarnations of this position's branches to that object. Adding or removing events in one of the two positions
   * does not affect the other.
   */
  rebasedOn(incarnations: Incarnations): Position {
    for (const [writer, ends] of this.#ends)
      for (const { incarnation } of ends) incarnations.adopt(this.incarnations, writer, incarnation);
    return new Position(incarnations, this.#ends);
  }

  /** Returns a copy of this position in which the events of one writer are replaced with those in `other`. */
  withWriter(writer: string, other: Position): Position {
    const joined = this.copy();
    joined.#ends.delete(writer);
    joined.merge(other.onlyWriter(writer));
    return joined;
  }

  /** Returns a copy. Adding or removing events in the copy does not affect this position, and vice versa. */
  copy(): Position {
    return new Position(this.incarnations, this.#ends);
  }

  /** Returns a position that holds only this position's events of one writer. */
  onlyWriter(writer: string): Position {
    return new Position(this.incarnations, this.#ends.has(writer) ? [[writer, this.endsOf(writer)]] : undefined);
  }
}

/**
 * Returns those of the events `first` to `last` that one branch of a position lacks. `end` holds that branch's last
 * event and its gaps. The requested events may lie on a different branch, which has the same events only up to the
 * number `shared`. Up to `shared`, an event is therefore lacking if it is in a gap of `end`. After `shared`, every
 * event is lacking.
 */
function lackedBy(end: End, shared: number, first: number, last: number): Ranges {
  const lacked = end.gaps.ranges(first, Math.min(last, shared));
  if (shared < last && first <= last) lacked.push([Math.max(first, shared + 1), last]);
  return lacked;
}

/**
 * Finds inconsistent branches while events are added to a position. Each of `ends` names the last event of one branch.
 * `shared[i]` is the number of the last event that branch i shares with the branch of the new events. `nearest` is the
 * index of the branch that shares the most.
 *
 * Returns the end of each other branch that is just the first part of the nearest branch, or that has different gaps in
 * their common part. Both cases arise if the position learns that two branches are related only after it has added
 * them.
 */
function endsBreakingRules(ends: readonly End[], shared: readonly number[], nearest: number): End[] {
  return ends.filter(({ n, gaps }, at) => {
    const last = shared[at]!;
    return at !== nearest && last > 0 && (last >= n || gaps.countUpTo(last) !== ends[nearest]!.gaps.countUpTo(last));
  });
}
