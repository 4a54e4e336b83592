/** Publish and subscribe, as programs see it. */
import type { Content } from "@meshwork/events/types";

export interface TopicMessage extends Content {
  readonly topic: string;
  /** The publisher. Its signature proves the `id`. Both are undefined if a program of another make sent the message. */
  readonly from: { readonly id: string | undefined; readonly name: string | undefined };
  /** How many messages this subscription has lost just before this one, because its listener was too slow. */
  readonly missed: number;
}

/**
 * Gets the messages of a topic one after another. If it returns a promise, the next message waits for that. An error is reported as a process
 * warning.
 */
export type TopicListener = (message: TopicMessage) => unknown;

export interface TopicOptions {
  /** The mesh of the topic: the node's own one (default), or one that it observes. */
  readonly mesh?: string;
}

export interface Subscription {
  readonly topic: string;
  /** How many messages were lost in all, because the listener was too slow. */
  readonly missed: number;
  /** Ends the subscription. Messages that still wait are dropped. */
  close(): void;
}

/** What a node has done on a topic since it started. */
export interface TopicStats {
  readonly subscriptions: number;
  readonly published: number;
  readonly received: number;
  /** Received messages that were lost because a listener was too slow. */
  readonly missed: number;
  /** Over the last minute, or since the first message. */
  readonly publishedPerMinute: number;
  readonly receivedPerMinute: number;
}
