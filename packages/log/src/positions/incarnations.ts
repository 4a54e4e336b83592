/**
 * Records the origin of each incarnation of a writer: the event after which the incarnation began to write.
 *
 * Each process draws a random incarnation, and continues numbering after the last event on its disk. If a disk is
 * restored or cloned, two incarnations can follow the same event, so a writer's log is a tree. Two branches share all
 * events before the point where they fork. The lineage of an incarnation is the incarnation itself and all incarnations
 * before it on its branch.
 *
 * Consecutive incarnations of a branch are stored together as a chain (`origin-table.ts`). A search through a lineage
 * therefore takes one step for each chain, and not for each incarnation.
 *
 * Each log owns one instance. Each reader has a separate instance for the incarnations in its position, and drops that
 * instance when the read ends.
 */
import { LazyMap } from "@meshwork/base";
import { OriginTable } from "./origin-table.js";

export interface Origin {
  readonly from: number;
  /**
   * The incarnation that wrote the event just before this incarnation's first event, whose number is `from`. Undefined
   * if `from` is 1.
   */
  readonly previous: string | undefined;
}

/**
 * An incarnation and its predecessors, latest first. `names[i]` is an incarnation's id as a number, and `froms[i]` is
 * the number of that incarnation's first event. If the list does not reach back to event 1, the last entry of `names`
 * has no entry in `froms`.
 */
export interface Lineage {
  readonly names: number[];
  readonly froms: number[];
}

/** A run of consecutive incarnations on one branch, stored as the entries `start` to `end` of an `OriginTable`. */
interface Chain {
  /**
   * The table that stores this run of incarnations. Undefined if no table records where the run's oldest incarnation
   * began.
   */
  readonly table: OriginTable | undefined;
  readonly start: number;
  readonly end: number;
  readonly oldest: number;
  /** The number of the first event of the chain's oldest incarnation, or 0 if that number is unknown. */
  readonly from: number;
}

/**
 * Once this many incarnations of a writer are stored, no more are copied from other nodes' reports (`adopt`). The limit
 * does not apply to incarnations that are learned from the writer's signed batches.
 */
const MAX_ADOPTED = 20_000;

const numberOf = (incarnation: string): number => Number.parseInt(incarnation, 16);
const halfOf = (half: number): string => half.toString(16).padStart(6, "0");
/** Formats an incarnation as hex in two halves, because V8 formats two small integers faster than one large number. */
export const incarnationOf = (name: number): string => halfOf(Math.floor(name / 2 ** 24)) + halfOf(name % 2 ** 24);

export class Incarnations {
  #tables = new LazyMap<string, OriginTable>();
  #known: Incarnations | undefined;

  /**
   * The new instance looks for an incarnation in `known` first, and then in its own tables. It never changes `known`.
   */
  constructor(known?: Incarnations) {
    this.#known = known;
  }

  /**
   * Makes this instance look up incarnations in `log`, the instance that a log owns, so that they need not be copied.
   * Does nothing if this instance already relies on another instance.
   */
  relyOn(log: Incarnations): void {
    if (log !== this) this.#known ??= log;
  }

