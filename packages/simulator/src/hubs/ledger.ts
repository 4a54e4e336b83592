/** Records what the devices have sent and received. The judges read only these records, and nothing inside a hub. */
import type { Qos } from "@meshwork/mqtt/hub";
import type { Hub } from "./hub.js";
import type { Wire } from "./wire.js";
import { NEVER } from "./world.js";

/** Each kind of message has its own first level in its MQTT topic. */
export const FILTERS = { plain: "m/#", retained: "r/#", wills: "w/#", shared: "$share/checks/s/#" } as const;

export interface Content {
  readonly topic: string;
  readonly qos: Qos;
  readonly retain: boolean;
  /** A deletion has no payload, so a subscriber cannot tell which deletion it has got. */
  readonly isDeletion?: boolean;
}

export interface Habits {
  readonly id: string;
  readonly version: 4 | 5;
  readonly isPersistent: boolean;
  readonly keepAliveSeconds: number;
  readonly latencyMs: number;
  /** How long the device takes to acknowledge a message. */
  readonly slowMs: number;
  readonly receiveMaximum: number;
  /** Whether the device takes the lowest free packet id, instead of counting up. */
  readonly reusesIds: boolean;
  readonly filters: Readonly<Record<string, Qos>>;
  /** If the will is retained, the device replaces it with another retained message each time it connects. */
  readonly will?: (Content & { readonly delayMs: number }) | undefined;
}

/** What the judges know of a `Client`. */
export interface Device {
  readonly name: string;
  readonly hub: Hub;
  readonly habits: Habits;
  readonly wires: readonly Wire[];
  readonly visit: Visit | undefined;
  readonly isReady: boolean;
}

export interface Message extends Content {
  readonly serial: number;
  readonly payload: string;
  readonly from: Device;
  /** When the message was first sent. For a will, it is the time of the CONNECT. */
  readonly sentMs: number;
  /** The connections on which the message was sent. */
  readonly wires: Wire[];
  lastSentMs: number;
  acknowledgedMs: number;
  isRefused: boolean;
  /** Set if the message is a will. */
  readonly delayMs: number | undefined;
  readonly receipts: Receipt[];
}

/** A message that a client has passed to its application. */
export interface Receipt {
  readonly client: Device;
  readonly wire: Wire;
  readonly topic: string;
  /** Undefined for a deletion. */
  readonly message: Message | undefined;
  readonly qos: Qos;
  /** Whether the hub has sent a retained message because the client has subscribed. */
  readonly isStored: boolean;
  /** When the hub sent the message. */
  readonly atMs: number;
  /** When the client's PUBACK or PUBREC reached the hub. */
  confirmedMs: number;
}

/** A subscription lasts from its SUBACK until the client asks to end it, or learns that its session is gone. */
export interface Subscription {
  readonly client: Device;
  readonly wire: Wire;
  readonly filter: string;
  readonly qos: Qos;
  /** When the client sent the SUBSCRIBE. */
  readonly askedMs: number;
  /** When the hub sent the SUBACK. */
  readonly fromMs: number;
  untilMs: number;
}

/** One attempt of a client to connect. */
export interface Visit {
  readonly client: Device;
  readonly wire: Wire;
  readonly isClean: boolean;
  readonly will: Message | undefined;
  /** When the client's DISCONNECT reached the hub. */
  goodbyeMs: number;
}

/** A client that has connected for a moment, to see which retained messages its hub has. */
export interface Probe {
  readonly client: Device;
  readonly atMs: number;
  /** False if the hub has not answered in time. */
  readonly isComplete: boolean;
}

export class Ledger {
  /** The index of a message is its serial number. */
  readonly messages: Message[] = [];
  readonly receipts: Receipt[] = [];
  /** The receipts, and the repeated messages with QoS 2 that a client has ignored. */
  readonly arrivals: Receipt[] = [];
  readonly subscriptions: Subscription[] = [];
  readonly visits: Visit[] = [];
  readonly probes: Probe[] = [];

  add(from: Device, content: Content, sentMs: number, delayMs?: number): Message {
    const serial = this.messages.length;
    // The faults that damage a disk recognise an event by this field.
    const payload = content.isDeletion ? "" : `{"serial":${serial}}`;
    const state = { wires: [], lastSentMs: sentMs, acknowledgedMs: NEVER, isRefused: false, receipts: [] };
    const message = { ...content, serial, payload, from, sentMs, delayMs, ...state };
    this.messages.push(message);
    return message;
  }

  withPayload(payload: string): Message | undefined {
    return payload === "" ? undefined : this.messages[JSON.parse(payload).serial];
  }
}

/** The filters of the simulation either name one MQTT topic, or end with `#`. */
export const matches = (filter: string, topic: string): boolean =>
  filter.endsWith("#") ? topic[0] === filter.at(-3) : filter === topic;

export function describe({ serial, topic, qos, retain, isDeletion, from, delayMs }: Message): string {
  const kind = isDeletion ? "deletion" : `${retain ? "retained " : ""}${delayMs === undefined ? "message" : "will"}`;
  return `${kind} #${serial} (${topic}, QoS ${qos}, from ${from.name})`;
}
