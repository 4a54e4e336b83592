/**
 * Tracks appends that wait until keepers have confirmed copies of their events. Events that are written together share
 * one wait, because one confirmation request to the keepers covers all of them.
 *
 * 1. Within one incarnation, the events of a wait get growing numbers, so that one range covers them all.
 * 2. A wait is met only after all its events are on the local disk.
 *
 * Each replicator owns one instance. An append is tracked only while it is queued for the disk or waits for its copies.
 */

import { invariant, LazyMap } from "@meshwork/base";
import type { EventName } from "@meshwork/log";
import type { EventNames, Wait } from "./core-types.js";

export interface WantedCopies {
  readonly copies: number;
  readonly timeoutMs: number;
  /**
   * If true, the timeout begins anew whenever the keepers confirm more of this node's events. A writer of many events
   * needs this, because a slow connection can take any time to carry them.
   */
  readonly renewsTimeout?: boolean | undefined;
}

/**
 * A set of appends that share one wait for copies. They go to disk in the same write, and have the same `copies` and
 * timeout.
 */
export interface CopyGroup {
  readonly wait: Extract<Wait, { readonly kind: "copies" }>;
  readonly waiting: ((isMet: boolean) => void)[];
  /**
   * How many appends of this `CopyGroup` have not been written to the disk yet, and therefore have no event numbers.
   */
  unnamed: number;
  names: EventNames | undefined;
  /**
   * Whether enough copies were confirmed, or undefined while the wait lasts. The wait can end before all events have
   * been written and numbered.
   */
  isMet: boolean | undefined;
}

/**
 * Records that an append of this `CopyGroup` is now on the local disk. `first` is the number of the append's first
 * event, and `name` identifies its last event.
 */
export function addStored(group: CopyGroup, name: EventName, first: number, done: (isMet: boolean) => void): void {
  const { names } = group;
  invariant(names?.incarnation !== name.incarnation || first > names.n, "the numbers of appended events only grow");
  group.names = { incarnation: name.incarnation, n: name.n, first: Math.min(first, names?.first ?? first) };
  if (group.isMet === undefined) group.waiting.push(done);
  else done(group.isMet);
}

export function endWait(group: CopyGroup, isMet: boolean): void {
  invariant(!isMet || group.unnamed === 0, "copies are confirmed only for events that are on the local disk");
  group.isMet = isMet;
  for (const done of group.waiting.splice(0)) done(isMet);
}

export class Copies {
  /** The `CopyGroup`s that still accept events, keyed by the number of copies and the timeout. */
  readonly #open = new LazyMap<string, CopyGroup>();

  /**
   * Closes all open `CopyGroup`s, because the log is about to write their events. Later events go into new
   * `CopyGroup`s.
   */
  seal(): void {
    this.#open.clear();
  }

  /**
   * Appends that share one wait for copies form a `CopyGroup`. Returns the `CopyGroup` for an event that is about to be
   * appended, and calls `begin` if that `CopyGroup` is new.
   */
  of(wanted: WantedCopies, nowMs: number, begin: (group: CopyGroup) => void): CopyGroup {
    const { copies: count, timeoutMs, renewsTimeout = false } = wanted;
    const name = `${count} ${timeoutMs} ${renewsTimeout}`;
    const known = this.#open.get(name);
    if (known !== undefined) {
      known.unnamed++;
      return known;
    }
    const group: CopyGroup = {
      wait: {
        kind: "copies",
        count,
        of: () => (group.unnamed === 0 ? group.names : undefined),
        untilMs: nowMs + timeoutMs,
        idleMs: renewsTimeout ? timeoutMs : undefined,
      },
      waiting: [],
      unnamed: 1,
      names: undefined,
      isMet: undefined,
    };
    this.#open.set(name, group);
    begin(group);
    return group;
  }
}
