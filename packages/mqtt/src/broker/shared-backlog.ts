/**
 * Decides whether a new shared subscription gets the messages from before its client subscribed. It gets them only if
 * another session has had the subscription meanwhile, at this hub or at another hub.
 *
 * The SUBACK must not wait for other hubs, so the first decision uses only the sessions on the local disk. Before the
 * hub skips a message, it asks the other hubs for their sessions, and warns if it cannot reach them all.
 *
 * `Broker` owns this object. It remembers only its recent warnings.
 */
import { RepeatLimit, type Share } from "@meshwork/base";
import type { Events, HostClock } from "@meshwork/events";
import type { Position } from "@meshwork/log";
import { groupOf, sharedFilters } from "./shared-groups.js";

const ANSWER_MS = 2_000;
const WARN_AGAIN_MS = 60_000;

export interface SharedBacklogOptions {
  readonly events: Pick<Events, "retentionClock" | "topic">;
  readonly clock: HostClock;
  readonly topic: string;
  /** The id of this node. */
  readonly self: string;
  readonly signal: AbortSignal;
  /** Whether a stored session of this hub has the subscription. */
  readonly hasSubscription: (filter: string) => boolean;
  /** Resolves when the messages that this hub has accepted are in the log. */
  readonly flush: () => Promise<unknown>;
  /** Whether this hub reaches all hubs that it knows. */
  readonly reachesAllHubs: () => boolean;
  readonly knowsOtherHubs: () => boolean;
  readonly tell: (text: string) => void;
}

export interface Beginning {
  /** The events from before the client subscribed. Undefined if another session has the subscription. */
  readonly unwanted?: Position | undefined;
  /** The earliest time at which a session of another hub has made the subscription. */
  readonly sinceMs?: number | undefined;
}

export class SharedBacklog {
  readonly #options: SharedBacklogOptions;
  readonly #warnings = new RepeatLimit(WARN_AGAIN_MS);
  #hasWarnedAlone = false;

  constructor(options: SharedBacklogOptions) {
    this.#options = options;
  }

  /** Call this before the session that subscribes is stored. */
  async beginningOf(filter: string, share: Share): Promise<Beginning> {
    const { events, topic, hasSubscription, flush } = this.#options;
    const isOwn = hasSubscription(filter);
    await flush();
    const before = await events.topic(topic).position();
    const elsewhere = await this.#elsewhere(filter, { from: "disk", share });
    return { unwanted: isOwn || elsewhere !== undefined ? undefined : before, sinceMs: elsewhere?.sinceMs };
  }

  /**
   * Asks the other hubs whether one of their sessions has the subscription. Resolves with undefined if no such session
   * is known, but a hub has not answered.
   */
  async isWantedElsewhere(filter: string, share: Share): Promise<boolean | undefined> {
    const { reachesAllHubs } = this.#options;
    const reachedAll = reachesAllHubs();
    try {
      if (await this.#elsewhere(filter, { timeoutMs: ANSWER_MS, share })) return true;
      return reachedAll && reachesAllHubs() ? false : undefined;
    } catch {
      // One hub does not answer, but the session may have come from another hub.
      return (await this.#elsewhere(filter, { from: "disk", share }).catch(() => undefined)) && true;
    }
  }

  warnOfSkipping(filter: string): void {
    this.#warn(
      `the new subscription ${JSON.stringify(filter)} skips earlier messages, because no known session has waited ` +
        "for them. Another hub is not reachable, and its sessions may miss these messages",
    );
  }

  /**
   * Call this when the hub skips messages although all known hubs have answered. A hub that knows no other hub cannot
   * tell whether it is the only one, or has been cut off since its first start. It warns once in each process.
   */
  warnIfAlone(what: string): void {
    const { knowsOtherHubs, tell } = this.#options;
    if (this.#hasWarnedAlone || knowsOtherHubs()) return;
    this.#hasWarnedAlone = true;
    tell(
      `${what}, because no session of this hub has waited for them. That is normal if this is the only hub. If ` +
        "another hub has not reached this hub yet, its sessions may miss these messages",
    );
  }

  /**
   * Call this if a persistent session gets its SUBACK before a leader has stored the group. A hub that knows neither
   * the group nor the session can then begin the group at a later position.
   */
  warnOfLateStart(filter: string): void {
    this.#warn(
      `no hub has stored the start of the new subscription ${JSON.stringify(filter)} yet. If a site that is cut off ` +
        "makes the same subscription first, the messages until then may be skipped",
    );
  }

  #warn(text: string): void {
    const { clock, tell } = this.#options;
    if (this.#warnings.allows(text, clock.nowMs())) tell(text);
  }

  async #elsewhere(filter: string, query: Parameters<typeof sharedFilters>[2]) {
    const { events, topic, self, signal } = this.#options;
    return (await sharedFilters(events, topic, { ...query, except: self, signal })).get(groupOf(filter));
  }
}
