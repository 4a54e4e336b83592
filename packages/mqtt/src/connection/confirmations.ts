/**
 * Acknowledges a client's messages.
 *
 * 1. The acknowledgements are sent in the order in which the messages have arrived, as the MQTT standard requires.
 * 2. Each message gets one outcome. A second outcome could turn a refusal into a success before it is sent.
 *
 * Each connection has one instance. The number of pending acknowledgements is limited by the MQTT property Receive
 * Maximum, which the hub announces to the client.
 */
import { invariant } from "@meshwork/base";
import type { Ack } from "../packets/packet.js";

type Kind = Extract<Ack["type"], "puback" | "pubrec">;

interface Confirmation {
  readonly type: Kind;
  readonly packetId: number;
  reason: number | undefined;
}

export class Confirmations {
  readonly #open: Confirmation[] = [];
  readonly #send: (ack: Ack) => void;

  constructor(send: (ack: Ack) => void) {
    this.#send = send;
  }

  get size(): number {
    return this.#open.length;
  }

  /** Queues an acknowledgement. Call the returned function once, with the reason code. */
  begin(type: Kind, packetId: number): (reason: number) => void {
    const confirmation: Confirmation = { type, packetId, reason: undefined };
    this.#open.push(confirmation);
    return (reason) => {
      invariant(confirmation.reason === undefined, "a published MQTT message gets one outcome");
      confirmation.reason = reason;
      if (this.#open[0] === confirmation) this.#flush();
    };
  }

  #flush(): void {
    while (this.#open[0]?.reason !== undefined) {
      const { type, packetId, reason } = this.#open.shift()!;
      this.#send({ type, packetId, reason: reason! });
    }
  }
}
