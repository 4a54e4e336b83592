/** The packets of MQTT 3.1, 3.1.1 and 5, as plain objects. Names are those of the standard. */

/** The protocol level of CONNECT: 3 is MQTT 3.1, 4 is 3.1.1. */
export type Version = 3 | 4 | 5;
export type Qos = 0 | 1 | 2;

/** The properties of all packet types. `properties.ts` lists which of them each type may have. */
export interface Properties {
  readonly payloadFormatIndicator?: number;
  readonly messageExpiryInterval?: number;
  readonly contentType?: string;
  readonly responseTopic?: string;
  readonly correlationData?: Uint8Array;
  /** The identifiers of subscriptions. A PUBLISH to a client can have several. */
  readonly subscriptionIdentifiers?: readonly number[];
  readonly sessionExpiryInterval?: number;
  readonly assignedClientIdentifier?: string;
  readonly serverKeepAlive?: number;
  readonly authenticationMethod?: string;
  readonly authenticationData?: Uint8Array;
  readonly requestProblemInformation?: number;
  readonly willDelayInterval?: number;
  readonly requestResponseInformation?: number;
  readonly responseInformation?: string;
  readonly serverReference?: string;
  readonly reasonString?: string;
  readonly receiveMaximum?: number;
  readonly topicAliasMaximum?: number;
  readonly topicAlias?: number;
  readonly maximumQos?: number;
  readonly retainAvailable?: number;
  /** The user properties in their original order. A name can occur several times. */
  readonly userProperties?: readonly (readonly [name: string, value: string])[];
  readonly maximumPacketSize?: number;
  readonly wildcardSubscriptionAvailable?: number;
  readonly subscriptionIdentifierAvailable?: number;
  readonly sharedSubscriptionAvailable?: number;
}

export interface Will {
  readonly topic: string;
  readonly payload: Uint8Array;
  readonly qos: Qos;
  readonly retain: boolean;
  readonly properties: Properties;
}

export interface Connect {
  readonly type: "connect";
  readonly version: Version;
  /** If the id is empty, the server assigns one. */
  readonly clientId: string;
  /**
   * Whether the client is another broker, which must not get its own messages back. In MQTT 5, a client asks for this
   * behaviour with the subscription option No Local, which earlier versions lack.
   */
  readonly isBridge?: boolean;
  /** Before MQTT 5, this flag is called Clean Session. */
  readonly cleanStart: boolean;
  readonly keepAliveSeconds: number;
  readonly username: string | undefined;
  readonly password: Uint8Array | undefined;
  readonly will: Will | undefined;
  readonly properties: Properties;
}

export interface Connack {
  readonly type: "connack";
  readonly sessionPresent: boolean;
  /** The reason code of MQTT 5. `encodePacket` translates it for earlier versions. */
  readonly reason: number;
  readonly properties?: Properties;
}

export interface Publish {
  readonly type: "publish";
  /** The topic name. It can be empty if the packet has a topic alias. */
  readonly topic: string;
  readonly payload: Uint8Array;
  readonly qos: Qos;
  readonly retain: boolean;
  readonly dup: boolean;
  /** A message with QoS 0 has no packet id. */
  readonly packetId: number | undefined;
  readonly properties: Properties;
  /** True if the packet exceeded the size limit. Its payload is then truncated. */
  readonly isTooLarge?: boolean;
}

/** The answers to a PUBLISH. */
export interface Ack {
  readonly type: "puback" | "pubrec" | "pubrel" | "pubcomp";
  readonly packetId: number;
  readonly reason: number;
  readonly properties?: Properties;
}

export interface Subscription {
  readonly filter: string;
  readonly qos: Qos;
  readonly noLocal: boolean;
  readonly retainAsPublished: boolean;
  /** When to send retained messages: 0 means always, 1 only for a new subscription, and 2 never. */
  readonly retainHandling: 0 | 1 | 2;
}

export interface Subscribe {
  readonly type: "subscribe";
  readonly packetId: number;
  readonly subscriptions: readonly Subscription[];
  readonly properties: Properties;
}

export interface Unsubscribe {
  readonly type: "unsubscribe";
  readonly packetId: number;
  readonly filters: readonly string[];
  readonly properties: Properties;
}

export interface Suback {
  readonly type: "suback" | "unsuback";
  readonly packetId: number;
  /** One reason code for each filter. Before MQTT 5, an UNSUBACK has no reason codes. */
  readonly reasons: readonly number[];
  readonly properties?: Properties;
}

export interface Ping {
  readonly type: "pingreq" | "pingresp";
}

export interface Disconnect {
  readonly type: "disconnect" | "auth";
  readonly reason: number;
  readonly properties?: Properties;
}

export type Packet = Connect | Connack | Publish | Ack | Subscribe | Unsubscribe | Suback | Ping | Disconnect;
/** The packets that a client may send. */
export type ClientPacket = Connect | Publish | Ack | Subscribe | Unsubscribe | Ping | Disconnect;

/** Reason codes of MQTT 5 (section 2.4). */
export const Reason = {
  success: 0x00,
  disconnectWithWill: 0x04,
  noMatchingSubscribers: 0x10,
  noSubscriptionExisted: 0x11,
  unspecified: 0x80,
  malformedPacket: 0x81,
  protocolError: 0x82,
  implementationSpecific: 0x83,
  unsupportedVersion: 0x84,
  clientIdNotValid: 0x85,
  badUserOrPassword: 0x86,
  notAuthorized: 0x87,
  serverUnavailable: 0x88,
  serverBusy: 0x89,
  badAuthenticationMethod: 0x8c,
  keepAliveTimeout: 0x8d,
  sessionTakenOver: 0x8e,
  topicFilterInvalid: 0x8f,
  topicNameInvalid: 0x90,
  packetIdInUse: 0x91,
  packetIdNotFound: 0x92,
  receiveMaximumExceeded: 0x93,
  topicAliasInvalid: 0x94,
  packetTooLarge: 0x95,
  messageRateTooHigh: 0x96,
  quotaExceeded: 0x97,
  administrativeAction: 0x98,
  payloadFormatInvalid: 0x99,
  retainNotSupported: 0x9a,
  qosNotSupported: 0x9b,
  serverShuttingDown: 0x8b,
  sharedSubscriptionsNotSupported: 0x9e,
} as const;

/**
 * For CONNACK and for DISCONNECT, lists the reason codes that the hub uses but that MQTT 5 does not allow in that
 * packet type.
 */
const NOT_IN = {
  connack: [0x8b, 0x8d, 0x8e, 0x8f, 0x91, 0x92, 0x93, 0x94, 0x96, 0x98, 0x9e],
  disconnect: [0x84, 0x85, 0x86, 0x88, 0x8c, 0x91, 0x92],
};

/**
 * Returns `reason` if MQTT 5 allows it in this packet type (sections 3.2.2.2 and 3.14.2.1). Otherwise returns a more
 * general reason code.
 */
export function reasonFor(type: keyof typeof NOT_IN, reason: number): number {
  if (!NOT_IN[type].includes(reason)) return reason;
  return reason === Reason.serverShuttingDown ? Reason.serverUnavailable : Reason.protocolError;
}

/**
 * An error with an MQTT reason code. It is thrown when a client violates the protocol, or when the hub refuses a
 * request.
 */
export class PacketError extends Error {
  readonly reason: number;
  constructor(reason: number, message: string) {
    super(message);
    this.name = "PacketError";
    this.reason = reason;
  }
}
