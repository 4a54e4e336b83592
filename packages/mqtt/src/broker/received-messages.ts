/**
 * Messages with QoS 2 from clients. Each is stored once, although connections break, disks are full, and processes end.
 *
 * Owner: the broker. Bound: `MAX_CLIENTS` that have gone before their messages were stored.
 */
import type { Topic } from "@meshwork/events";
import { decodeEvent, headersForHub, setNewest } from "@meshwork/protocol";
import type { ReceivedMessage, Session } from "../sessions/session.js";
import type { SessionStore } from "../sessions/session-store.js";
import { senderOf } from "../topics/message.js";

const MAX_CLIENTS = 1_000;
/** After a crash, repeated messages are looked for among so many of this node's events. MQTT has 65,535 ids. */
const OWN_EVENTS = 70_000;

export interface ReceivedMessagesOptions {
  readonly topic: Topic;
  readonly store: SessionStore;
  /** Of connected clients. */
  readonly sessions: ReadonlySet<Session>;
}

export class ReceivedMessages {
  readonly #options: ReceivedMessagesOptions;
  /** On their way to the disk, of clients that have gone. */
  readonly #storing = new Map<string, Map<number, ReceivedMessage>>();
  /** By clients and packet ids: the numbers of this node's events. */
  #own: Promise<ReadonlyMap<string, ReadonlyMap<number, number>>> | undefined;

  constructor(options: ReceivedMessagesOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#storing.size;
  }

  /** The client is back. */
  open(session: Session, isPresent: boolean): void {
    const storing = isPresent ? this.#storing.get(session.clientId) : undefined;
    for (const [packetId, message] of storing ?? []) session.received.set(packetId, message);
    this.#storing.delete(session.clientId);
  }

  /** The client goes. */
  close({ clientId, isLasting, received }: Session): void {
    const storing = [...received].filter(([, { n }]) => n === undefined);
    if (isLasting && storing.length > 0) setNewest(this.#storing, clientId, new Map(storing), MAX_CLIENTS);
  }

  /** A message has ended. `n` is the number of its event, or undefined if the hub could not store it. */
  ended(session: Session, packetId: number, message: ReceivedMessage, n: number | undefined): void {
    message.n = n;
    if (n === undefined) this.#refused(session, packetId, message);
    else if (session.isClosed && session.isLasting) this.#storedLate(session.clientId, packetId, n);
  }

  /** A message is stored after its connection has ended. */
  #storedLate(clientId: string, packetId: number, n: number): void {
    const { store } = this.#options;
    this.#storing.get(clientId)?.delete(packetId);
    const record = store.get(clientId);
    if (record !== undefined && record.endedAtMs !== undefined)
      store.save({ ...record, received: [...record.received, [packetId, n]] });
  }

  /** A message cannot be stored. The client may have another session meanwhile, and sends it again. */
  #refused({ clientId, received }: Session, packetId: number, message: ReceivedMessage): void {
    const now = [...this.#options.sessions].find((session) => session.clientId === clientId);
    for (const each of [received, this.#storing.get(clientId), now?.received])
      if (each?.get(packetId) === message) each.delete(packetId);
  }

  /** Adds what the client had sent and not released when its node crashed. */
  async recall(session: Session): Promise<void> {
    const { clientId, received, releasedN } = session;
    this.#own ??= this.#readOwn();
    for (const [packetId, n] of (await this.#own).get(clientId) ?? [])
      if (n > releasedN && !received.has(packetId)) received.set(packetId, { n, isRecalled: true });
    session.mustRecall = false;
  }

  /** All clients come back at the same time, so one reading serves them all. */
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
