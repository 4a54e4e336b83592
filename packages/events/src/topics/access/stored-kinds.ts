/**
 * Looks at stored events where `classify` cannot know a topic's kind.
 *
 * - A program may name an ordinary topic `orders.payment.failed`, which looks like a dead-letter topic of `orders`. The
 *   retention that a rule sets for `orders` must not delete its events, and programs must still be able to append to it.
 * - A keeper that runs no hub may keep `plant.sessions`. Without a rule, nothing tells it that hubs use `plant`.
 */
import { eventsOf, type Log, Position } from "@meshwork/log";
import {
  classifyName,
  decodeEvent,
  type EventLabels,
  FAILED_HEADER,
  groupsTopicOf,
  headersForHub,
  PRODUCT_HEADER,
  recordKey,
  type TopicKind,
} from "@meshwork/protocol";
import type { KeptSet } from "../kept-set.js";
import type { ReadEvent } from "../reading/read-event.js";

/** What this file needs of `Topics`. */
interface StoredTopics {
  readonly kept: KeptSet;
  readonly readings: { events(key: string, query: { key: string; from: "disk" }): AsyncIterable<ReadEvent> };
  readonly replicas: { ready(key: string): { readonly log: Log } | undefined };
  at(key: string): { readonly kind: TopicKind };
}

/** Says who has written a log's oldest event. Resolves with undefined if the log is empty. */
async function oldestAuthorOf(log: Log): Promise<"leader" | "hub" | "program" | undefined> {
  for await (const [batch] of log.read(new Position())) {
    const labels: EventLabels = decodeEvent(eventsOf(batch!)[0]!);
    if (!labels.isOfProgram && labels.headers?.[FAILED_HEADER.id] !== undefined) return "leader";
    return headersForHub(labels)[PRODUCT_HEADER.mqtt] === undefined ? "program" : "hub";
  }
  return undefined;
}

/** Whether the leader of a group has written the log's oldest event. Resolves with undefined if the log is empty. */
export async function holdsFailedEvents(log: Log): Promise<boolean | undefined> {
  const author = await oldestAuthorOf(log);
  return author && author === "leader";
}

/** Whether the topic `owner` has this group. Only the keepers of `owner` know its groups; other nodes say false. */
export async function hasGroup(
  { kept, readings }: Pick<StoredTopics, "kept" | "readings">,
  owner: string,
  group: string,
): Promise<boolean> {
  if (!kept.has(owner)) return false;
  const query = { key: recordKey("group", group), from: "disk" as const };
  let newest = { changedAtMs: 0, isDeletion: true };
  for await (const event of readings.events(groupsTopicOf(owner), query))
    if (!event.labels?.isOfProgram && event.changedAtMs >= newest.changedAtMs) newest = event;
  return !newest.isDeletion;
}

/**
 * Finds the kinds that a node reports in the figures of its open topics. These kinds have no effect on rights or
 * retention. `Status` owns this object, which remembers one author for each log for as long as that log exists.
 */
export class StoredKinds {
  readonly #topics: StoredTopics;
  readonly #authors = new WeakMap<Log, string>();

  constructor(topics: StoredTopics) {
    this.#topics = topics;
  }

  /** Resolves with undefined if the topic is named like a dead-letter topic, and this node has none of its events. */
  async of(key: string): Promise<TopicKind | undefined> {
    const named = classifyName(key);
    if (named.kind === "dead-letters") {
      const author = await this.#authorIn(key);
      return author === undefined ? undefined : author === "leader" ? named.kind : "ordinary";
    }
    const { kind } = this.#topics.at(key);
    return kind !== named.kind && (await this.#authorIn(named.owner!)) === "hub" ? named.kind : kind;
  }

  async #authorIn(key: string): Promise<string | undefined> {
    const log = this.#topics.replicas.ready(key)?.log;
    if (log === undefined) return undefined;
    // A log that cannot be read counts as empty. Its other figures show the damage.
    const author = this.#authors.get(log) ?? (await oldestAuthorOf(log).catch(() => undefined));
    if (author !== undefined) this.#authors.set(log, author);
    return author;
  }
}
