/**
 * Manages all MQTT connections of a node. It closes a connection if the client is silent for too long, or has lost its
 * rights.
 *
 * `mqttPart` owns the server and calls `close`. The number of connections is limited by the network listeners that
 * accept them.
 */

import { addressUser, every, setNewest, withoutTokens } from "@meshwork/base";
import { clientOfAddress } from "@meshwork/node/parts";
import type { MqttFigures } from "@meshwork/protocol";
import type { Broker } from "../broker/broker.js";
import { LimitError } from "../limits.js";
import type { Incoming } from "../listeners/incoming.js";
import { Reason } from "../packets/packet.js";
import { type ClientThatLeft, type ConnectedClient, clientThatLeft, countedFiguresOf } from "./client-figures.js";
import { Connection } from "./connection.js";
import type { Logins } from "./logins.js";
import { shown } from "./peer.js";
import { logRefusal } from "./refusal-log.js";

const CHECK_MS = 1_000;
/** If the periodic check runs this much too late, the hub was stalled and could not read from its clients. */
const PAUSE_MS = 500;
/**
 * If a client reconnects, its CONNECT waits up to this long for the hub to process the remaining packets of the earlier
 * connection. This is half of the login timeout.
 */
const TAKEOVER_MS = 5_000;
/** The server remembers this many disconnected clients for the console. */
const MAX_LEFT = 100;

export interface ServerOptions {
  readonly broker: Broker;
  readonly logins: Pick<Logins, "size" | "prepare" | "accessOf">;
}

interface Known {
  readonly connection: Connection;
  readonly address: string;
  /** The rights that the client's user had when the hub last checked the client's subscriptions. */
  rights?: object | undefined;
}

/** Returns a list with the connection's client, or an empty list before the login. */
function clientOf({ connection: { session, sinceMs }, address }: Known): ConnectedClient[] {
  return session === undefined ? [] : [{ session, sinceMs, address }];
}

export class Server {
  readonly #options: ServerOptions;
  readonly #connections = new Set<Known>();
  readonly #byClient = new Map<string, Connection>();
  readonly #left = new Map<string, ClientThatLeft>();
  #stopChecks: (() => void) | undefined;
  #checkedAtMs = 0;

  constructor(options: ServerOptions) {
    this.#options = options;
  }

