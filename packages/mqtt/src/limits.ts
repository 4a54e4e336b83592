/**
 * The limits of a hub. An operator changes them with `--mqtt-limit`. When a limit is exceeded, the hub's error message
 * names that limit.
 */
import { listItems, MeshError, type PoolName, type Quantity, readQuantity, type Share } from "@meshwork/base";
import { PacketError, Reason } from "./packets/packet.js";

const MIB = 2 ** 20;

export interface HubLimits {
  readonly connections: number;
  /** The maximum number of subscriptions of one client. */
  readonly subscriptions: number;
  readonly sharedSubscriptions: number;
  readonly packetBytes: number;
  /** The number of messages with QoS 1 and 2 that a client may send before the first one is confirmed. */
  readonly unconfirmedMessages: number;
  readonly topicAliases: number;
  /** The maximum number and total size of the messages that are queued in memory for a slow client. */
  readonly queuedMessages: number;
  readonly queuedBytes: number;
  readonly retainedMessages: number;
  readonly retainedBytes: number;
  /** The maximum number of persistent sessions of one user. */
  readonly sessions: number;
  readonly sessionDays: number;
  /** The interval at which a busy hub writes QoS 0 messages to its log. */
  readonly batchMs: number;
}

export type LimitName = keyof HubLimits;

type Row = readonly [kind: Quantity, usual: number, min: number, max: number];

const TABLE: Readonly<Record<LimitName, Row>> = {
  connections: ["whole", 2_000, 2, 1_000_000],
  subscriptions: ["whole", 10_000, 1, 1_000_000],
  // The maximum is 1,000, because a node takes part in at most 1,000 groups.
  sharedSubscriptions: ["whole", 200, 1, 1_000],
  // The maximum stays well below the 64 MiB of pending writes that a log accepts.
  packetBytes: ["bytes", 4 * MIB, 1_024, 32 * MIB],
  unconfirmedMessages: ["whole", 1_000, 1, 10_000],
  topicAliases: ["whole", 10, 0, 1_000],
  queuedMessages: ["whole", 10_000, 1, 10_000_000],
  queuedBytes: ["bytes", 8 * MIB, 1_024, 1_024 * MIB],
  retainedMessages: ["whole", 200_000, 1, 10_000_000],
  retainedBytes: ["bytes", 256 * MIB, 1_024, 16_384 * MIB],
  sessions: ["whole", 1_000, 1, 100_000],
  sessionDays: ["days", 30, 1, 3_650],
  batchMs: ["ms", 2_000, 0, 60_000],
};

const NAMES = Object.keys(TABLE) as LimitName[];

export const USUAL_LIMITS = Object.fromEntries(NAMES.map((name) => [name, TABLE[name][1]])) as unknown as HubLimits;

/** Turns `packetBytes` into `packet-bytes`. */
const flagOf = (name: string): string => name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

/**
 * Parses the limits from an object, or from a list such as `subscriptions=20000,packet-bytes=16MiB`. Throws
 * MESH_E_BAD_OPTION.
 */
export function readLimits(given: Readonly<Record<string, number | string>> | string = {}): HubLimits {
  const pairs = typeof given === "string" ? listItems(given).map((item) => item.split("=")) : Object.entries(given);
  const limits = { ...USUAL_LIMITS };
  for (const [key = "", text = ""] of pairs) {
    const bad = (wanted: string) => {
      const shown = JSON.stringify(`${key}=${text}`.slice(0, 200));
      return new MeshError("MESH_E_BAD_OPTION", `--mqtt-limit (MESH_MQTT_LIMITS) has ${shown}; ${wanted}`);
    };
    const name = NAMES.find((each) => each.toLowerCase() === key.trim().toLowerCase().replace(/[-_]/g, ""));
    if (name === undefined) throw bad(`the limits are ${NAMES.map(flagOf).join(", ")}`);
    const [kind, , min, max] = TABLE[name];
    const value = readQuantity(kind, String(text), min, max);
    if (typeof value !== "number") throw bad(`it must be ${value.wanted}`);
    limits[name] = value;
  }
  return limits;
}

/** This error is thrown when a client reaches a limit that the operator can raise. */
export class LimitError extends PacketError {
  readonly limit: LimitName;

  constructor(reason: number, what: string, limit: LimitName) {
    super(reason, `${what}; --mqtt-limit ${flagOf(limit)}=… allows more`);
    this.limit = limit;
  }
}

/** Returns the error for a user who has used up its share of a pool. No `--mqtt-limit` can raise such a limit. */
export const noRoom = (share: Share, pool: PoolName, amount?: number): PacketError =>
  new PacketError(Reason.quotaExceeded, share.refusal(pool, amount).detail!);

/** Says why a client or its message was refused. */
export type Fault = string | Error;
