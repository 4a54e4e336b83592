/**
 * Counts the events that each client has appended to each topic since the node started. The console shows these counts.
 *
 * `HttpService` owns this object. It holds at most `MAX_PAIRS` pairs of client and topic, and evicts the least
 * recently used pair first.
 */

import { setNewest } from "@meshwork/base";
import type { Clock } from "@meshwork/log";
import type { TopicClientFigures } from "@meshwork/protocol";

const MAX_PAIRS = 2_000;

interface Pair {
  readonly client: string;
  /** The topic's full name, "<mesh>/<topic>". */
  readonly topic: string;
  events: number;
  atMs: number;
}

export class Appended {
  readonly #pairs = new Map<string, Pair>();
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#pairs.size;
  }

  note(client: string, topic: string, events: number): void {
    const name = `${client} ${topic}`;
    const pair = this.#pairs.get(name) ?? { client, topic, events: 0, atMs: 0 };
    pair.events += events;
    pair.atMs = this.#clock.nowMs();
    setNewest(this.#pairs, name, pair, MAX_PAIRS);
  }

  /** Returns the clients that have appended to the topic, the most recent first. */
  to(topic: string): readonly TopicClientFigures[] {
    const nowMs = this.#clock.nowMs();
    return [...this.#pairs.values()]
      .filter((pair) => pair.topic === topic)
      .map(({ client: name, events, atMs }) => ({ name, events, idleMs: Math.round(nowMs - atMs) }))
      .reverse();
  }
}
