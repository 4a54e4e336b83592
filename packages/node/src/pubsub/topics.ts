/**
 * Implements `publish` and `subscribe`. The subscribers of a topic form a gossip swarm of their own, so nodes without a
 * subscription neither receive nor forward its messages. Each subscriber lists its topics in its record, so every node
 * can find the subscribers in its directory.
 *
 * - Each subscriber becomes a neighbour of its successor, the subscriber with the next higher id, and repeats this
 *   whenever the successor changes. The subscribers thus form one ring, even after a network split. Until the two are
 *   neighbours, a subscriber sends each message directly to its successor.
 * - A publisher that does not subscribe hands its message to a subscriber, and tries another subscriber if the first
 *   does not answer.
 *
 * `NodeRuntime` owns this object. A node can subscribe to as many topics as fit into its record (`LABEL_LIMITS`). It
 * remembers the ids of the last 4,096 messages to recognise duplicates.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { randomBytes } from "node:crypto";
import { DecodeError, dropOldest, MeshError } from "@meshwork/base";
import { readersOf } from "@meshwork/events/values";
import {
  type DirectoryEntry,
  decodePublished,
  encodePublished,
  isTopicName,
  parseTopicKey,
  type SignedPublished,
  verifyPublished,
} from "@meshwork/protocol";
import { ATTR, SPAN, type Telemetry } from "@meshwork/telemetry";
import type { TransportEvent } from "@meshwork/transport";
import { SpanKind, trace } from "@opentelemetry/api";
import { introduce } from "../addresses/reachable-at.js";
import type { Subscription, TopicListener, TopicOptions, TopicStats } from "../api/topic-types.js";
import type { Identity } from "../identity/identity.js";
import type { Verifier } from "../identity/verifier.js";
import type { GossipDriver, GossipEvents } from "../mesh/gossip-driver.js";
import type { OwnLabels } from "../mesh/own-labels.js";
import type { Calls } from "../messages/calls.js";
import { RateWindow } from "../stats/rate-window.js";
import { checkedBody, checkFunction } from "../values/arguments.js";
import { warnOfUnknown } from "../values/unknown-names.js";
import { PublishPace } from "./publish-pace.js";
import { checkedKey, TopicGossip, type TopicGossipOptions } from "./topic-gossip.js";
import { TopicSubscription } from "./topic-subscription.js";

export const PUBLISH_OPERATION = "mesh.publish";
/**
 * A publisher without gossip neighbours sends its message directly to a subscriber. It waits `HANDOVER_MS` for each
 * subscriber, and tries at most `MAX_HANDOVERS` subscribers.
 */
const HANDOVER_MS = 1_500;
const MAX_HANDOVERS = 4;
/**
 * While a subscriber is still becoming this node's gossip neighbour, this node sends it each published message in a
 * direct request. At most this many of these requests may be in flight.
 */
const MAX_PASSING = 256;
const MAX_RECENT = 4_096;
/**
 * The node keeps message counters for at most this many topics. At the limit, it drops the counters of a topic to which
 * it does not subscribe.
 */
const MAX_COUNTED = 256;

export interface TopicsOptions extends TopicGossipOptions {
  readonly identity: Identity;
  readonly telemetry: Telemetry;
  readonly verifier: Verifier;
  readonly labels: OwnLabels;
  readonly calls: Calls;
  readonly onFailed: (topic: string, error: unknown) => void;
}

interface Counts {
  published: number;
  received: number;
  missed: number;
  readonly publishedRate: RateWindow;
  readonly receivedRate: RateWindow;
}

/** In this class, `key` is the string "<mesh>/<topic>", which identifies a topic. */
export class Topics {
  readonly #options: TopicsOptions;
  readonly #gossip: TopicGossip;
  readonly #subscriptions = new Map<string, Set<TopicSubscription>>();
  readonly #counts = new Map<string, Counts>();
  readonly #recent = new Set<string>();
  readonly #pace = new PublishPace();
  readonly #inOwnContext = AsyncLocalStorage.snapshot();
  #passing = 0;

  constructor(options: TopicsOptions, gossipFor: (received: GossipEvents["received"]) => GossipDriver) {
    this.#options = options;
    const gossip = gossipFor((swarm, content, from, hops) => {
      const key = this.#gossip.keyOf(swarm);
      // If the message was not forwarded, the sender is its publisher, and the connection has already proven the
      // sender's id.
      if (key !== undefined) this.received(key, content, hops === 0 ? from : undefined);
    });
    this.#gossip = new TopicGossip(options, gossip);
  }

  onTransportEvent(event: TransportEvent): void {
    this.#gossip.onTransportEvent(event);
  }

