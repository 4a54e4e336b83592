import { decodePacket, MAX_FILTERS, unanswered, versionOf } from "./decode.js";
import { type ClientPacket, PacketError, Reason, type Version } from "./packet.js";
import { PacketType } from "./packet-types.js";

const FIRST_ALLOCATION_BYTES = 1_024;
/** The topic name and the packet id of a PUBLISH lie within this many bytes. */
const PUBLISH_HEAD_BYTES = 65_539;
const nothing: Buffer = Buffer.alloc(0);

/**
 * Splits the bytes of a connection into packets. Each connection has its own splitter, which buffers at most one
 * packet.
 *
 * A packet within one chunk is decoded in place. A packet that spans chunks is collected in a buffer that doubles as
 * data arrives. A client therefore cannot use up memory just by announcing a large length.
 *
 * Before MQTT 5, a client cannot learn the hub's size limit for packets. If the hub disconnected it for an oversized
 * PUBLISH, the client would resend that packet after each reconnect. So the splitter skips the payload of such a packet
 * instead, and marks the packet as too large.
 */
export class PacketSplitter {
  /** The MQTT version from the client's CONNECT. While it is undefined, only a CONNECT is accepted. */
  version: Version | undefined;
  readonly #maxBytes: number;
  readonly #maxFilters: number;
  #state: "ready" | "reading" | "ended" = "ready";
  /** The parsed fields of the fixed header of the packet that is currently arriving. */
  #first: number | undefined;
  #length = 0;
  #lengthBytes = 0;
  #hasLength = false;
  /** The part of the packet's body that came in earlier chunks. */
  #body = nothing;
  #bodyBytes = 0;
  #isTooLarge = false;
  /** How many bytes of an oversized packet still have to be discarded. */
  #bytesToSkip = 0;

  /**
   * `maxBytes` is the maximum size of a packet, including its header. A packet may contain up to 10,000 topic filters,
   * or up to `maxFilters` if that number is higher.
   */
  constructor(maxBytes: number, maxFilters = 0) {
    this.#maxFilters = Math.max(MAX_FILTERS, maxFilters);
    this.#maxBytes = maxBytes;
  }

  /** The memory that an incomplete packet takes. */
  get bufferedBytes(): number {
    return this.#body.length;
  }

  /** The length of the packet that has begun to arrive, or 0. */
  get unfinishedLength(): number {
    return this.#hasLength ? this.#length : 0;
  }

  /** Frees an unfinished packet. The splitter takes no further bytes. */
  discard(): void {
    this.#body = nothing;
    this.#state = "ended";
  }

  /**
   * Yields the packets that the chunk completes, in order. A malformed packet throws a PacketError. Packets are decoded
   * one at a time, so the caller gets all earlier packets first. After that error, or if the caller stops iterating
   * early, further chunks are ignored. Consume all packets of a chunk before you push the next chunk.
   *
   * Payloads can be views of the chunk, so the chunk must not be modified.
   */
  *push(chunk: Uint8Array): Generator<ClientPacket, void, undefined> {
    if (this.#state === "ended") return;
    if (this.#state === "reading") throw new Error("the packets of the last chunk have not all been taken");
    this.#state = "reading";
    let next: "ready" | "ended" = "ended";
    try {
      yield* this.#read(Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength));
      next = "ready";
    } finally {
      this.#state = next;
    }
  }

  *#read(bytes: Buffer): Generator<ClientPacket, void, undefined> {
    let at = 0;
    while (at < bytes.length) {
      if (!this.#hasLength && this.#bytesToSkip > 0) {
        const skipped = Math.min(this.#bytesToSkip, bytes.length - at);
        this.#bytesToSkip -= skipped;
        at += skipped;
        continue;
      }
      if (!this.#hasLength) {
        this.#readHeader(bytes[at++]!);
        if (!this.#hasLength || (this.#length > 0 && at === bytes.length)) continue;
      }
      const end = Math.min(at + this.#length - this.#bodyBytes, bytes.length);
      let body = bytes.subarray(at, end);
      at = end;
      if (body.length < this.#length) {
        this.#collect(body);
        if (this.#bodyBytes < this.#length) continue;
        body = this.#body;
      }
      const [first, isTooLarge] = [this.#first!, this.#isTooLarge];
      this.#reset();
      this.version ??= versionOf(body);
      const packet = decodePacket(first, body, this.version, this.#maxFilters);
      yield isTooLarge && packet.type === "publish" ? { ...packet, isTooLarge } : packet;
    }
  }

  #readHeader(byte: number): void {
    if (this.#first === undefined) {
      const isConnect = byte >> 4 === PacketType.connect;
      if (byte < 16 || isConnect !== (this.version === undefined)) {
        throw new PacketError(Reason.protocolError, isConnect ? "a second CONNECT" : `not expected: ${byte}`);
      }
      this.#first = byte;
      return;
    }
    this.#length += (byte & 127) * 128 ** this.#lengthBytes++;
    if (byte > 127) {
      if (this.#lengthBytes === 4) throw new PacketError(unanswered, "the remaining length has more than four bytes");
      return;
    }
    if (this.version === 5 && byte === 0 && this.#lengthBytes > 1) {
      throw new PacketError(Reason.malformedPacket, "the remaining length has more bytes than it needs");
    }
    const type = this.#first >> 4;
    if (this.#length > 0 && (type === PacketType.pingreq || type === PacketType.pingresp)) {
      throw new PacketError(unanswered, "a ping has no body");
    }
    this.#hasLength = true;
    this.#isTooLarge = 1 + this.#lengthBytes + this.#length > this.#maxBytes;
    if (!this.#isTooLarge) return;
    if (type !== PacketType.publish || this.version === 5)
      throw new PacketError(Reason.packetTooLarge, `the packet has more than ${this.#maxBytes} bytes`);
    this.#bytesToSkip = Math.max(0, this.#length - Math.min(PUBLISH_HEAD_BYTES, this.#maxBytes));
    this.#length -= this.#bytesToSkip;
  }

  #collect(part: Buffer): void {
    const needed = this.#bodyBytes + part.length;
    if (needed > this.#body.length) {
      const size = Math.min(this.#length, Math.max(needed, 2 * this.#body.length, FIRST_ALLOCATION_BYTES));
      const larger = Buffer.allocUnsafeSlow(size);
      this.#body.copy(larger, 0, 0, this.#bodyBytes);
      this.#body = larger;
    }
    part.copy(this.#body, this.#bodyBytes);
    this.#bodyBytes = needed;
  }

  #reset(): void {
    this.#first = undefined;
    this.#length = 0;
    this.#lengthBytes = 0;
    this.#hasLength = false;
    this.#body = nothing;
    this.#bodyBytes = 0;
  }
}
