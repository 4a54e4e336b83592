/**
 * Finds the events that were deleted before a consumer got them. Such a consumer is not complete until an operator
 * accepts the loss. An acceptance lists its events, so it does not cover a later loss.
 *
 * The keepers no longer know the times and keys of deleted events, so each of them counts, whatever the consumer wants.
 *
 * This object holds no state, and needs no `close`.
 */
import { Incarnations, Position } from "@meshwork/log";
import { groupsTopicOf, type RecordKind, recordKey } from "@meshwork/protocol";
import { RecordStore } from "../state/record-store.js";
import type { Topic } from "../topics/topic.js";
import type { Topics } from "../topics/topics.js";

export interface ConsumerPlace {
  /** The kind and the name of the consumer's record. */
  readonly kind: "group" | "reader";
  readonly name: string;
  readonly done: Position;
  /** While `done` is empty, the consumer wants only the events from this Unix time on. */
  readonly sinceMs?: number | undefined;
}

const NO_SIGNAL = new AbortController().signal;

export class MissedEvents {
  readonly #topics: Topics;

  constructor(topics: Topics) {
    this.#topics = topics;
  }

  /** Counts the consumer's missed events whose loss nobody has accepted. Rejects if a keeper does not answer. */
  async count(topic: Topic, consumer: ConsumerPlace, signal: AbortSignal = NO_SIGNAL): Promise<number> {
    return (await this.#find(topic, consumer, signal))?.count ?? 0;
  }

  /** Accepts the loss of the events that this consumer has missed so far, and resolves with their number. */
  async accept(topic: Topic, kind: ConsumerPlace["kind"], name: string): Promise<number> {
    const record = await this.#storeOf(topic, kind, name).load();
    const consumer = record && { kind, name, done: record.position.rest, sinceMs: record.about?.sinceMs };
    const found = consumer && (await this.#find(topic, consumer, NO_SIGNAL));
    await found?.store.save(found.accepting);
    return found?.count ?? 0;
  }

  /** Whether the keepers may have deleted events from this Unix time on. They delete their oldest events first. */
  async mayReach(topic: Topic, sinceMs: number, signal: AbortSignal): Promise<boolean> {
    if ((await this.#ask(topic, new Position(), signal)).count === 0) return false;
    for await (const [first] of topic.read({ includeExpired: true, signal })) return first!.time >= sinceMs;
    return true;
  }

  async #find(topic: Topic, { kind, name, done, sinceMs }: ConsumerPlace, signal: AbortSignal) {
    if (done.writerCount === 0 && sinceMs !== undefined && !(await this.mayReach(topic, sinceMs, signal))) return;
    const { count: deleted, seen } = await this.#ask(topic, done, signal);
    if (deleted === 0) return;
    const store = this.#storeOf(topic, `missed-${kind}`, name);
    const accepted = (await store.load({ signal }))?.done ?? new Position();
    const after = done.rebasedOn(new Incarnations(seen.incarnations));
    after.merge(accepted);
    if ((await this.#ask(topic, after, signal)).count === 0) return;
    // Another keeper or its archive may still have the events.
    let reachable = after;
    for await (const events of topic.read({ after, isLazy: true, signal })) reachable = events.at(-1)!.reached;
    const { count } = await this.#ask(topic, reachable, signal);
    const accepting = seen.without(reachable).trimmed();
    accepting.merge(accepted);
    return count === 0 ? undefined : { count, accepting, store };
  }

  /** `count` is the most events outside `position` that one keeper has deleted. `seen` includes these events. */
  async #ask({ key }: Topic, position: Position, signal: AbortSignal) {
    const answers = await this.#topics.readings.losses(key, position, signal);
    const seen = new Position();
    for (const answer of answers) seen.merge(answer.seen);
    return { count: Math.max(0, ...answers.map(({ dropped = 0 }) => dropped)), seen };
  }

  #storeOf(topic: Topic, kind: RecordKind, name: string): RecordStore {
    const [records, { clock }] = [this.#topics.at(groupsTopicOf(topic.key)), this.#topics.host];
    return new RecordStore({ records, topic, key: recordKey(kind, name), clock, copies: topic.isKept ? 0 : 1 });
  }
}
