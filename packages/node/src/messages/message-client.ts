/**
 * Sends one-way messages. All messages to a peer share one long-lived stream, so they arrive in order. The node owns
 * this object. A stream is removed when its peer is lost, and an ended stream is replaced when the next message is
 * sent.
 */
import { isThenable } from "@meshwork/base";
import { type FramedWriter, StreamTag, type Transport } from "@meshwork/transport";
import { type Deadline, within } from "../timers/shared-timer.js";

export class MessageClient {
  readonly #transport: Transport;
  /**
   * The stream to each peer, or a promise while the stream is being opened. The promise is then replaced by the stream,
   * so that later messages avoid an `await`.
   */
  readonly #streams = new Map<string, FramedWriter | Promise<FramedWriter>>();

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  sizes(): Record<string, number> {
    return { messageStreams: this.#streams.size };
  }

  peerLost(peerId: string): void {
    this.#streams.delete(peerId);
  }

  /**
   * Sends a message, and resolves when QUIC has accepted it for sending. If the call times out, the message may still
   * arrive.
   */
  async send(peerId: string, frame: Uint8Array, deadline: Deadline): Promise<void> {
    const stream = this.#stream(peerId);
    const writer = isThenable(stream) ? await within(deadline, stream, "no connection") : stream;
    await within(deadline, writer.write(frame), "the peer did not take the message");
  }

  #stream(peerId: string): FramedWriter | Promise<FramedWriter> {
    const existing = this.#streams.get(peerId);
    if (existing !== undefined && (isThenable(existing) || !existing.ended)) return existing;
    const opening = this.#transport.openUni(peerId, StreamTag.message);
    this.#streams.set(peerId, opening);
    const replace = (writer?: FramedWriter) => {
      if (this.#streams.get(peerId) !== opening) return;
      if (writer === undefined) this.#streams.delete(peerId);
      else this.#streams.set(peerId, writer);
    };
    opening.then(replace, () => replace());
    return opening;
  }
}
