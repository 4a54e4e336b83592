/**
 * The MQTT session of one device at one hub. The client follows the standard: it reconnects while it is awake, resends
 * unacknowledged packets, and ignores a repeated message with QoS 2. A device that moves uses another client, because
 * the same client id at another hub is a different client.
 */
import type { Packet, Qos } from "@meshwork/mqtt/hub";
import type { Hub } from "./hub.js";
import {
  type Content,
  type Device,
  describe,
  type Habits,
  type Ledger,
  type Message,
  type Receipt,
  type Visit,
} from "./ledger.js";
import { type Answer, Wire } from "./wire.js";
import type { HubWorld } from "./world.js";
import { NEVER } from "./world.js";

const SESSION_SECONDS = 86_400;

export class Client implements Device {
  readonly name: string;
  readonly hub: Hub;
  readonly habits: Habits;
  /** The hub's answers to the client's attempts to resume a session that has begun at `begunMs`. */
  readonly resumptions: { readonly begunMs: number; readonly atMs: number; readonly isLost: boolean }[] = [];
  /** The client's messages that the hub has not completely acknowledged, by packet id. */
  readonly inFlight = new Map<number, Message>();
  /** All connections that the client has opened. */
  readonly wires: Wire[] = [];
  isAwake = false;
  isConnected = false;
  visit: Visit | undefined;
  readonly #world: HubWorld;
  readonly #ledger: Ledger;
  readonly #wanted: Map<string, Qos>;
  /** The filters whose SUBSCRIBE or UNSUBSCRIBE has no answer yet. */
  readonly #changing = new Map<string, { readonly packetId: number; readonly askedMs: number } | undefined>();
  /** The messages with QoS 2 that await their PUBREL. */
  readonly #received = new Set<number>();
  #begunMs: number | undefined;
  #startsClean = false;
  #lastId = 0;
  #cancelTimer = () => {};

  constructor(world: HubWorld, ledger: Ledger, hub: Hub, habits: Habits) {
    this.name = `${habits.id}@${hub.name}`;
    this.hub = hub;
    this.habits = habits;
    this.#world = world;
    this.#ledger = ledger;
    this.#wanted = new Map(Object.entries(habits.filters));
  }

  /** Whether the client is connected, and all its subscriptions are acknowledged. */
  get isReady(): boolean {
    return this.isConnected && this.#changing.size === 0;
  }

  wake(): void {
    this.isAwake = true;
    if (this.visit === undefined) this.#connect();
  }

  /** Ends the connection. A client that is awake connects again. */
  leave(how: "goodbye" | "close" | "reset" | "silence"): void {
    const { visit } = this;
    const { random } = this.#world;
    if (visit !== undefined) this.#log(`leaves: ${how}`);
    if (how === "goodbye")
      visit?.wire.send({ type: "disconnect", reason: 0 }, () => {
        visit.goodbyeMs = this.#world.nowMs;
      });
    visit?.wire.leave(how === "goodbye" ? "close" : how);
    this.visit = undefined;
    this.isConnected = false;
    this.#after(random.int(random.pick([20, 1_000, 4_000])), () => this.isAwake && this.#connect());
  }

  /** Makes the next connection begin a new session. Only MQTT 5 can do that and keep the new session. */
  startClean(): void {
    if (this.habits.version !== 5 || !this.isConnected) return;
    this.#startsClean = true;
    this.#endSubscriptions();
    this.leave("reset");
  }

  publish(content: Content): void {
    if (!this.isConnected) return;
    const message = this.#ledger.add(this, content, this.#world.nowMs);
    const packetId = message.qos === 0 ? undefined : this.#newId();
    if (packetId !== undefined) this.inFlight.set(packetId, message);
    this.#sendMessage(message, packetId);
  }

