/**
 * Decides whether a new shared subscription gets the messages from before its client subscribed. It gets them only if
 * another session has had the subscription meanwhile, at this hub or at another hub.
 *
 * The SUBACK must not wait for other hubs, so the first decision uses only the sessions on the local disk. Before the
 * hub skips a message, it asks the other hubs for their sessions, and it warns whenever it does skip.
 *
 * `Broker` owns this object.
 */
import type { Share } from "@meshwork/base";
import type { Events, HostClock } from "@meshwork/events";
import type { Position } from "@meshwork/log";
import type { HubProblems } from "../hub-problems.js";
import { groupOf, sharedFilters } from "./shared-groups.js";

const ANSWER_MS = 2_000;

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
  readonly problems: HubProblems;
}

export interface Beginning {
  /** The events from before the client subscribed. Undefined if another session has the subscription. */
  readonly unwanted?: Position | undefined;
  /** The earliest time at which a session of another hub has made the subscription. */
  readonly sinceMs?: number | undefined;
}

export class SharedBacklog {
  readonly #options: SharedBacklogOptions;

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

  /**
   * Call this whenever the hub skips messages. Even if all known hubs have answered, the hub cannot rule out a hub that
   * has never reached it.
   */
  warnOfSkipping(what: string, hasAskedAll: boolean): void {
    const doubt = hasAskedAll
      ? "That is normal. But if another hub has not reached this hub yet, its sessions may miss these messages"
      : "Another hub is not reachable, and its sessions may miss these messages";
    const kind = hasAskedAll ? "mqtt-backlog-skipped" : "mqtt-skipped-while-apart";
    this.#options.problems.raise(
      kind,
      this.#options.topic,
      `${what}, because no known session has waited for them. ${doubt}`,
      { isNews: true },
    );
  }

  /**
   * Call this if a persistent session gets its SUBACK before a leader has stored the group. A hub that knows neither
   * the group nor the session can then begin the group at a later position.
   */
  warnOfLateStart(filter: string): void {
    this.#options.problems.raise(
      "mqtt-backlog-skipped",
      filter,
      `no hub has stored the start of the new subscription ${JSON.stringify(filter)} yet. If a site that is cut off ` +
        "makes the same subscription first, the messages until then may be skipped",
    );
  }

  async #elsewhere(filter: string, query: Parameters<typeof sharedFilters>[2]) {
    const { events, topic, self, signal } = this.#options;
    return (await sharedFilters(events, topic, { ...query, except: self, signal })).get(groupOf(filter));
  }
}
