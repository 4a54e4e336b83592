/**
 * Holds the subscriptions of one session. They are stored in small sets, called pages. A change rewrites only its page,
 * so it costs the same with ten subscriptions as with ten thousand. The first page is part of the session's stored
 * record. That page also holds all shared subscriptions, because other hubs look for them in that record.
 *
 * Each `Session` owns one `SubscriptionSet`. The hub's limit `subscriptions` bounds the number of filters, and
 * `AVERAGE_BYTES` bounds their average size.
 */

import type { Hold } from "@meshwork/base";
import { type Position, positionFromText, positionToText } from "@meshwork/log";
import { LimitError } from "../limits.js";
import { isTopicFilter, parseShared } from "../packets/filters.js";
import { PacketError, Reason } from "../packets/packet.js";
import type { StoredSubscription } from "./session-record.js";

const PAGE_SIZE = 32;
/** The size limit of a filter, the same as that of a topic name. */
const MAX_FILTER_BYTES = 1_024;
/**
 * The total size of a client's topic filters is limited. Each level of a filter adds this many bytes to that size,
 * which is about the memory that a level takes.
 */
const LEVEL_BYTES = 100;
/**
 * The allowed average size of a client's topic filters. It is the size that is counted for a filter that has 10 levels
 * and is 200 bytes long.
 */
const AVERAGE_BYTES = 10 * LEVEL_BYTES + 200;
/**
 * The limit on the total size of a client's filters is at least this, so that one filter of the maximum size always
 * fits.
 */
const LEAST_BYTES = MAX_FILTER_BYTES * (LEVEL_BYTES + 2);

export interface Subscribed extends Omit<StoredSubscription, "after" | "earlier"> {
  /**
   * The events that were already in the log when the client subscribed. This field is set only if, at that moment, the
   * session was still reading its backlog of messages from the log.
   */
  readonly since: Position | undefined;
  readonly earlier?: { readonly qos: Subscribed["qos"]; readonly until: Position } | undefined;
}

/**
 * Converts a subscription from its stored form to its form in memory. The fields are listed one by one, because an
 * object spread would account for a tenth of the time needed to resume a session.
 */
export function subscribedOf(stored: StoredSubscription): Subscribed {
  const { filter, qos, noLocal, retainAsPublished, retainHandling, identifier, sinceMs, after } = stored;
  const since = after === undefined ? undefined : positionFromText(after);
  const earlier = stored.earlier && { qos: stored.earlier.qos, until: positionFromText(stored.earlier.until) };
  return { filter, qos, noLocal, retainAsPublished, retainHandling, identifier, sinceMs, since, earlier };
}

const storedOf = ({ since, earlier, ...subscription }: Subscribed): StoredSubscription => ({
  ...subscription,
  ...(since && { after: positionToText(since) }),
  ...(earlier && { earlier: { qos: earlier.qos, until: positionToText(earlier.until) } }),
});

function countLevels(filter: string): number {
  let levels = 1;
  for (let at = filter.indexOf("/"); at >= 0; at = filter.indexOf("/", at + 1)) levels++;
  return levels;
}

const weightOf = (filter: string): number => Buffer.byteLength(filter) + LEVEL_BYTES * countLevels(filter);

/**
 * Estimates the memory of a subscription, including the entry that each level of its filter has in the hub's tree of
 * filters.
 */
export const memoryOfFilter = (filter: string): number => 700 + 2 * filter.length + 250 * countLevels(filter);

export class SubscriptionSet {
  readonly #memory: Hold;
  readonly #all = new Map<string, Subscribed>();
  readonly #pageOf = new Map<string, number>();
  readonly #pages: Set<string>[] = [new Set()];
  /** The numbers of the pages of subscriptions that have changed since the last call of `takeChanged`. */
  readonly #changed = new Set<number>();
  /**
   * Subscriptions are stored in pages of limited size. This is the index of the first page that may have room; all
   * earlier pages are full.
   */
  #firstFree = 0;
  #weight = 0;
  #sharedCount = 0;

