/** Defines the public types for publishing messages and subscribing to them. */
import type { Content } from "@meshwork/events/types";

export interface TopicMessage extends Content {
  /** The topic to which the message was published. */
  readonly topic: string;
  /**
   * The node that published the message. The message's signature proves that `id` is genuine. The id and the name are
   * undefined if the publisher is not a meshwork node.
   */
  readonly from: { readonly id: string | undefined; readonly name: string | undefined };
  /**
   * How many messages the subscription lost just before this message, because the subscription's listener was too slow.
   */
  readonly missed: number;
}

/**
 * Receives the messages of a topic one at a time. If the listener returns a promise, the next message waits for that
 * promise. If the listener fails, its error is reported as a process warning.
 */
export type TopicListener = (message: TopicMessage) => unknown;

export interface TopicOptions {
  /** The mesh of the topic, which can be an observed mesh. Default: this node's mesh. */
  readonly mesh?: string;
}

export interface Subscription {
  /** The topic of the subscription. */
  readonly topic: string;
  /** How many messages were lost in all, because the listener was too slow. */
  readonly missed: number;
  /** Ends the subscription. Messages that the listener has not received yet are dropped. */
  close(): void;
}

/** The counters of a node's messages on one topic since the node started. */
export interface TopicStats {
  readonly subscriptions: number;
  readonly published: number;
  readonly received: number;
  /** Received messages that were lost because a listener was too slow. */
  readonly missed: number;
  /**
   * The rate of published messages over the last minute. If the first message is less than a minute old, the rate
   * covers only the time since that message.
   */
  readonly publishedPerMinute: number;
  readonly receivedPerMinute: number;
}
