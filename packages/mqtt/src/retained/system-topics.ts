/**
 * Provides the topics below `$SYS`, which report a hub's statistics and the state of the other hubs that it knows. They
 * behave like retained messages, but exist only at this hub and are never stored.
 *
 * `Broker` owns this object and calls `close`. It holds a fixed list of topics, plus one topic for each known hub.
 */
import { every } from "@meshwork/base";
import type { NodeDirectory } from "@meshwork/node";
import { keyMatcher } from "@meshwork/protocol";
import { readRecord } from "../sessions/session-record.js";
import type { Message } from "../topics/message.js";
import { StoredValues, type StoredValuesOptions, type Value } from "../topics/stored-values.js";

/** The interval at which the `$SYS` topics are updated, the same as in Mosquitto. */
const UPDATE_MS = 10_000;
const DAY_MS = 86_400_000;
/** Other hubs forget a hub that has not run for this long. */
const KNOWN_MS = 90 * DAY_MS;
const MAX_HUBS = 10_000;

/**
 * Whether clients are forbidden to publish to this topic. Below `$SYS`, they may publish only to the topic on which
 * another broker's bridge reports its connection state.
 */
export const isReserved = (topic: string): boolean =>
  topic[0] === "$" && /^\$(SYS|share)(\/|$)/.test(topic) && !/^\$SYS\/broker\/connection\/[^/]+\/state$/.test(topic);

export interface SystemTopicsOptions extends Pick<StoredValuesOptions, "clock" | "self" | "onError"> {
  /** Each hub stores its name in this topic. */
  readonly sessions: StoredValuesOptions["topic"];
  readonly name: string;
  readonly directory: Pick<NodeDirectory, "entries" | "onChange">;
  /** Returns the topics below `$SYS/broker`. */
  readonly figures: () => Readonly<Record<string, string | number>>;
  readonly announce: (message: Message) => void;
  /** Called when a hub has stored its name, which it does at its first start. */
  readonly onHub: () => void;
}

export class SystemTopics {
  readonly #options: SystemTopicsOptions;
  readonly #hubs: StoredValues;
  #texts = new Map<string, string>();
  #renewedAtMs = Number.NEGATIVE_INFINITY;
  #stop = () => {};

  constructor(options: SystemTopicsOptions) {
    const { sessions: topic, clock, self, onError } = options;
    const onChange = (key: string, value: Value) => {
      if (this.#hubs.take(key, value) === undefined) return;
      this.update();
      options.onHub();
    };
    this.#options = options;
    this.#hubs = new StoredValues({
      topic,
      clock,
      self,
      onError,
      filter: "+/hub",
      maxKeys: MAX_HUBS,
      waitMs: 0,
      onChange,
    });
  }

  async start(): Promise<void> {
    await this.#hubs.start();
    const stopUpdates = every(this.#options.clock, UPDATE_MS, () => this.update());
    const stopListening = this.#options.directory.onChange(({ kind }) => kind === "updated" || this.update());
    this.#stop = () => {
      stopUpdates();
      stopListening();
    };
    this.update();
  }

  /** Recomputes the `$SYS` topics, and sends the changed values to subscribers. */
  update(): void {
    const { name, figures, announce } = this.#options;
    const before = this.#texts;
    const ofBroker = Object.entries(figures()).map(([topic, value]) => [`$SYS/broker/${topic}`, `${value}`] as const);
    this.#renewName();
    this.#texts = new Map([...ofBroker, ["$SYS/meshwork/name", name], ...this.#statesOfHubs()]);
    for (const [topic, text] of this.#texts) if (before.get(topic) !== text) announce(messageOf(topic, text));
    for (const topic of before.keys()) if (!this.#texts.has(topic)) announce(messageOf(topic, ""));
  }

  #renewName(): void {
    const { self, name, clock } = this.#options;
    const expiresAtMs = clock.wallMs() + KNOWN_MS;
    const known = this.#hubs.get(`${self}/hub`);
    const isCurrent = nameIn(known?.body) === name && Math.abs(expiresAtMs - (known?.expiresAtMs ?? 0)) < DAY_MS;
    // Store this hub's name at most once per `UPDATE_MS`. If the write fails, for example on a full disk, a later
    // update of the `$SYS` topics retries it.
    if (isCurrent || clock.nowMs() - this.#renewedAtMs < UPDATE_MS) return;
    this.#renewedAtMs = clock.nowMs();
    this.#hubs.set(`${self}/hub`, { body: Buffer.from(JSON.stringify({ version: 1, name })), expiresAtMs }, () => {});
  }

  *#statesOfHubs(): Generator<readonly [topic: string, text: string]> {
    const { name: ownName, directory } = this.#options;
    const alive = new Set(directory.entries().map(({ id }) => id));
    const topicOf = (name: string) => `$SYS/meshwork/hubs/${name}/state`;
    for (const [key, { body, id }] of this.#hubs.entries()) {
      const node = key.slice(0, key.indexOf("/"));
      const name = nameIn(body);
      // Accept a hub's name only if the event's key begins with the id of the event's writer. Any node can append
      // events with any key, and could otherwise pose as another hub.
      if (name !== undefined && id.startsWith(`${node}/`))
        yield [topicOf(name), alive.has(node) ? "online" : "offline"];
    }
    yield [topicOf(ownName), "online"];
  }

  /** Whether this hub reaches every hub that it knows. */
  get reachesAllHubs(): boolean {
    return [...this.#statesOfHubs()].every(([, state]) => state === "online");
  }

  matching(filter: string): Message[] {
    const isMeant = keyMatcher(filter);
    return [...this.#texts].flatMap(([topic, text]) => (isMeant(topic) ? messageOf(topic, text) : []));
  }

  close(): Promise<void> {
    this.#stop();
    return this.#hubs.close();
  }
}

function nameIn(body: Uint8Array | undefined): string | undefined {
  const { name } = readRecord<{ readonly version: 1; readonly name: unknown }>(body) ?? {};
  return typeof name === "string" && /^[\w.-]{1,200}$/.test(name) ? name : undefined;
}

function messageOf(topic: string, text: string): Message {
  const payload = Buffer.from(text);
  return { topic, payload, qos: 0, retain: true, expiresAtMs: undefined, sender: undefined, properties: {} };
}