  sizes(): Record<string, number> {
    const { logins, broker } = this.#options;
    const mqttRefusals = broker.problems.sizeOf("client-refused");
    const mqttClients = this.#byClient.size;
    return { mqttClients, mqttClientsLeft: this.#left.size, mqttPasswords: logins.size, mqttRefusals };
  }

  /** The statistics about MQTT clients that the console shows. */
  figures(count: Parameters<typeof countedFiguresOf>[1]): Promise<MqttFigures> {
    const { clock, store, dispatcher } = this.#options.broker;
    const connected = [...this.#connections].flatMap(clientOf);
    const away = store.away([...this.#byClient.keys()]);
    return countedFiguresOf({ clock, connected, away, left: this.#left, followed: dispatcher.feed.position }, count);
  }

  accept(incoming: Incoming): void {
    const { broker, logins } = this.#options;
    const { stream, address, framing } = incoming;
    let clientId: string | undefined;
    let isNamed = true;
    let who = "";
    const connection: Connection = new Connection({
      stream,
      framing,
      broker,
      stranger: addressUser(clientOfAddress(address)),
      prepareLogin: (connect, share) => {
        who = withoutTokens(`${connect.username ?? ""}/${connect.clientId}`);
        return logins.prepare(connect, share);
      },
      waitForEarlier: (connect) => {
        if (connect.clientId === "" || broker.clock.nowMs() - connection.sinceMs > TAKEOVER_MS) return undefined;
        // If the client asks for the enhanced authentication of MQTT 5, skip the password check below. The hub refuses
        // such a client later, with a specific reason code.
        if (connect.properties.authenticationMethod !== undefined) return undefined;
        const { user } = logins.accessOf(incoming, connect, connect.clientId);
        return this.#byClient.get(`${user}/${connect.clientId}`)?.whileBehind();
      },
      login: (connect, given) => {
        const access = logins.accessOf(incoming, connect, given);
        known.rights = access.rights();
        // If a device replaces its own connection, the new connection does not count a second time against the user's
        // connection limit.
        if (incoming.trust(access.user, this.#byClient.has(`${access.user}/${given}`))) return access;
        throw new LimitError(Reason.serverBusy, "its user has too many connections", "connections");
      },
      onConnected: (id) => {
        clientId = id;
        this.#byClient.get(id)?.end(Reason.sessionTakenOver, "another connection has its client id");
        this.#byClient.set(id, connection);
        this.#left.delete(id);
      },
      onFault: (fault, about) => logRefusal(broker.problems, `MQTT client ${shown(who)} at ${address}`, fault, about),
      onEnd: () => this.#ended(known, clientId, isNamed),
      newClientId: () => {
        isNamed = false;
        return `mesh-${Buffer.from(broker.random.bytes(8)).toString("hex")}`;
      },
    });
    const known: Known = { connection, address };
    this.#connections.add(known);
    if (this.#stopChecks === undefined) this.#beginChecks();
  }

  /**
   * Starts the periodic check of all connections. This is a separate method, because a timer callback created inside
   * `accept` would capture the accepted connection and keep it in memory.
   */
  #beginChecks(): void {
    const { clock } = this.#options.broker;
    this.#checkedAtMs = clock.nowMs();
    // `soon` delays the check of the connections until Node.js has read the bytes that are waiting in the
    // sockets. Otherwise a client whose bytes are still unread could seem silent.
    this.#stopChecks = every(clock, CHECK_MS, () => clock.soon(() => this.#check()));
  }

  #ended(known: Known, clientId: string | undefined, isNamed: boolean): void {
    this.#connections.delete(known);
    if (clientId !== undefined && this.#byClient.get(clientId) === known.connection) {
      this.#byClient.delete(clientId);
      // Do not remember a client whose id the hub has assigned, because that client gets a different id when it
      // reconnects.
      for (const client of isNamed ? clientOf(known) : [])
        setNewest(this.#left, clientId, clientThatLeft(client, this.#options.broker.clock.nowMs()), MAX_LEFT);
    }
    if (this.#connections.size > 0) return;
    this.#stopChecks?.();
    this.#stopChecks = undefined;
  }

  #check(): void {
    const nowMs = this.#options.broker.clock.nowMs();
    const lateMs = nowMs - this.#checkedAtMs - CHECK_MS;
    // The time for which the hub was stalled does not count against the clients' keep-alive. A delay of up to
    // `PAUSE_MS` is not treated as a stall, because normal load causes such delays.
    if (lateMs > PAUSE_MS) for (const { connection } of this.#connections) connection.excuse(lateMs);
    this.#checkedAtMs = nowMs;
    for (const known of this.#connections) {
      const { connection } = known;
      if (connection.isOverdue(nowMs)) connection.end(Reason.keepAliveTimeout, "it was silent for too long");
      else if (!mayStay(known))
        connection.end(Reason.administrativeAction, "its user was removed, has expired, or has lost a right");
      else connection.checkMemory();
    }
  }

  close(): void {
    this.#stopChecks?.();
    for (const { connection } of [...this.#connections]) connection.end(Reason.serverShuttingDown);
  }
}

/** Whether the user exists, and still has the rights for all its subscriptions. */
function mayStay(known: Known): boolean {
  const { access, session } = known.connection;
  const rights = access?.rights();
  if (access === undefined || rights === known.rights) return true;
  known.rights = rights;
  return (
    rights !== undefined && [...session!.subscriptions.values()].every(({ filter }) => access.maySubscribe(filter))
  );
}
