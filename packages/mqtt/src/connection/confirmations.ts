/**
 * Acknowledges a client's messages in the order of their arrival, as the MQTT standard requires.
 *
 * Each connection has one instance. The number of pending acknowledgements is limited by the MQTT property Receive
 * Maximum, which the hub announces to the client.
 */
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
