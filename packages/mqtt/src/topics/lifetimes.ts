/**
 * Applies the message lifetimes that the operator has set with `--mqtt-expire`. A hub applies its own rules to all
 * messages that its clients send and receive.
 */
import type { HostClock } from "@meshwork/events";
import { keyMatcher } from "@meshwork/protocol";
import type { Message } from "./message.js";

export class Lifetimes {
  readonly #clock: HostClock;
  readonly #rules: readonly { readonly matches: (topic: string) => boolean; readonly ms: number }[];

  constructor(clock: HostClock, rules: readonly { readonly filter: string; readonly ms: number }[]) {
    this.#clock = clock;
    this.#rules = rules.map(({ filter, ms }) => ({ matches: keyMatcher(filter), ms }));
  }

  /** Returns the lifetime of messages to this MQTT topic, or infinity if no rule matches. */
  msOf(topic: string): number {
    let ms = Number.POSITIVE_INFINITY;
    for (const rule of this.#rules) if (rule.ms < ms && rule.matches(topic)) ms = rule.ms;
    return ms;
  }

  /**
   * Returns the message with its expiry time, or undefined if it has expired. `timeMs` is when the message was sent. A
   * time in the future counts as now, because it may come from a clock that is ahead of this node's.
   */
  limit(message: Message, timeMs: number): Message | undefined {
    const lifeMs = this.msOf(message.topic);
    if (lifeMs === Number.POSITIVE_INFINITY) return message;
    const nowMs = this.#clock.wallMs();
    const expiresAtMs = Math.min(Math.min(timeMs, nowMs) + lifeMs, message.expiresAtMs ?? Number.POSITIVE_INFINITY);
    return expiresAtMs <= nowMs ? undefined : { ...message, expiresAtMs };
  }
}