  /** Ends the subscription if the client has it, and otherwise subscribes. */
  toggle(filter: string, qos: Qos): void {
    if (!this.isReady) return;
    if (this.#wanted.delete(filter)) this.#endSubscriptions(filter);
    else this.#wanted.set(filter, qos);
    this.#sendChange(filter);
  }

  #connect(): void {
    const world = this.#world;
    const { port } = this.hub;
    const { id, version, isPersistent, keepAliveSeconds, latencyMs, receiveMaximum, will: last } = this.habits;
    if (port === undefined) return void this.#after(world.random.int(2_000), () => this.isAwake && this.#connect());
    const onClosed = () => this.leave("close");
    const wire = new Wire({ world, port, version, latencyMs, onClosed, onAnswer: (answer) => this.#take(answer) });
    const will = last && world.phase === "faults" ? this.#ledger.add(this, last, world.nowMs, last.delayMs) : undefined;
    const isClean = !isPersistent || this.#startsClean;
    for (const wires of [this.wires, will?.wires]) wires?.push(wire);
    this.visit = { client: this, wire, isClean, will, goodbyeMs: NEVER };
    this.#ledger.visits.push(this.visit);
    this.#log(`connects${isClean ? " clean" : ""}${will ? ` with ${describe(will)}, delay ${will.delayMs}` : ""}`);
    wire.send({
      ...{ type: "connect", version, clientId: id, cleanStart: isClean, keepAliveSeconds },
      ...{ username: undefined, password: undefined },
      properties: { sessionExpiryInterval: isPersistent ? SESSION_SECONDS : 0, receiveMaximum },
      will: will && {
        ...will,
        payload: Buffer.from(will.payload),
        properties: { willDelayInterval: will.delayMs! / 1_000 },
      },
    });
    this.#keepAlive();
  }

  #keepAlive(): void {
    this.#after(800 * this.habits.keepAliveSeconds, () => {
      if (!this.isConnected) return this.leave("reset");
      this.#send({ type: "pingreq" });
      this.#keepAlive();
    });
  }

  #take(answer: Answer): void {
    const { type, packetId, reason } = answer;
    if (type !== "publish" && type !== "pingresp")
      this.#log(`gets ${type} ${type === "connack" ? answer.isPresent : packetId}${reason > 2 ? `, ${reason}` : ""}`);
    if (type === "connack" && reason === 0) this.#connected(answer);
    else if (type === "publish") this.#receive(answer);
    else if (type === "puback" || type === "pubrec") this.#acknowledged(answer);
    else if (type === "pubcomp") this.inFlight.delete(packetId);
    else if (type === "suback" || type === "unsuback") this.#changed(answer);
    else if (type === "pubrel") {
      this.#received.delete(packetId);
      this.#send({ type: "pubcomp", packetId, reason: 0 });
    }
  }

  #connected({ isPresent, writtenMs }: Answer): void {
    const { isClean, will } = this.visit!;
    this.isConnected = true;
    this.#startsClean = false;
    if (!isClean && this.#begunMs !== undefined)
      this.resumptions.push({ begunMs: this.#begunMs, atMs: writtenMs, isLost: !isPresent });
    if (!isPresent || this.#begunMs === undefined) {
      this.#begunMs = writtenMs;
      this.#endSubscriptions();
      for (const each of [this.inFlight, this.#received, this.#changing]) each.clear();
      for (const filter of this.#wanted.keys()) this.#changing.set(filter, undefined);
    }
    for (const [packetId, message] of this.inFlight)
      if (message.acknowledgedMs === NEVER) this.#sendMessage(message, packetId);
      else this.#send({ type: "pubrel", packetId, reason: 0 });
    for (const filter of this.#changing.keys()) this.#sendChange(filter);
    if (will?.retain && this.#world.phase === "faults") this.publish({ topic: will.topic, qos: 1, retain: true });
  }

  #sendMessage(message: Message, packetId: number | undefined): void {
    const { topic, qos, retain, wires } = message;
    const dup = wires.push(this.visit!.wire) > 1;
    message.lastSentMs = this.#world.nowMs;
    this.#log(`${dup ? "resends" : "publishes"} ${describe(message)} as ${packetId}`);
    const payload = Buffer.from(message.payload);
    this.#send({ type: "publish", topic, payload, qos, retain, dup, packetId, properties: {} });
  }

  #acknowledged({ type, packetId, reason, writtenMs }: Answer): void {
    const message = this.inFlight.get(packetId);
    if (message === undefined) return;
    if (reason >= 0x80) message.isRefused = true;
    else message.acknowledgedMs = Math.min(message.acknowledgedMs, writtenMs);
    if (type === "pubrec" && !message.isRefused) this.#send({ type: "pubrel", packetId, reason: 0 });
    else this.inFlight.delete(packetId);
  }

  #receive({ topic, payload, qos, retain, packetId, writtenMs }: Answer): void {
    const { wire } = this.visit!;
    const message = this.#ledger.withPayload(payload);
    const isRepeat = qos === 2 && this.#received.has(packetId);
    const receipt: Receipt = {
      ...{ client: this, wire, topic, message, qos },
      ...{ isStored: retain, atMs: writtenMs, confirmedMs: NEVER },
    };
    const what = `${retain ? "stored " : ""}${message ? `#${message.serial}` : "a deletion"} (${topic}, QoS ${qos})`;
    this.#log(`${isRepeat ? "ignores" : "gets"} ${what} as ${packetId}`);
    this.#ledger.arrivals.push(receipt);
    if (!isRepeat) for (const list of [this.#ledger.receipts, message?.receipts]) list?.push(receipt);
    if (qos === 0) return;
    if (qos === 2) this.#received.add(packetId);
    const confirm = () => {
      if (this.visit?.wire !== wire) return;
      wire.send({ type: qos === 1 ? "puback" : "pubrec", packetId, reason: 0 }, () => {
        receipt.confirmedMs = this.#world.nowMs;
      });
    };
    if (this.habits.slowMs === 0) confirm();
    else this.#world.mesh.clock.after(this.habits.slowMs, confirm);
  }

  #sendChange(filter: string): void {
    const qos = this.#wanted.get(filter);
    const packetId = this.#newId();
    this.#changing.set(filter, { packetId, askedMs: this.#world.nowMs });
    this.#log(`${qos === undefined ? "unsubscribes from" : `subscribes with QoS ${qos} to`} ${filter} as ${packetId}`);
    if (qos === undefined) return void this.#send({ type: "unsubscribe", packetId, filters: [filter], properties: {} });
    const subscription = { filter, qos, noLocal: false, retainAsPublished: false, retainHandling: 0 } as const;
    this.#send({ type: "subscribe", packetId, subscriptions: [subscription], properties: {} });
  }

  #changed({ type, packetId, reason, writtenMs: fromMs }: Answer): void {
    const [filter, change] = [...this.#changing].find(([, each]) => each?.packetId === packetId)!;
    this.#changing.delete(filter);
    if (type === "unsuback") return;
    const subscription = { client: this, wire: this.visit!.wire, filter, qos: reason as Qos };
    if (reason >= 0x80) this.#wanted.delete(filter);
    else this.#ledger.subscriptions.push({ ...subscription, askedMs: change!.askedMs, fromMs, untilMs: NEVER });
  }

  #endSubscriptions(only?: string): void {
    for (const each of this.#ledger.subscriptions)
      if (each.client === this && each.filter === (only ?? each.filter))
        each.untilMs = Math.min(each.untilMs, this.#world.nowMs);
  }

  #newId(): number {
    const isTaken = (id: number) =>
      this.inFlight.has(id) || [...this.#changing.values()].some((each) => each?.packetId === id);
    if (this.habits.reusesIds) this.#lastId = 0;
    do this.#lastId++;
    while (isTaken(this.#lastId));
    return this.#lastId;
  }

  #send(packet: Packet): void {
    this.visit!.wire.send(packet);
  }

  /** The client has one timer, either for its next ping or for its next attempt to connect. */
  #after(ms: number, run: () => void): void {
    this.#cancelTimer();
    this.#cancelTimer = this.#world.mesh.clock.after(ms, run);
  }

  #log(text: string): void {
    this.#world.log(`${this.name} ${text}`);
  }
}
