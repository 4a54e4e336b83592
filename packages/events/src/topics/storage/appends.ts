/**
 * Hands events to the replica of their topic, and keeps them in order while the replica opens.
 *
 * Owner: Topics. Bound: one counter for each topic that is opening.
 */
import type { Appended, PackedEvents } from "@meshwork/log";
import type { Appending } from "@meshwork/replicator";
import type { LinkedTopics } from "../access/linked-topics.js";
import type { Replica } from "./replica.js";
import type { Replicas } from "./replicas.js";

export class Appends {
  readonly #replicas: Replicas;
  readonly #linked: LinkedTopics;
  /** Counts the appends that wait until their topic is open, by the topic's key. */
  readonly #waiting = new Map<string, number>();

  constructor(replicas: Replicas, linked: LinkedTopics) {
    this.#replicas = replicas;
    this.#linked = linked;
  }

  add(key: string, events: Uint8Array | PackedEvents, how: Appending, done: Appended): void {
    // An append that arrives while earlier ones wait has to wait, too.
    const replica = this.#waiting.has(key) ? undefined : this.#replicas.ready(key);
    if (replica !== undefined) return void replica.replicator.add(events, how, done);
    this.#count(key, 1);
    this.#open(key).then(
      ({ replicator }) => {
        this.#count(key, -1);
        replicator.add(events, how, done);
      },
      (error) => {
        this.#count(key, -1);
        done(error, "", 0);
      },
    );
  }

  #count(key: string, change: number): void {
    const count = (this.#waiting.get(key) ?? 0) + change;
    if (count > 0) this.#waiting.set(key, count);
    else this.#waiting.delete(key);
  }

  async #open(key: string): Promise<Replica> {
    const checking = this.#linked.checkWritable(key);
    if (checking !== undefined) await checking;
    return this.#replicas.open(key);
  }
}
