/**
 * Remembers which clients have produced to each topic or fetched from it, so that the console can list them.
 *
 * `Server` owns this object. It holds at most `MAX_PAIRS` pairs of client and topic, and forgets first the pair that
 * was used least recently.
 */
import { setNewest, withoutTokens } from "@meshwork/base";
import type { Clock } from "@meshwork/log";
import type { KafkaClientFigures } from "@meshwork/protocol";
import type { Call, TopicUse } from "../call.js";

const MAX_PAIRS = 2_000;
/** The console lists this many clients of a topic, as it does for HTTP and MQTT. */
const MAX_LISTED = 20;
const MAX_ID_CHARS = 80;

interface Pair extends Omit<KafkaClientFigures, "idleMs"> {
  readonly topicKey: string;
  readonly atMs: number;
}

export class TopicUsers {
  readonly #pairs = new Map<string, Pair>();
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#pairs.size;
  }

  note({ clientId, user, address }: Call, topicKey: string, { produced = 0, behind }: TopicUse): void {
    const name = `${topicKey} ${user} ${address} ${clientId.slice(0, MAX_ID_CHARS)}`;
    const known = this.#pairs.get(name);
    // A slice would keep the whole client id in memory, which can have 32 KiB. Passing it through a buffer copies it.
    const id = known?.id ?? Buffer.from(withoutTokens(clientId).slice(0, MAX_ID_CHARS)).toString();
    const figures = { produced: (known?.produced ?? 0) + produced, behind: behind ?? known?.behind };
    const pair = { id, user: user || undefined, address, topicKey, atMs: this.#clock.nowMs(), ...figures };
    setNewest(this.#pairs, name, pair, MAX_PAIRS);
  }

  /** Returns the topic's clients, the most recent first. */
  of(key: string): readonly KafkaClientFigures[] {
    const nowMs = this.#clock.nowMs();
    const pairs = [...this.#pairs.values()].filter(({ topicKey }) => topicKey === key).slice(-MAX_LISTED);
    return pairs.reverse().map(({ topicKey: _, atMs, ...client }) => ({ ...client, idleMs: Math.round(nowMs - atMs) }));
  }
}
