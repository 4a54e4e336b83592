/**
 * Builds the statistics about a node's MQTT clients for the console. They contain the number of clients, and details of
 * the clients that have problems or are most active.
 */
import { type Events, type HostClock, mqttMatcher } from "@meshwork/events";
import { type Position, positionFromText } from "@meshwork/log";
import { headersForHub, type MqttClientFigures, type MqttFigures } from "@meshwork/protocol";
import { letsMessagesWait } from "../broker/mailboxes.js";
import { parseShared } from "../packets/filters.js";
import { userOf } from "../sessions/client-id.js";
import type { Session } from "../sessions/session.js";
import { readRecord, type SessionRecord } from "../sessions/session-record.js";
import { qosIn } from "../topics/message.js";

/** The most MQTT clients that the console lists. The same limit applies to a topic's HTTP clients. */
const MAX_CLIENTS = 20;
/** Client ids and topic names are cut to this length, because they can have 65,535 bytes. */
const MAX_CHARS = 80;
/** If a session has more subscriptions than this, all events count as its backlog, because matching would be slow. */
const MAX_MATCHED = 32;

type Counter = ReturnType<Events["backlogCounter"]>;
type Consumer = Parameters<Counter>[0][number];
/** Collects the backlog of a session that is behind. `filters` is undefined if the subscriptions are not all known. */
type OnBehind = (figures: MqttClientFigures, done: Position, filters: readonly string[] | undefined) => void;

export interface ConnectedClient {
  readonly session: Session;
  /** The time at which the client connected, by the monotonic clock. */
  readonly sinceMs: number;
  readonly address: string;
}

/** What the hub remembers about a client after the client's connection has ended. */
export interface ClientThatLeft extends Pick<ConnectedClient, "address"> {
  readonly atMs: number;
  readonly published: Session["published"];
  readonly isLasting: boolean;
}

export interface ClientsSource {
  readonly clock: HostClock;
  readonly connected: readonly ConnectedClient[];
  /**
   * The encoded state of each persistent session whose client is offline. The most recently disconnected client comes
   * first.
   */
  readonly away: readonly Uint8Array[];
  /** The clients that have disconnected, by client id, the most recent last. */
  readonly left: ReadonlyMap<string, ClientThatLeft>;
  /** The position up to which the hub has dispatched new events to its subscribers. */
  readonly followed: Position;
}

export function clientThatLeft({ session, address }: ConnectedClient, atMs: number): ClientThatLeft {
  const { published, isLasting } = session;
  const topic = cut(published.topic);
  return { address, atMs, published: { ...published, topic }, isLasting };
}

/** Like `figuresOf`, but `behind` counts only the messages that each client will get. */
export async function countedFiguresOf(source: ClientsSource, count: Counter): Promise<MqttFigures> {
  const consumers = new Map<MqttClientFigures, Consumer>();
  const figures = figuresOf(source, (client, done, filters) => {
    const isAway = client.awayMs !== undefined;
    const matches = filters === undefined || filters.length > MAX_MATCHED ? () => true : mqttMatcher(filters);
    // Messages with QoS 0 do not wait for a client that is away.
    const wants: Consumer["wants"] = (labels) => matches(labels) && !(isAway && qosIn(headersForHub(labels)) === 0);
    consumers.set(client, {
      id: JSON.stringify([client.user, client.id, isAway, filters?.slice(0, MAX_MATCHED + 1)]),
      done,
      wants,
    });
  });
  const counts = await count([...consumers.values()]).catch(() => undefined);
  const behindOf = (client: MqttClientFigures) => counts?.get(consumers.get(client)?.id ?? "")?.events ?? client.behind;
  return { ...figures, clients: figures.clients.map((client) => ({ ...client, behind: behindOf(client) })) };
}

/**
 * Builds the statistics about this hub's MQTT clients. The result lists at most `MAX_CLIENTS` clients. Up to half of
 * that list is reserved for offline clients that have a persistent session.
 */