  constructor(memory: Hold) {
    this.#memory = memory;
  }

  get size(): number {
    return this.#all.size;
  }

  get hasShared(): boolean {
    return this.#sharedCount > 0;
  }

  /**
   * Subscriptions are stored in pages. This is the number of pages besides the first page, which is part of the
   * session's record.
   */
  get furtherPages(): number {
    return this.#pages.length - 1;
  }

  get(filter: string): Subscribed | undefined {
    return this.#all.get(filter);
  }

  values(): IterableIterator<Subscribed> {
    return this.#all.values();
  }

  /** Returns the reason if the client may not subscribe to this filter. */
  refusalOf(filter: string, limit: number): PacketError | undefined {
    if (!isTopicFilter(filter) || Buffer.byteLength(filter) > MAX_FILTER_BYTES)
      return new PacketError(Reason.topicFilterInvalid, "it is not a valid filter of at most 1,024 bytes");
    if (this.#all.has(filter)) return undefined;
    const fits = this.#weight + weightOf(filter) <= Math.max(LEAST_BYTES, limit * AVERAGE_BYTES);
    if (this.size < limit && fits) return undefined;
    const what = `the client has ${this.size} subscriptions${fits ? "" : " with very long filters"}`;
    return new LimitError(Reason.quotaExceeded, what, "subscriptions");
  }

  /** Adds a subscription, or replaces the one with the same filter. */
  set(subscription: Subscribed): void {
    const { filter } = subscription;
    while ((this.#pages[this.#firstFree]?.size ?? 0) >= PAGE_SIZE) this.#firstFree++;
    const page = this.#pageOf.get(filter) ?? (parseShared(filter) === undefined ? this.#firstFree : 0);
    this.restore(subscription, page);
    this.#changed.add(page);
  }

  /**
   * Adds a subscription from a stored session. `page` is the number of the page of subscriptions in which it is stored.
   */
  restore(subscription: Subscribed, page: number): void {
    const { filter } = subscription;
    if (!this.#all.has(filter)) this.#count(filter, 1);
    while (this.#pages.length <= page) this.#pages.push(new Set());
    this.#all.set(filter, subscription);
    this.#pageOf.set(filter, page);
    this.#pages[page]!.add(filter);
  }

  delete(filter: string): void {
    const page = this.#pageOf.get(filter);
    if (page === undefined) return;
    this.#all.delete(filter);
    this.#pageOf.delete(filter);
    this.#pages[page]!.delete(filter);
    this.#changed.add(page);
    this.#firstFree = Math.min(this.#firstFree, page);
    this.#count(filter, -1);
  }

  /** Removes all subscriptions from memory. Call this only after the session has ended and has been stored. */
  clear(): void {
    for (const each of [this.#all, this.#pageOf, ...this.#pages]) each.clear();
  }

  #count(filter: string, change: 1 | -1): void {
    this.#weight += change * weightOf(filter);
    this.#memory.set(this.#memory.amount + change * memoryOfFilter(filter));
    if (parseShared(filter) !== undefined) this.#sharedCount += change;
  }

  /** Returns all subscriptions, grouped into the pages in which they are stored, in the form that `restore` takes. */
  pages(): Subscribed[][] {
    return this.#pages.map((page) => Array.from(page, (filter) => this.#all.get(filter)!));
  }

  page(index: number): StoredSubscription[] {
    return [...this.#pages[index]!].map((filter) => storedOf(this.#all.get(filter)!));
  }

  /**
   * Subscriptions are stored in pages. Returns the numbers of the pages that have changed since the last call, except
   * for the first page, which is part of the session's record.
   */
  takeChanged(): number[] {
    const changed = [...this.#changed].filter((page) => page > 0);
    this.#changed.clear();
    return changed;
  }
}