  /** Moves all incarnations that `other` stores into this instance, which must be empty. */
  takeOver(other: Incarnations): void {
    [this.#tables, other.#tables] = [other.#tables, this.#tables];
    other.#known = this;
  }

  /**
   * Counts the incarnations that this instance stores itself. Those that it only looks up in another instance are not
   * counted.
   */
  get ownCount(): number {
    let count = 0;
    for (const { length } of this.#tables.values()) count += length;
    return count;
  }

  /** Counts the incarnations of one writer that are stored here. */
  countOf(writer: string): number {
    return this.#tables.get(writer)?.length ?? 0;
  }

  /**
   * Counts the writer's chains (runs of consecutive incarnations) in this instance. Following a branch back to its
   * beginning takes at most that many steps.
   */
  chainCountOf(writer: string): number {
    return this.#tables.get(writer)?.chainCount ?? 0;
  }

  /**
   * Whether this instance knows the incarnation's origin, which is the event after which the incarnation began to
   * write.
   */
  knows(writer: string, incarnation: string): boolean {
    return this.#tableWith(writer, numberOf(incarnation)) !== undefined;
  }

  originOf(writer: string, incarnation: string): Origin | undefined {
    const { table, end } = this.#chainOf(writer, numberOf(incarnation));
    const previous = table?.previousAt(end);
    return table && { from: table.fromAt(end), previous: previous === undefined ? undefined : incarnationOf(previous) };
  }

  #tableWith(writer: string, name: number): OriginTable | undefined {
    const known = this.#known === undefined ? undefined : this.#known.#tableWith(writer, name);
    const own = known ?? this.#tables.get(writer);
    return known !== undefined || (own?.indexOf(name) ?? -1) >= 0 ? own : undefined;
  }

  /**
   * Returns the chain (a run of consecutive incarnations) that ends with the incarnation `name`. That incarnation must
   * begin before the event number `below`, or it is treated as unknown. A caller that walks back from chain to chain
   * passes the current chain's first event number as `below`. The number then falls with each step, so the walk ends
   * even if wrong data links incarnations in a cycle.
   */
  #chainOf(writer: string, name: number, below = Number.POSITIVE_INFINITY): Chain {
    const table = this.#tableWith(writer, name);
    const end = table?.indexOf(name) ?? -1;
    if (table === undefined || table.fromAt(end) >= below)
      return { table: undefined, start: -1, end: -1, oldest: name, from: 0 };
    const start = table.chainStartOf(end);
    return { table, start, end, oldest: table.nameAt(start), from: table.fromAt(start) };
  }