export function figuresOf(source: ClientsSource, onBehind: OnBehind = () => {}): MqttFigures {
  const { clock, connected, away, left } = source;
  const waiting = away.slice(0, Math.max(MAX_CLIENTS / 2, MAX_CLIENTS - connected.length));
  const here = [...connected].sort(byTrouble).slice(0, MAX_CLIENTS - waiting.length);
  const gone = [...left].filter(([, { isLasting, published }]) => !isLasting && published.count > 0).reverse();
  return {
    connected: connected.length,
    away: away.length,
    clients: [
      ...here.map((client) => {
        const [figures, { behind, subscriptions }] = [figuresOfConnected(client, source), client.session];
        if (figures.behind === 0) return figures;
        const filters = [...subscriptions.values()].map(({ filter }) => filter);
        onBehind(
          figures,
          behind!.copy(),
          filters.filter((filter) => parseShared(filter) === undefined),
        );
        return figures;
      }),
      ...waiting.flatMap((body) => {
        const record = readRecord<SessionRecord>(body);
        if (record === undefined) return [];
        const figures = figuresOfAway(record, source);
        const filters = record.subscriptions.filter(letsMessagesWait).map(({ filter }) => filter);
        if (figures.behind > 0)
          onBehind(figures, positionFromText(record.position), record.pages ? undefined : filters);
        return [figures];
      }),
      ...gone.slice(0, MAX_CLIENTS - here.length - waiting.length).map((each) => figuresOfGone(each, clock)),
    ],
  };
}

/**
 * Sorts clients by three criteria. Clients that lag behind the log come first. Next come the clients with the most
 * dropped or unconfirmed messages, and then the clients that published most recently.
 */
function byTrouble({ session: one }: ConnectedClient, { session: other }: ConnectedClient): number {
  const behind = Number(other.behind !== undefined) - Number(one.behind !== undefined);
  const open = other.dropped + other.outbox.size - one.dropped - one.outbox.size;
  return behind || open || other.published.atMs - one.published.atMs;
}

function figuresOfConnected(
  { session, sinceMs, address }: ConnectedClient,
  { clock, followed }: ClientsSource,
): MqttClientFigures {
  const { clientId, published, subscriptions, outbox, behind, dropped } = session;
  return {
    ...namesIn(clientId),
    address,
    connectedMs: ageOf(sinceMs, clock),
    subscriptions: subscriptions.size,
    ...publishedBy(published, clock),
    unconfirmed: outbox.size,
    behind: behind?.countDistinctLacking(followed) ?? 0,
    lost: dropped,
  };
}

function figuresOfAway(record: SessionRecord, { clock, left, followed }: ClientsSource): MqttClientFigures {
  const { clientId, endedAtMs = clock.wallMs(), subscriptions, pages = 0, packetIds, retained, position } = record;
  return {
    ...namesIn(clientId),
    awayMs: Math.max(0, clock.wallMs() - endedAtMs),
    subscriptions: record.subscriptionCount ?? subscriptions.length,
    ...publishedBy(left.get(clientId)?.published, clock),
    unconfirmed: packetIds.length + retained.length,
    behind:
      pages > 0 || subscriptions.some(letsMessagesWait) ? positionFromText(position).countDistinctLacking(followed) : 0,
    lost: 0,
  };
}

function figuresOfGone(
  [clientId, { address, atMs, published }]: readonly [string, ClientThatLeft],
  clock: HostClock,
): MqttClientFigures {
  const nothing = { subscriptions: 0, unconfirmed: 0, behind: 0, lost: 0 };
  return { ...namesIn(clientId), address, leftMs: ageOf(atMs, clock), ...publishedBy(published, clock), ...nothing };
}

function publishedBy(
  published: Session["published"] | undefined,
  clock: HostClock,
): Pick<MqttClientFigures, "published" | "topic" | "idleMs"> {
  if (published === undefined || published.count === 0) return { published: 0 };
  return { published: published.count, topic: cut(published.topic), idleMs: ageOf(published.atMs, clock) };
}

function namesIn(clientId: string): Pick<MqttClientFigures, "id" | "user"> {
  return { id: cut(clientId.slice(clientId.indexOf("/") + 1)), user: userOf(clientId) || undefined };
}

const ageOf = (atMs: number, clock: HostClock): number => Math.round(clock.nowMs() - atMs);

const cut = (text: string): string =>
  text.length <= MAX_CHARS ? text : `${text.slice(0, MAX_CHARS - 1).replace(/[\ud800-\udbff]$/, "")}…`;