  sizes(): Record<string, number> {
    const [topicSubscriptions, topicCounts] = [this.#subscriptions.size, this.#counts.size];
    return { topicSubscriptions, topicCounts, recentMessages: this.#recent.size, passingMessages: this.#passing };
  }

  /** The number of messages that were dropped because a listener was too slow. */
  get missed(): number {
    const open = [...this.#subscriptions.values()].flatMap((subscriptions) => [...subscriptions]);
    return [...this.#counts.values(), ...open].reduce((sum, { missed }) => sum + missed, 0);
  }

  stats(): Record<string, TopicStats> {
    const nowMs = performance.now();
    const entries = [...this.#counts].map(([key, { published, received, missed, publishedRate, receivedRate }]) => {
      const open = [...(this.#subscriptions.get(key) ?? [])];
      const stats: TopicStats = {
        subscriptions: open.length,
        published,
        received,
        missed: open.reduce((sum, subscription) => sum + subscription.missed, missed),
        publishedPerMinute: publishedRate.sample(nowMs, published),
        receivedPerMinute: receivedRate.sample(nowMs, received),
      };
      return [key, stats];
    });
    return Object.fromEntries(entries);
  }

  subscribe(topic: string, listener: TopicListener, options?: TopicOptions): Subscription {
    const key = this.#keyOf(topic, options);
    checkFunction("the listener", listener);
    const { onFailed } = this.#options;
    const isFirst = !this.#subscriptions.has(key);
    if (isFirst) this.#declare([...this.#subscriptions.keys(), key]);
    const subscriptions = this.#subscriptions.get(key) ?? new Set();
    const subscription: TopicSubscription = new TopicSubscription(topic, listener, {
      close: () => this.#closed(key, subscription),
      error: (error) => onFailed(topic, error),
    });
    this.#subscriptions.set(key, subscriptions.add(subscription));
    this.#countsOf(key);
    if (isFirst) this.#gossip.join(key);
    return subscription;
  }

  #closed(key: string, subscription: TopicSubscription): void {
    const subscriptions = this.#subscriptions.get(key);
    this.#countsOf(key).missed += subscription.missed;
    if (subscriptions?.delete(subscription) !== true || subscriptions.size > 0) return;
    this.#subscriptions.delete(key);
    this.#gossip.leave(key);
    this.#declare([...this.#subscriptions.keys()]);
  }

  /**
   * Updates the list of subscribed topics in this node's record. Throws if the record has no room for them. Only topics
   * of the node's own mesh are listed, because the node has no record in a mesh that it only observes.
   */
  #declare(keys: readonly string[]): void {
    const { swarms, labels } = this.#options;
    const own = keys.map(parseTopicKey).filter(({ mesh }) => mesh === swarms[0]?.mesh);
    labels.set({ topics: own.map(({ topic }) => topic) });
  }

  #keyOf(topic: string, options?: TopicOptions): string {
    warnOfUnknown("publish or subscribe", Object.keys(options ?? {}), ["mesh"]);
    return checkedKey(this.#options.swarms, topic, options?.mesh);
  }

  async publish(topic: string, body: unknown, options?: TopicOptions): Promise<void> {
    const key = this.#keyOf(topic, options);
    const bytes = checkedBody(body);
    const { identity, telemetry } = this.#options;
    const attributes = { [ATTR.operation]: topic, [ATTR.bytes]: bytes.length, [ATTR.outcome]: "ok" };
    await telemetry.withSpan(SPAN.messageSent, { kind: SpanKind.PRODUCER, attributes }, async (span) => {
      const { traceparent } = telemetry.inject(span);
      const nonce = randomBytes(8).toString("hex");
      const message = { publisher: identity.id, nonce, body: bytes, ...(traceparent && { traceparent }) };
      const { topicBytes } = this.#gossip.swarmOf(key);
      const content = encodePublished(message, topicBytes, (signed) => identity.sign(signed));
      await this.#pace.wait(content.length);
      this.#countsOf(key).published++;
      const isSubscribed = this.#subscriptions.has(key);
      if (isSubscribed) this.#spread(key, content, identity.id);
      // Send the message directly to a subscriber if gossip cannot carry it, because this node does not subscribe or
      // has no neighbours yet.
      if (!isSubscribed || this.#gossip.neighbors(key).length === 0) await this.#handOver(key, content);
    });
  }

  /** Sends the message to one subscriber, which broadcasts it. */
  async #handOver(key: string, content: Uint8Array): Promise<void> {
    let failure: unknown;
    for (const entry of this.#gossip.subscribers(key).slice(0, MAX_HANDOVERS)) {
      try {
        await this.#handTo(entry, key, content);
        return;
      } catch (error) {
        // Do not count MESH_E_REFUSED as a failure. It means that the subscriber has just unsubscribed or is closing,
        // and that its record in the directory does not show this yet.
        if (!(error instanceof MeshError && error.code === "MESH_E_REFUSED")) failure = error;
      }
    }
    if (failure !== undefined) throw failure;
  }

  async #handTo(entry: DirectoryEntry, key: string, content: Uint8Array): Promise<void> {
    const { calls, transport } = this.#options;
    const message = encodeHandover(parseTopicKey(key).topic, content);
    await calls.request(() => introduce(transport, entry), PUBLISH_OPERATION, message, { timeoutMs: HANDOVER_MS });
  }

  /**
   * Sends the message directly to the subscriber that is about to become this node's gossip neighbour, if there is one.
   * A failure is not retried.
   */
  #passAlong(key: string, content: Uint8Array): void {
    const next = this.#gossip.joining(key);
    if (next === undefined || this.#passing >= MAX_PASSING) return;
    this.#passing++;
    const done = () => void this.#passing--;
    this.#inOwnContext(() => this.#handTo(next, key, content)).then(done, done);
  }

  /**
   * Broadcasts a message that another node has sent directly to this node. For example, a publisher that does not
   * subscribe to the topic sends its messages this way.
   */
  handedOver(body: Uint8Array): void {
    const { topic, content } = decodeHandover(body);
    const key = this.#keyOf(topic);
    if (!this.#subscriptions.has(key)) throw new MeshError("MESH_E_REFUSED", `no subscription to ${topic}`);
    this.#spread(key, content);
  }

  #spread(key: string, content: Uint8Array, author?: string): void {
    if (this.received(key, content, author)) this.#gossip.broadcast(key, content);
  }

  /**
   * Passes a message to the listeners. Returns false for duplicates and forgeries. If the publisher's id is already
   * proven, e.g. by the connection, pass it as `author` to skip the signature check.
   */
  received(key: string, content: Uint8Array, author?: string): boolean {
    const published = readPublished(content);
    if (published === "malformed" || !this.#subscriptions.has(key)) return false;
    if (published !== undefined) {
      const name = `${published.nonce}${published.publisher}`;
      if (this.#recent.has(name)) return false;
      const { topicBytes } = this.#gossip.swarmOf(key);
      const isProven = published.publisher === author;
      if (!isProven && !verifyPublished(published, topicBytes, this.#options.verifier.verify)) return false;
      // Remember the message only after verifying it, so that a forgery cannot make the genuine message look like a
      // duplicate.
      this.#remember(name);
      this.#passAlong(key, content);
    }
    this.#deliver(key, published?.body ?? content, published);
    return true;
  }

  #remember(message: string): void {
    this.#recent.add(message);
    dropOldest(this.#recent, MAX_RECENT);
  }

  #deliver(key: string, body: Uint8Array, published: SignedPublished | undefined): void {
    const { telemetry, directories } = this.#options;
    this.#countsOf(key).received++;
    const { topic } = parseTopicKey(key);
    const id = published?.publisher;
    const name = id === undefined ? undefined : directories.byId(id)?.name;
    const arrived = { topic, body, from: { id, name }, ...readersOf(body) };
    const parent = telemetry.extract(published ?? {});
    const attributes = {
      [ATTR.operation]: topic,
      [ATTR.bytes]: body.length,
      [ATTR.outcome]: "ok",
      ...(name && { [ATTR.peerName]: name }),
    };
    const span = telemetry.startSpan(SPAN.messageReceived, { kind: SpanKind.CONSUMER, attributes }, parent);
    const traced = trace.setSpan(parent, span);
    // The publisher may be a program on this node. Run the listeners in this object's own async context, so that they
    // do not inherit the publisher's `AsyncLocalStorage` values.
    this.#inOwnContext(() => {
      for (const subscription of this.#subscriptions.get(key) ?? []) subscription.push(arrived, traced);
    });
    span.end();
  }

  #countsOf(key: string): Counts {
    const known = this.#counts.get(key);
    if (known !== undefined) return known;
    if (this.#counts.size >= MAX_COUNTED) {
      const idle = [...this.#counts.keys()].find((other) => !this.#subscriptions.has(other));
      if (idle !== undefined) this.#counts.delete(idle);
    }
    const nowMs = performance.now();
    const rates = { publishedRate: new RateWindow(nowMs), receivedRate: new RateWindow(nowMs) };
    const counts: Counts = { published: 0, received: 0, missed: 0, ...rates };
    this.#counts.set(key, counts);
    return counts;
  }

  stop(): void {
    for (const subscriptions of [...this.#subscriptions.values()])
      for (const subscription of [...subscriptions]) subscription.close();
    this.#gossip.stop();
  }
}

/**
 * Decodes a published message. Returns undefined if the message is not in meshwork's format, because it comes from
 * another implementation of iroh-gossip.
 */
function readPublished(content: Uint8Array): SignedPublished | undefined | "malformed" {
  try {
    return decodePublished(content);
  } catch (error) {
    if (error instanceof DecodeError) return "malformed";
    throw error;
  }
}

/**
 * Encodes a message that is sent directly to a subscriber: the length of the topic's name, the name, and the content to
 * broadcast.
 */
function encodeHandover(topic: string, content: Uint8Array): Uint8Array {
  return Buffer.concat([Uint8Array.of(topic.length), Buffer.from(topic), content]);
}

function decodeHandover(body: Uint8Array): { readonly topic: string; readonly content: Uint8Array } {
  const end = 1 + (body[0] ?? 0);
  const topic = new TextDecoder().decode(body.subarray(1, end));
  if (!isTopicName(topic)) throw new MeshError("MESH_E_BAD_ARGUMENT", "the topic is not a valid name");
  return { topic, content: body.slice(end) };
}
