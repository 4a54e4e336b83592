/**
 * The newest retained message of each MQTT topic, the same at all sites.
 *
 * A change reaches a node twice: as an event for those who subscribe, and as a value of `<topic>.retained`. Both carry the same time, and whichever comes first
 * counts, so nobody who subscribes in between gets an older value.
 *
 * Owner: the broker, which ends it with `close`. Bounds: those of `StoredValues`; one session at a time gets messages for each of its subscriptions.
 */

import type { ReadEvent } from "@meshwork/events";
import { isKeyFilter, keyMatcher, writerOfId } from "@meshwork/protocol";
import { userOf } from "../sessions/client-id.js";
import type { Lifetimes } from "../topics/lifetimes.js";
import { type EventParts, type Message, messageOf, senderOf } from "../topics/message.js";
import { StoredValues, type StoredValuesOptions, type Value } from "../topics/stored-values.js";

/** The event loop gets a turn after so many. */
const PORTION = 1_000;

/** A user of a hub. */
function ownerOf({ id, headers }: Pick<Value, "headers" | "id">): string {
  const { sender = "" } = senderOf(headers);
  return `${writerOfId(id)}/${userOf(sender)}`;
}

export class RetainedMessages {
  readonly #values: StoredValues;
  readonly #lifetimes: Lifetimes;

  constructor({ lifetimes, ...options }: StoredValuesOptions & { readonly lifetimes: Lifetimes }) {
    this.#values = new StoredValues({ ...options, ownerOf });
    this.#lifetimes = lifetimes;
  }

  start(): Promise<void> {
    return this.#values.start();
  }

  sizes(): Record<string, number> {
    return { mqttRetained: this.#values.size, mqttRetainedBytes: this.#values.bytes };
  }

  /** Of the latest change at all. */
  get latestMs(): number {
    return this.#values.latestMs;
  }

  /** A later time than that of any change of this topic that the node knows. */
  nextMs(topic: string): number {
    return this.#values.nextMs(topic);
  }

  /** Of the newest change, or 0. */
  changedAtMs(topic: string): number {
    return this.#values.lastOf(topic)?.changedAtMs ?? 0;
  }

  /** `done`: it is on the disk, or there is no room. */
  set(event: EventParts & { readonly changedAtMs: number }, done: (error?: unknown) => void): void {
    const { key, body, ...value } = event;
    this.#values.set(key, { ...value, body: body.length === 0 ? undefined : body }, done);
  }

  /** Takes over a retained message that comes as an event. Returns false if a client of another site has changed the value since. */
  take(event: ReadEvent): boolean {
    const { key, body, headers, changedAtMs, labels, id, from } = event;
    const value = {
      body: body.length === 0 ? undefined : body,
      headers,
      expiresAtMs: labels?.expiresAtMs,
      changedAtMs,
      id,
    };
    const newest = this.#values.take(key!, value);
    return newest === undefined || newest.id.startsWith(`${from.id}/`);
  }

  /** Whether another site has changed the value since, if the message came from this one. */
  isReplaced(topic: string, from: string, sentAtMs: number): boolean {
    const newest = this.#values.lastOf(topic);
    return newest !== undefined && newest.changedAtMs > sentAtMs && !newest.id.startsWith(`${from}/`);
  }

  #of(topic: string): Message | undefined {
    const value = this.#values.get(topic);
    const message = value?.body && messageOf({ ...value, key: topic, body: value.body });
    return message && this.#lifetimes.limit(message, value!.changedAtMs);
  }

  /** The messages that match, without later ones than this. */
  async *matching(filter: string, untilMs: number): AsyncGenerator<Message> {
    const known = (topic: string) => (this.changedAtMs(topic) <= untilMs ? this.#of(topic) : undefined);
    if (!/[+#]/.test(filter)) {
      const message = known(filter);
      if (message !== undefined) yield message;
      return;
    }
    if (!isKeyFilter(filter)) return;
    const isMeant = keyMatcher(filter);
    // Wildcards at the first level do not match `$SYS` and the like.
    const isWild = /^[+#]/.test(filter);
    let count = 0;
    // No copy of the list: very many clients can ask at the same time, and take their time.
    for (const topic of this.#values.keys()) {
      if (++count % PORTION === 0) await new Promise((resolve) => setImmediate(resolve));
      const message = isMeant(topic) && !(isWild && topic.startsWith("$")) ? known(topic) : undefined;
      if (message !== undefined) yield message;
    }
  }

  close(): Promise<void> {
    return this.#values.close();
  }
}
