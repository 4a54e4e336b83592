/**
 * Tracks incoming messages with QoS 2, so that each is stored once despite broken connections, full disks and crashes.
 *
 * `Broker` owns this object. It remembers at most `MAX_CLIENTS` clients that disconnected before their messages were
 * stored.
 */
import type { Topic } from "@meshwork/events";
import { decodeEvent, headersForHub, setNewest } from "@meshwork/protocol";
import type { ReceivedMessage, Session } from "../sessions/session.js";
import type { SessionStore } from "../sessions/session-store.js";
import { senderOf } from "../topics/message.js";

const MAX_CLIENTS = 1_000;
/**
 * After a crash, the hub searches this many of its latest events for resent messages. The number exceeds MQTT's 65,535
 * packet ids.
 */
const OWN_EVENTS = 70_000;

export interface ReceivedMessagesOptions {
  readonly topic: Topic;
  readonly store: SessionStore;
  /** The sessions of the connected clients. */
  readonly sessions: ReadonlySet<Session>;
}

export class ReceivedMessages {
  readonly #options: ReceivedMessagesOptions;
  /** The messages of disconnected clients that are still being stored, by client id and packet id. */
  readonly #storing = new Map<string, Map<number, ReceivedMessage>>();
  /** The numbers of this node's latest QoS 2 events, by client id and packet id. */
  #own: Promise<ReadonlyMap<string, ReadonlyMap<number, number>>> | undefined;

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

  /** Updates the session's record for a message that was stored after its connection ended. */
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

  /** Restores the session's QoS 2 messages that were stored but not yet released when this node crashed. */
  async recall(session: Session): Promise<void> {
    const { clientId, received, releasedN } = session;
    this.#own ??= this.#readOwn();
    for (const [packetId, n] of (await this.#own).get(clientId) ?? [])
      if (n > releasedN && !received.has(packetId)) received.set(packetId, { n, isRecalled: true });
    session.mustRecall = false;
  }

  /** Reads the packet ids of all clients in one pass, because after a crash they all reconnect at the same time. */
  async #readOwn(): Promise<ReadonlyMap<string, ReadonlyMap<number, number>>> {
    const found = new Map<string, Map<number, number>>();
    for await (const { name, event } of this.#options.topic.ownEvents(OWN_EVENTS)) {
      const { sender, packetId } = senderOf(headersForHub(decodeEvent(event)));
      if (sender === undefined || packetId === undefined) continue;
      const own = found.get(sender) ?? new Map<number, number>();
      found.set(sender, own.set(packetId, name.n));
    }
    return found;
  }
}
