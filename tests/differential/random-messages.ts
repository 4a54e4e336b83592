/**
 * Generates the random messages and filters of one script. There are few topics, so that most messages match several
 * filters.
 */
import type { Random } from "@meshwork/protocol/testing";
import type { QoS } from "mqtt-packet";
import type { Message } from "./script.js";

export const ALL_QOS: readonly QoS[] = [0, 1, 2];
const TOPICS = ["a", "b", "a/x", "a/y", "b/x", "a/x/ü", "a/", "/x"];
export const FILTERS = [...TOPICS, "#", "#", "+", "a/#", "a/#", "a/+", "+/x", "+/+", "+/x/#", "b/#"];
/**
 * A broker subtracts a message's waiting time from its expiry interval. The test sends multiples of this unit, so it
 * can round the received interval back to the value that was sent.
 */
export const EXPIRY_UNIT_SECONDS = 10_000;
const LARGEST_BYTES = 3 * 1024 * 1024;

export class RandomMessages {
  readonly #random: Random;
  /**
   * The topics to which the script has published an empty payload. The test identifies a message by the name in its
   * payload. An empty message can be identified only by its topic, so each topic gets at most one.
   */
  readonly #emptied = new Set<string>();
  #count = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  several(version: 4 | 5, levels = ALL_QOS): Message[] {
    const count = this.#random.chance(0.5) ? 1 : this.#random.length(12);
    return Array.from({ length: count }, () => this.#resized(this.small(version, levels)));
  }

  small(version: 4 | 5, levels = ALL_QOS): Message {
    const random = this.#random;
    return {
      name: `m${++this.#count}`,
      topic: random.pick(TOPICS),
      bytes: random.intBetween(8, 200),
      qos: random.pick(levels),
      retain: random.chance(0.35),
      ...(version === 5 && random.chance(0.4) && { properties: this.#properties() }),
    };
  }

  #resized(message: Message): Message {
    const random = this.#random;
    if (random.chance(message.retain ? 0.2 : 0.02) && !this.#emptied.has(message.topic)) {
      this.#emptied.add(message.topic);
      return { ...message, bytes: 0 };
    }
    if (random.chance(0.003)) return { ...message, bytes: random.intBetween(LARGEST_BYTES / 6, LARGEST_BYTES) };
    return random.chance(0.03) ? { ...message, bytes: random.intBetween(10_000, 100_000) } : message;
  }

  #properties(): Message["properties"] {
    const random = this.#random;
    const all = {
      payloadFormatIndicator: true,
      messageExpiryInterval: random.intBetween(1, 3) * EXPIRY_UNIT_SECONDS,
      contentType: random.pick(["text/plain", "ü"]),
      responseTopic: "answers/1",
      correlationData: Buffer.from(random.bytes(random.length(8))),
      userProperties: random.pick([{ a: "1" }, { z: ["2", "1"], a: "" }, { "Content-Type": "x", ü: "a b" }]),
    };
    return Object.fromEntries(random.sample(Object.entries(all), random.length(6)));
  }
}
