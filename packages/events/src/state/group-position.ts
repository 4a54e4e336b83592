/**
 * Records which events a group has finished. Usually a single position, `rest`, is enough.
 *
 * If one key falls far behind the other keys, that position would have a gap for each unfinished event of the key. Such
 * a key is therefore "parked": it has a separate position, and `rest` does not apply to its events.
 *
 * A delayed event would leave a gap too. It therefore enters `rest` as soon as the group has read it, and only `delays`
 * says whether it is done.
 */
import { Position, weightOf } from "@meshwork/log";
import { DelayProgress, type DuePoint } from "./delay-progress.js";

/**
 * The maximum number of keys that have a separate position ("parked" keys). A leader parks up to 64 keys, and can
 * inherit more from other leaders after a network split.
 */
export const MAX_PARKED_KEYS = 256;
/**
 * Limits the total weight of a group's per-key positions. A position's weight (`weightOf`) estimates the cost of
 * comparing and merging it, and is at least 1 per writer. Each per-key position has to be compared and merged with the
 * group's main position (`rest`), so it is given at least the main position's weight. For comparison with this limit,
 * the per-key positions that a leader stores have at most about 22,000 writer entries in total.
 */
export const MAX_PARKED_WEIGHT = 30_000;

export interface ParkedKey {
  /** Records which events with this key the group has finished. */
  readonly done: Position;
  /**
   * Counts this key's unfinished events that the read of the whole topic has skipped. The group's main position
   * (`GroupPosition.rest`) includes these events, although they are not done. This count is used only for statistics.
   */
  behind: number;
}

export class GroupPosition {
  /** Records which events the group has finished, for all keys that have no position of their own in `parked`. */
  readonly rest: Position;
  readonly parked: Map<string, ParkedKey>;
  /** This field is undefined if all delayed events in `rest` are done. */
  delays: DelayProgress | undefined;

  constructor(rest = new Position(), parked: Iterable<readonly [string, ParkedKey]> = [], delays?: DelayProgress) {
    this.delays = delays;
    this.rest = rest;
    this.parked = new Map(parked);
  }

  /** Returns the position that tells which events of this key are done. */
  of(key: string | undefined): Position {
    return (key === undefined ? undefined : this.parked.get(key)?.done) ?? this.rest;
  }

  /** Whether the group has finished a job. */
  has(job: { readonly key: string | undefined; readonly point?: DuePoint; isIn(events: Position): boolean }): boolean {
    if (job.point === undefined) return job.isIn(this.of(job.key));
    return this.delays?.has(job.point) ?? job.isIn(this.rest);
  }

  /**
   * The group has finished these events, whatever their keys and their due times are. Earlier versions of meshwork read
   * only this position.
   */
  get common(): Position {
    return this.delays === undefined ? this.passed : this.passed.sharedWith(this.delays.settled);
  }

  /** Returns a position without parked keys, in which the group has finished no more than in this position. */
  get unparked(): GroupPosition {
    return new GroupPosition(this.passed, [], this.delays);
  }

  /** The intersection of `rest` and all per-key positions. The group has finished these events, or holds them back. */
  get passed(): Position {
    let common = this.rest;
    for (const { done } of this.parked.values()) common = common.sharedWith(done);
    return common;
  }

  get behind(): number {
    return [...this.parked.values()].reduce((sum, { behind }) => sum + behind, 0);
  }

  /** Returns a copy in which `change` has been applied to `rest` and to each per-key position. */
  map(change: (position: Position) => Position): GroupPosition {
    const parked = [...this.parked].map(([key, { done, behind }]) => [key, { done: change(done), behind }] as const);
    return new GroupPosition(change(this.rest), parked, this.delays?.map(change));
  }

  copy(): GroupPosition {
    return this.map((position) => position.copy());
  }

  /** Marks events as done, in `rest` and in every per-key position. */
  addAll(done: Position): void {
    for (const position of this.#all) position.merge(done);
    this.delays?.settle(done);
  }

  /** Like `addAll`, for a position with delayed jobs and without parked keys. Both positions must have `delays`. */
  addRead({ rest, delays }: GroupPosition): void {
    for (const position of this.#all) position.merge(rest);
    this.delays!.merge(delays!);
  }

  removeAll(events: Position): void {
    for (const position of [...this.#all, ...(this.delays?.positions ?? [])]) position.removeAll(events);
  }

  get #all(): Position[] {
    return [this.rest, ...[...this.parked.values()].map(({ done }) => done)];
  }

  /**
   * Adds the events that are finished according to `other`, which is an earlier or concurrent position of the same
   * group.
   */
  merge(other: GroupPosition): void {
    if (other.delays !== undefined) this.delays ??= new DelayProgress(this.rest.copy());
    this.delays?.merge(other.delays ?? new DelayProgress(other.rest));
    for (const key of other.parked.keys())
      if (!this.parked.has(key)) this.parked.set(key, { done: this.rest.copy(), behind: 0 });
    for (const [key, { done }] of this.parked) done.merge(other.of(key));
    this.rest.merge(other.rest);
    for (const [key, { done }] of this.parked) if (done.contains(this.rest)) this.parked.delete(key);
    if (this.delays?.tally.lost === 0 && this.delays.settled.contains(this.rest)) this.delays = undefined;
  }

  /** Whether `other` shows no progress beyond this position. */
  contains(other: GroupPosition): boolean {
    if (this.delays !== undefined) {
      const { settled, tally } = other.delays ?? new DelayProgress(other.rest);
      if (tally.changes > this.delays.tally.changes || !this.delays.settled.contains(settled)) return false;
    }
    const keys = [undefined, ...this.parked.keys(), ...other.parked.keys()];
    return keys.every((key) => this.of(key).contains(other.of(key)));
  }
}

/**
 * Returns two positions that are small enough to be compared and merged cheaply. Usually it returns the arguments
 * unchanged. If they are too large, `earlier` is reduced to one plain position (`unparked`), the intersection of its main
 * position and all its per-key positions. If that is not enough, `later` is reduced too. A reduced position omits some
 * finished events, so the group processes those events again. No event is lost.
 */
export function mergeable(later: GroupPosition, earlier: GroupPosition): [GroupPosition, GroupPosition] {
  if (areLight(later, earlier)) return [later, earlier];
  const plain = earlier.unparked;
  return [areLight(later, plain) ? later : later.unparked, plain];
}

function areLight(one: GroupPosition, other: GroupPosition): boolean {
  if (one.parked.size + other.parked.size === 0) return true;
  const keys = new Set([...one.parked.keys(), ...other.parked.keys()]);
  const least = Math.max(weightOf(one.rest), weightOf(other.rest));
  let weight = 0;
  for (const key of keys) {
    weight += Math.max(least, weightOf(one.of(key)), weightOf(other.of(key)));
    if (weight > MAX_PARKED_WEIGHT) return false;
  }
  return keys.size <= MAX_PARKED_KEYS;
}
