import type { Share } from "@meshwork/base";
import type { Broker } from "../broker/broker.js";
import type { Fault } from "../limits.js";
import type { Packet, Version } from "../packets/packet.js";
import type { Session } from "../sessions/session.js";
import type { Access } from "./access.js";

/** The state of a logged-in client. All packet handlers of the connection share this object. */
export interface Peer {
  readonly broker: Broker;
  readonly session: Session;
  readonly access: Access;
  /** The share of the node's resources to which this connection is charged. It belongs to the logged-in MQTT user. */
  readonly share: Share;
  readonly version: Version;
  /** Whether the client is another broker, which must not get back what it sends. */
  readonly isBridge: boolean;
  readonly write: (packet: Packet) => void;
  /** Ends the connection because of an error. */
  readonly fail: (error: unknown) => void;
  /** Tells the operator that something was refused. The connection goes on. */
  readonly onFault: (fault: Fault, about?: string) => void;
}

/** Shortens and quotes a topic name or a filter for a log message. */
export const shown = (text: string): string => JSON.stringify(text.slice(0, 80));
