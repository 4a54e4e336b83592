/**
 * Writes many messages that need no answer into one buffer, and hands it to the client's connection. The client's own
 * `publish` allocates three buffers for each message, which doubles the sink's processor time.
 */
import type { NatsConnection } from "@nats-io/transport-node";
import { FIRST_LINE, FRAME_BYTES } from "./header-block.js";

/** The server begins with the first buffer while the next buffers are written. */
const BUFFER_BYTES = 64 * 1024;
/** The line before a message takes at most this many bytes besides its subject. */
const COMMAND_BYTES = 32;

/** The client's internal object that buffers and sends the protocol's bytes. */
interface Protocol {
  sendCommand(bytes: Uint8Array): void;
  flushPending(): void;
}

/** The caller must have checked the subject and the sizes. */
export class Frames {
  readonly #protocol: Protocol;
  readonly #command: string;
  readonly #commandBytes: number;
  #buffer = Buffer.alloc(0);
  #length = 0;

  constructor(nats: NatsConnection, subject: string) {
    this.#protocol = (nats as unknown as { protocol: Protocol }).protocol;
    this.#command = `HPUB ${subject} `;
    this.#commandBytes = COMMAND_BYTES + Buffer.byteLength(subject);
  }

  /** `control` and `lines` are header lines, and `control` is ASCII. */
  add(control: string, lines: string, linesBytes: number, body: Uint8Array): void {
    const headerBytes = FRAME_BYTES + control.length + linesBytes;
    const needed = this.#commandBytes + headerBytes + body.length;
    if (this.#length + needed > this.#buffer.length) {
      this.send();
      this.#buffer = Buffer.allocUnsafeSlow(Math.max(BUFFER_BYTES, needed));
    }
    const buffer = this.#buffer;
    const head = `${this.#command}${headerBytes} ${headerBytes + body.length}\r\n${FIRST_LINE}${control}${lines}\r\n`;
    const bodyAt = this.#length + buffer.write(head, this.#length);
    buffer.set(body, bodyAt);
    this.#length = buffer.writeUInt16BE(0x0d0a, bodyAt + body.length);
  }

  send(): void {
    if (this.#length === 0) return;
    this.#protocol.sendCommand(this.#buffer.subarray(0, this.#length));
    this.#protocol.flushPending();
    this.#buffer = Buffer.alloc(0);
    this.#length = 0;
  }
}