  /**
   * A chain is a run of consecutive incarnations. Returns the chain that precedes the given chain on the same branch.
   * Returns undefined if the given chain begins at event 1, or if this instance has no record of its predecessor.
   */
  #before(writer: string, { table, start, from }: Chain): Chain | undefined {
    const previous = table?.previousAt(start);
    return previous === undefined ? undefined : this.#chainOf(writer, previous, from);
  }

  #oldestChain(writer: string, name: number): Chain {
    let chain = this.#chainOf(writer, name);
    for (let next: Chain | undefined = chain; next !== undefined; next = this.#before(writer, next)) chain = next;
    return chain;
  }

  /**
   * Walks back from an incarnation through its predecessors. Returns the first incarnation for which this instance has
   * no record of where it began. Returns undefined if all of them are recorded.
   */
  #firstUnknown(writer: string, name: number): number | undefined {
    const { oldest } = this.#oldestChain(writer, name);
    return this.#tableWith(writer, oldest) === undefined ? oldest : undefined;
  }

  /**
   * Records which event an incarnation follows, for example from a signed batch. Replaces any origin that this instance
   * has stored for the incarnation.
   */
  learn(writer: string, incarnation: string, { from, previous }: Origin): void {
    const [name, before] = [numberOf(incarnation), previous === undefined ? undefined : numberOf(previous)];
    const table = this.#ownTable(writer);
    const index = table.indexOf(name);
    if (index < 0) table.append(name, from, before);
    else if (table.fromAt(index) !== from || table.previousAt(index) !== before)
      this.#tables.set(writer, table.with(index, from, before));
  }

  /**
   * Records the event after which an incarnation began to write, unless this instance can already look that up. A
   * reader's instance can look up everything that the log's instance has recorded, so it stores no copies of those
   * entries.
   */
  learnIfUnknown(writer: string, incarnation: string, origin: Origin): void {
    if (!this.knows(writer, incarnation)) this.learn(writer, incarnation, origin);
  }

  #ownTable(writer: string): OriginTable {
    const table = this.#tables.get(writer) ?? new OriginTable();
    if (table.length === 0) this.#tables.set(writer, table);
    return table;
  }

  /**
   * For each incarnation in `names`, records the event after which it began to write. Skips the incarnations that this
   * instance already knows.
   */
  learnLineage(writer: string, { names, froms }: Lineage): void {
    if (froms.length === 0 || this.#firstUnknown(writer, names[0]!) === undefined) return;
    const isAllNew = !this.#knowsWriter(writer);
    for (let at = froms.length - 1; at >= 0; at--)
      if (isAllNew || this.#tableWith(writer, names[at]!) === undefined)
        this.#ownTable(writer).append(names[at]!, froms[at]!, names[at + 1]);
  }

  #knowsWriter(writer: string): boolean {
    if (this.#tables.has(writer)) return true;
    return this.#known === undefined ? false : this.#known.#knowsWriter(writer);
  }

  /**
   * Copies the origins of an incarnation and of its predecessors from `others`, which holds what another node has
   * reported. An origin says which event an incarnation follows. The method never replaces an origin that this instance
   * knows, and stops when `mayLearn` returns false.
   */
  adopt(others: Incarnations, writer: string, incarnation: string, mayLearn?: () => boolean): void {
    if (others === this || others === this.#known) return;
    let room = MAX_ADOPTED - this.countOf(writer);
    const isWanted = (name: number) => {
      if (room <= 0 || this.#tableWith(writer, name) !== undefined) return false;
      const isAllowed = mayLearn?.() !== false;
      room = isAllowed ? room - 1 : 0;
      return isAllowed;
    };
    for (let name = this.#firstUnknown(writer, numberOf(incarnation)); name !== undefined; ) {
      const lineage = others.#lineageOf(writer, name, isWanted);
      if (lineage.froms.length === 0) return;
      this.learnLineage(writer, lineage);
      name = this.#firstUnknown(writer, name);
    }
  }

  /**
   * Lists an incarnation and its predecessors, latest first. The list stops at the first incarnation that `isWanted`
   * rejects, or whose predecessor this instance does not know. That incarnation is still included.
   */
  lineageOf(writer: string, incarnation: string, isWanted: (name: number, from: number) => boolean): Lineage {
    return this.#lineageOf(writer, numberOf(incarnation), isWanted);
  }

  #lineageOf(writer: string, latest: number, isWanted: (name: number, from: number) => boolean): Lineage {
    const lineage: Lineage = { names: [], froms: [] };
    for (let chain: Chain | undefined = this.#chainOf(writer, latest); chain; chain = this.#before(writer, chain)) {
      const { table, start, end, oldest } = chain;
      if (table === undefined) lineage.names.push(oldest);
      for (let index = end; table !== undefined && index >= start; index--) {
        lineage.names.push(table.nameAt(index));
        if (!isWanted(table.nameAt(index), table.fromAt(index))) return lineage;
        lineage.froms.push(table.fromAt(index));
      }
    }
    return lineage;
  }

  /**
   * Returns how many steps it takes to walk back through all predecessors of an incarnation. Consecutive incarnations
   * that are stored together (a `Chain`) take only one step.
   */
  stepsOf(writer: string, incarnation: string): number {
    let steps = 0;
    let chain: Chain | undefined = this.#chainOf(writer, numberOf(incarnation));
    for (; chain?.table !== undefined; chain = this.#before(writer, chain)) steps++;
    return steps;
  }

  /** Returns the oldest known predecessor of an incarnation, or the incarnation itself if none is known. */
  oldestOf(writer: string, incarnation: string): string {
    return incarnationOf(this.#oldestChain(writer, numberOf(incarnation)).oldest);
  }

  /** Returns the incarnation that wrote event `n` on the branch of `incarnation`, or undefined if that is unknown. */
  incarnationAt(writer: string, incarnation: string, n: number): string | undefined {
    let chain: Chain | undefined = this.#chainOf(writer, numberOf(incarnation));
    while (chain !== undefined && chain.from > n) chain = this.#before(writer, chain);
    if (chain?.table === undefined) return undefined;
    const { table, start, end } = chain;
    return incarnationOf(table.nameAt(lastWhere(start, end, (index) => table.fromAt(index) <= n)));
  }

  /**
   * Compares two branches. The first ends with event `n` of `incarnation`, and the second with event `otherN` of the
   * incarnation `other`. Returns the number of the last event that is on both branches, or 0 if they share no event.
   * The incarnations of the second branch are looked up in the instance `others`.
   */
  shared(writer: string, incarnation: string, n: number, other: string, otherN: number, others: Incarnations = this) {
    let last = Math.min(n, otherN);
    if (incarnation === other) return last;
    let own: Chain | undefined = this.#chainOf(writer, numberOf(incarnation));
    let theirs: Chain | undefined = others.#chainOf(writer, numberOf(other));
    while (own !== undefined && theirs !== undefined) {
      // A chain is a run of consecutive incarnations. Walk back along both branches, one chain at a time, until the two
      // current chains have an incarnation in common. If they have none, the branches can share only events from before
      // the start of the later chain.
      const isOwnLater: boolean = own.from >= theirs.from;
      const fork = isOwnLater ? forkOf(own, theirs) : forkOf(theirs, own);
      if (fork !== undefined) return Math.min(last, fork);
      last = Math.min(last, Math.max(own.from, theirs.from) - 1);
      if (isOwnLater) own = this.#before(writer, own);
      else theirs = others.#before(writer, theirs);
    }
    return 0;
  }

  /**
   * Whether this instance can tell on which branch of the writer's log the incarnation lies. It can if the
   * incarnation's predecessors can be traced back to event 1, or to an incarnation that the topic's log has recorded.
   * In the second case, the log must have no incarnation from before the oldest known predecessor, because such an
   * incarnation may or may not be on the branch.
   */
  isClear(writer: string, incarnation: string): boolean {
    if (this.#oldestChain(writer, numberOf(incarnation)).table !== undefined) return true;
    const log = this.#known;
    if (log === undefined) return false;
    const { names, froms } = this.lineageOf(writer, incarnation, () => true);
    return names.some((name) => log.#tableWith(writer, name)) && !log.#hasOneBefore(writer, froms.at(-1)!);
  }

  /** Whether a known incarnation of the writer begins before the event number `n`. */
  #hasOneBefore(writer: string, n: number): boolean {
    const table = this.#tables.get(writer);
    for (let index = 0; table !== undefined && index < table.length; index++) if (table.fromAt(index) < n) return true;
    return this.#known === undefined ? false : this.#known.#hasOneBefore(writer, n);
  }
}

/**
 * Compares two chains (runs of consecutive incarnations), and returns the highest event number up to which they agree.
 * Returns undefined if they have no incarnation in common. `later` must not begin before `earlier`.
 */
function forkOf(later: Chain, earlier: Chain): number | undefined {
  const [{ table, start, end }, other] = [later, earlier.table];
  if (table === undefined) return later.oldest === earlier.oldest ? Number.POSITIVE_INFINITY : undefined;
  if (other === undefined) {
    const index = table.indexOf(earlier.oldest);
    return index < start || index > end ? undefined : lastEventOf(later, index);
  }
  const there = other === table ? start : other.indexOf(later.oldest);
  if (there < earlier.start || there > earlier.end) return undefined;
  const isSame = (step: number) => table.nameAt(start + step) === other.nameAt(there + step);
  const steps = lastWhere(0, Math.min(end - start, earlier.end - there), isSame);
  return Math.min(lastEventOf(later, start + steps), lastEventOf(earlier, there + steps));
}

/**
 * In a chain of consecutive incarnations, each incarnation ends where the next one begins. Returns the number of the
 * last event of the incarnation at `index`. Returns infinity for the chain's latest incarnation, because it has no
 * successor in the chain.
 */
const lastEventOf = ({ table, end }: Chain, index: number): number =>
  index < end ? table!.fromAt(index + 1) - 1 : Number.POSITIVE_INFINITY;

/**
 * Finds the last number for which a condition holds, by binary search. The condition must hold for `low`. Once it fails
 * for a number, it must fail for all higher numbers.
 */
function lastWhere(low: number, high: number, holds: (index: number) => boolean): number {
  if (holds(high)) return high;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (holds(middle)) low = middle;
    else high = middle - 1;
  }
  return low;
}
