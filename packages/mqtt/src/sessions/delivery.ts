/** A message on its way to a client. */

import type { ReadEvent } from "@meshwork/events";
import type { Qos } from "../packets/packet.js";
import type { Message } from "../topics/message.js";

export interface Delivery {
  readonly message: Message;
  readonly qos: Qos;
  readonly retain: boolean;
  /** Of the subscriptions that it comes from. */
  readonly identifiers: readonly number[] | undefined;
  /** Undefined for a retained message and for a share of a group's work. */
  readonly event: ReadEvent | undefined;
  /** Called once: whether the client has it, or its connection has ended before. */
  readonly onEnd?: (isDone: boolean) => void;
}

/** Besides the payload and the topic. */
const FIXED_BYTES = 64;

export const bytesOf = ({ message }: Delivery): number => FIXED_BYTES + message.payload.length + message.topic.length;
