/**
 * A program's subscription to a topic. It queues up to 1,024 messages and passes them to the listener one at a time. If
 * the listener is too slow, the oldest messages are dropped, and the next message reports their number in `missed`.
 *
 * `Topics` holds the subscription until `close` is called.
 */
import { isThenable } from "@meshwork/base";
import { type Context, context } from "@opentelemetry/api";
import type { Subscription, TopicListener, TopicMessage } from "../api/topic-types.js";
import { inOwnScope } from "../values/own-scope.js";

const MAX_WAITING = 1_024;

export type Arrived = Omit<TopicMessage, "missed">;

export class TopicSubscription implements Subscription {
  readonly topic: string;
  missed = 0;
  readonly #listener: TopicListener;
  readonly #onClose: () => void;
  readonly #onError: (error: unknown) => void;
  #waiting: { readonly message: Arrived; readonly trace: Context }[] = [];
  /** The number of messages that were dropped since the listener last received one. */
  #missedNow = 0;
  #isBusy = false;
  #isClosed = false;

  constructor(topic: string, listener: TopicListener, on: { close: () => void; error: (error: unknown) => void }) {
    this.topic = topic;
    this.#listener = listener;
    this.#onClose = on.close;
    this.#onError = on.error;
  }

  /** `trace` is the message's trace context, in which the listener runs. */
  push(message: Arrived, trace: Context): void {
    if (this.#waiting.length >= MAX_WAITING) {
      this.#waiting.shift();
      this.#missedNow++;
      this.missed++;
    }
    this.#waiting.push({ message, trace });
    if (!this.#isBusy) void this.#run();
  }

  async #run(): Promise<void> {
    this.#isBusy = true;
    for (let next = this.#waiting.shift(); next !== undefined; next = this.#waiting.shift()) {
      const missed = this.#missedNow;
      this.#missedNow = 0;
      try {
        const arrived = { ...next.message, missed };
        const handled = inOwnScope(() => context.with(next.trace, () => this.#listener(arrived)));
        // Skip the await for a synchronous listener.
        if (isThenable(handled)) await handled;
      } catch (error) {
        this.#onError(error);
      }
    }
    this.#isBusy = false;
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#waiting = [];
    this.#onClose();
  }
}
