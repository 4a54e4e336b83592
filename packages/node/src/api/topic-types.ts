/** Defines the public types for publishing messages and subscribing to them. */
import type { Content } from "@meshwork/events/types";

export interface TopicMessage extends Content {
  /** The topic to which the message was published. */
  readonly topic: string;
  /**
   * The publisher. Its signature proves the `id`. The id and the name are undefined if the sender is not a meshwork
   * node.
   */
  readonly from: { readonly id: string | undefined; readonly name: string | undefined };
  /** How many messages this subscription has lost just before this one, because its listener was too slow. */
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
  /** Ends the subscription. Messages that still wait are dropped. */
  close(): void;
}

/** The counters of a node's messages on one topic since the node started. */
export interface TopicStats {
  readonly subscriptions: number;
  readonly published: number;
  readonly received: number;
  /** Received messages that were lost because a listener was too slow. */
  readonly missed: number;
  /** The rate of published messages over the last minute, or since the first message if that is more recent. */
  readonly publishedPerMinute: number;
  readonly receivedPerMinute: number;
}
