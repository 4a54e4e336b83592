/** Runs the steps of one script against a broker, and collects what each client receives. */
import type { NetConnectOpts } from "node:net";
import type { IPublishPacket, Packet } from "mqtt-packet";
import { Connection } from "./connection.js";
import { type Inbox, receivedOf } from "./inbox.js";
import { dropRetainedForGroup, mosquittoMustComplete, stepForMosquitto, TAKEN_OVER } from "./intended-differences.js";
import { Progress } from "./progress.js";
import { GROUP_IDENTIFIER, type Message, type Step, type Subscription, WITNESS } from "./script.js";

/** The name of the inbox that collects all messages of the shared subscription, whichever client receives them. */
export const GROUP = "group";
const SESSION_EXPIRY_SECONDS = 3_600;
const DISCONNECT_WITH_WILL = 0x04;

export interface Broker {
  readonly isMosquitto: boolean;
  addressFor(client: string): NetConnectOpts;
}

export class Player {
  readonly progress = new Progress();
  readonly inboxes = new Map<string, Inbox>();
  readonly #prefix: string;
  readonly #broker: Broker;
  readonly #connections = new Map<string, Connection>();
  /** These clients have joined the shared subscription at some time. */
  readonly #members = new Set<string>();

  constructor(prefix: string, broker: Broker) {
    this.#prefix = prefix;
    this.#broker = broker;
  }

  inboxOf(client: string): Inbox {
    if (!this.inboxes.has(client)) this.inboxes.set(client, { messages: [], answers: [] });
    return this.inboxes.get(client)!;
  }

  isSlow(client: string): boolean {
    return this.#connections.get(client)?.isSlow === true;
  }

  /**
   * Performs one step of a test script. Resolves when the broker has answered the client that performs the step.
   * Messages to other clients may still be on their way.
   */
  async take(scripted: Step): Promise<void> {
    const step = this.#broker.isMosquitto ? stepForMosquitto(scripted) : scripted;
    if (step === undefined) return;
    const connection = this.#connections.get(step.client)!;
    switch (step.do) {
      case "connect":
        return this.#connect(step);
      case "subscribe":
        return this.#subscribe(connection, step);
      case "unsubscribe": {
        const unsubscriptions = step.subscriptions.map((each) => this.#filterOf(each));
        return connection.request([{ cmd: "unsubscribe", unsubscriptions }]);
      }
      case "publish":
        return this.#publish(connection, step.messages);
      case "close":
        return this.#close(connection, step);
      case "hold acknowledgements":
        return connection.holdAcknowledgements();
      case "stop reading":
        return connection.stopReading();
      case "resume":
        return connection.resume();
      case "ignore messages":
        connection.ignoresMessages = true;
        return;
      case "compare group":
        return;
    }
  }

  /**
   * Waits until the broker has nothing more to send. Each client pings the broker, except for clients that the test
   * script has deliberately made slow. This repeats until a round of pings brings no other packets. For Mosquitto, such
   * a round proves that no message is pending, because Mosquitto handles all packets in order on one thread.
   */
  async settle(): Promise<void> {
    const connections = [...this.#connections.values()].filter(({ isSlow }) => !isSlow);
    const count = () => connections.reduce((sum, { packetCount }) => sum + packetCount, 0);
    for (let before = -1; before !== count(); ) {
      before = count();
      await Promise.all(connections.map((connection) => connection.ping()));
    }
  }

  end(): void {
    for (const connection of this.#connections.values()) connection.destroy();
  }

  async #connect({ client, version, cleanStart, isLasting, receiveMaximum, will }: Step & { do: "connect" }) {
    const earlier = this.#connections.get(client);
    // The new connection takes over the client's session, which can make the broker publish the old connection's
    // last-will message. Whether the old connection still receives that message depends on timing, so everything that
    // it receives is ignored from now on.
    if (earlier !== undefined) Object.assign(earlier, { mayClose: true, ignoresMessages: true });
    const { answers } = this.inboxOf(client);
    const connection = new Connection({
      address: this.#broker.addressFor(client),
      progress: this.progress,
      connect: {
        cmd: "connect",
        protocolVersion: version,
        clientId: `${this.#prefix}-${client}`,
        clean: cleanStart,
        keepalive: 0,
        will: will && this.#packetOf(will),
        properties: { sessionExpiryInterval: isLasting ? SESSION_EXPIRY_SECONDS : undefined, receiveMaximum },
      },
      onAnswer: (answer) => answers.push(answer),
      onMessage: (packet) => {
        const message = receivedOf(packet);
        const isShared = version === 5 ? message.identifiers.includes(GROUP_IDENTIFIER) : this.#members.has(client);
        this.inboxOf(isShared ? GROUP : client).messages.push(message);
      },
    });
    this.#connections.set(client, connection);
    await connection.request();
    await earlier?.closed();
    if (this.#broker.isMosquitto && earlier?.version === 5 && !answers.includes(TAKEN_OVER)) answers.push(TAKEN_OVER);
  }

  async #subscribe(connection: Connection, step: Step & { do: "subscribe" }): Promise<void> {
    const isJoining = step.subscriptions.some(({ isShared }) => isShared);
    if (isJoining) this.#members.add(step.client);
    const subscriptions = step.subscriptions.map((each) => ({ ...each, topic: this.#filterOf(each) }));
    const { messages } = this.inboxOf(GROUP);
    const countBefore = messages.length;
    await connection.request([
      { cmd: "subscribe", subscriptions, properties: { subscriptionIdentifier: step.identifier } },
    ]);
    if (!isJoining || !this.#broker.isMosquitto) return;
    await this.settle();
    dropRetainedForGroup(messages, countBefore);
  }

  async #publish(connection: Connection, messages: readonly Message[]): Promise<void> {
    const packets: Packet[] = [];
    for (const message of messages) {
      packets.push(this.#packetOf(message));
      if (this.#broker.isMosquitto && mosquittoMustComplete(message)) await connection.request(packets.splice(0));
    }
    await connection.request(packets);
    await connection.ping();
  }

  async #close(connection: Connection, { client, how, messages, awaitedWill }: Step & { do: "close" }): Promise<void> {
    const packets: Packet[] = messages.map((message) => this.#packetOf(message));
    if (how !== "drop")
      packets.push({ cmd: "disconnect", reasonCode: how === "disconnect" ? 0 : DISCONNECT_WITH_WILL });
    await connection.close(packets);
    this.#connections.delete(client);
    if (awaitedWill === undefined) return;
    const witnessed = this.inboxOf(WITNESS).messages;
    const hasCome = () => witnessed.some(({ payload }) => payload.startsWith(`${awaitedWill}:`));
    await this.progress.until(`the will ${awaitedWill} is published`, hasCome);
  }

  #packetOf({ name, topic, bytes, qos, retain, properties }: Message): IPublishPacket {
    const payload = Buffer.alloc(bytes, `${name}.`);
    return { cmd: "publish", topic: `${this.#prefix}/${topic}`, payload, qos, retain, dup: false, properties };
  }

  #filterOf({ filter, isShared }: Pick<Subscription, "filter" | "isShared">): string {
    return `${isShared ? `$share/${this.#prefix}/` : ""}${this.#prefix}/${filter}`;
  }
}
