/**
 * Tracks incoming messages with QoS 2, so that each is stored once despite broken connections, full disks and crashes.
 *
 * `Broker` owns this object. It remembers at most `MAX_CLIENTS` clients that disconnected before their messages were
 * stored.
 */

import { crc32 } from "node:zlib";
import { setNewest, sleep } from "@meshwork/base";
import type { HostClock, Topic } from "@meshwork/events";
import { decodeEvent, headersForHub, LARGE_KEY } from "@meshwork/protocol";
import type { HubProblems } from "../hub-problems.js";
import type { ReceivedMessage, Session } from "../sessions/session.js";
import type { SessionStore } from "../sessions/session-store.js";
import { senderOf } from "../topics/message.js";

const MAX_CLIENTS = 1_000;
/**
 * After a crash, a client may resend a QoS 2 message that the hub has already stored. To recognise such duplicates, the
 * hub searches this many of its latest events. The number exceeds MQTT's 65,535 packet ids.
 */
const OWN_EVENTS = 70_000;
/** The search waits at most this long for events that the disk lacks. A repair by other hubs takes at most 10 s. */
const REGAIN_MS = 15_000;
const CHECK_MS = 100;

type Recalled = Pick<ReceivedMessage, "checksum"> & { readonly n: number };

/** The result of a search through this hub's latest events. */
interface Search {
  /** The stored QoS 2 messages. The outer key is the client id, and the inner key is the packet id. */
  readonly found: ReadonlyMap<string, ReadonlyMap<number, Recalled>>;
  /** The highest event number that the search may have missed because the disk lacks the event, or 0. */
  readonly absentN: number;
}

export const checksumOf = (topic: string, payload: Uint8Array): number => crc32(payload, crc32(topic));

export interface ReceivedMessagesOptions {
  readonly topic: Topic;
  readonly store: SessionStore;
  readonly clock: HostClock;
  readonly signal: AbortSignal;
  readonly problems: HubProblems;
  /** The sessions of the connected clients. */
  readonly sessions: ReadonlySet<Session>;
}

export class ReceivedMessages {
  readonly #options: ReceivedMessagesOptions;
  /**
   * The messages that are still being stored although their clients have disconnected. The outer key is the client id,
   * and the inner key is the packet id.
   */
  readonly #storing = new Map<string, Map<number, ReceivedMessage>>();
  #own: Promise<Search> | undefined;

  constructor(options: ReceivedMessagesOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#storing.size;
  }

  /** Call this when a client connects. A resumed session takes over its messages that are still being stored. */
  open(session: Session, isPresent: boolean): void {
    const storing = isPresent ? this.#storing.get(session.clientId) : undefined;
    for (const [packetId, message] of storing ?? []) session.received.set(packetId, message);
    this.#storing.delete(session.clientId);
  }

  /** Call this when a client disconnects. It remembers a persistent session's messages that are still being stored. */
  close({ clientId, isLasting, received }: Session): void {
    const storing = [...received].filter(([, { n }]) => n === undefined);
    if (isLasting && storing.length > 0) setNewest(this.#storing, clientId, new Map(storing), MAX_CLIENTS);
  }

  /**
   * Call this when a message's write has ended. `n` is the number of its event, or undefined if the write has failed.
   */
  ended(session: Session, packetId: number, message: ReceivedMessage, n: number | undefined): void {
    message.n = n;
    if (n === undefined) this.#refused(session, packetId, message);
    else if (session.isClosed && session.isLasting) this.#storedLate(session.clientId, packetId, n);
  }

  /**
   * Handles a QoS 2 message that was stored only after its client had disconnected. Adds the packet id and the event
   * number `n` to the client's saved session.
   */
  #storedLate(clientId: string, packetId: number, n: number): void {
    const { store } = this.#options;
    this.#storing.get(clientId)?.delete(packetId);
    const record = store.get(clientId);
    if (record !== undefined && record.endedAtMs !== undefined)
      store.save({ ...record, received: [...record.received, [packetId, n]] });
  }

  /** Forgets a message that could not be stored, so that the client can resend it, even on a new connection. */
  #refused({ clientId, received }: Session, packetId: number, message: ReceivedMessage): void {
    const now = [...this.#options.sessions].find((session) => session.clientId === clientId);
    for (const each of [received, this.#storing.get(clientId), now?.received])
      if (each?.get(packetId) === message) each.delete(packetId);
  }

  /**
   * After a crash, restores the session's QoS 2 messages that this node had stored, but for which the client had not
   * yet sent PUBREL.
   *
   * It also adds checksums to the messages that the stored session lists. The client may have begun a new session that
   * a full disk could not store, and may then use the same packet ids for other messages.
   */
  async recall(session: Session): Promise<void> {
    const { clientId, received, releasedN } = session;
    this.#own ??= this.#search().catch((error) => {
      this.#own = undefined;
      throw error;
    });
    const { found, absentN } = await this.#own;
    for (const [packetId, known] of received) {
      const stored = found.get(clientId)?.get(packetId);
      if (known.needsChecksum && stored !== undefined && stored.n === known.n) known.checksum = stored.checksum;
      known.needsChecksum = false;
    }
    if (!session.mustRecall) return;
    for (const [packetId, { n, checksum }] of found.get(clientId) ?? [])
      if (n > releasedN && !received.has(packetId)) received.set(packetId, { n, checksum, isRecalled: true });
    session.mustRecall = false;
    if (absentN <= releasedN) return;
    const { topic, problems } = this.#options;
    problems.raise(
      "mqtt-may-store-twice",
      topic.name,
      `this disk lacks recent events of ${topic.key}, so a resent message with QoS 2 may be stored twice`,
    );
  }

  /** Searches the hub's latest events. If the disk lacks events that may be back soon, the search waits for them. */
  async #search(): Promise<Search> {
    const { topic, clock, signal } = this.#options;
    const endMs = clock.nowMs() + REGAIN_MS;
    let isOutdated = false;
    const stopWatching = topic.onOwnEventsRestored(() => {
      isOutdated = true;
    });
    try {
      for (;;) {
        isOutdated = false;
        // The read comes first, because the log may notice damage only when it is read.
        const found = await this.#readOwn();
        for (; clock.nowMs() < endMs && (await topic.mayRegainOwnEvents()); isOutdated = true) {
          await sleep(clock, CHECK_MS, signal);
          signal.throwIfAborted();
        }
        const absentN = await topic.lastAbsentOwnEvent(OWN_EVENTS);
        if (!isOutdated) return { found, absentN };
        if (clock.nowMs() < endMs) continue;
        // The events may still come back, so the next session searches again.
        this.#own = undefined;
        return { found, absentN: Number.POSITIVE_INFINITY };
      }
    } finally {
      stopWatching();
    }
  }

  /**
   * Reads the packet ids of QoS 2 messages from this hub's latest events. One read covers all clients, because all
   * clients reconnect at the same time after the hub has crashed.
   */
  async #readOwn(): Promise<Search["found"]> {
    const found = new Map<string, Map<number, Recalled>>();
    for await (const { name, event } of this.#options.topic.ownEvents(OWN_EVENTS)) {
      const labels = decodeEvent(event);
      const { key = LARGE_KEY, body = new Uint8Array(0) } = labels;
      const { sender, packetId } = senderOf(headersForHub(labels));
      if (sender === undefined || packetId === undefined) continue;
      const own = found.get(sender) ?? new Map<number, Recalled>();
      found.set(
        sender,
        own.set(packetId, { n: name.n, checksum: key === LARGE_KEY ? undefined : checksumOf(key, body) }),
      );
    }
    return found;
  }
}
