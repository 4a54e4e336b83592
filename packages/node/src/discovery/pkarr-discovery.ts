/**
 * Discovers nodes through a pkarr server. The node uploads a signed packet with its addresses over HTTP, and downloads
 * the packets of other nodes. iroh programs use the same servers.
 *
 * `NodeDiscovery` owns this object. A request is aborted after `REQUEST_MS`, or when `close` is called.
 */
import { timeLimit } from "@meshwork/base";
import { PROCESS_CLOCK } from "@meshwork/base/system";
import { requestWeb, type WebAnswer } from "../network/web-request.js";
import { zBase32Id } from "./base32.js";
import type { Discovery, Reach } from "./discovery.js";
import {
  MAX_MESSAGE_BYTES,
  type NodeKey,
  readPacket,
  SIGNATURE_BYTES,
  type SignedPacket,
  signPacket,
} from "./signed-packet.js";

const REQUEST_MS = 10_000;
/**
 * How often the node republishes the signed packet with its addresses, because pkarr servers drop old packets. iroh
 * uses the same interval.
 */
const REPUBLISH_MS = 300_000;
const TIME_BYTES = 8;
const MAX_ANSWER_BYTES = SIGNATURE_BYTES + TIME_BYTES + MAX_MESSAGE_BYTES;

export interface PkarrOptions extends NodeKey {
  /** The server's URL, without a trailing slash. */
  readonly url: string;
  /** CA certificates (PEM) to trust in addition to the public CAs. */
  readonly certificates: readonly string[];
}

export class PkarrDiscovery implements Discovery {
  readonly republishMs = REPUBLISH_MS;
  readonly #options: PkarrOptions;
  readonly #closed = new AbortController();
  #requests = 0;
  #lastTime = 0;

  constructor(options: PkarrOptions) {
    this.#options = options;
  }

  async publish(reach: Reach): Promise<void> {
    const { id, sign } = this.#options;
    // Give each signed packet of addresses a later timestamp than the previous packet, because the discovery server
    // would otherwise ignore it.
    this.#lastTime = Math.max(PROCESS_CLOCK.wallMs() * 1_000, this.#lastTime + 1);
    const body = payloadOf(signPacket(id, reach, this.#lastTime, sign));
    const answer = await this.#request(id, { body });
    if (!answer.ok) throw new Error(`${this.#options.url} answered ${answer.status}`);
  }

  async lookUp(id: string, signal: AbortSignal): Promise<Reach | undefined> {
    try {
      const answer = await this.#request(id, { signal });
      if (answer.status === 404) return undefined;
      if (!answer.ok) throw new Error(`${this.#options.url} answered ${answer.status}`);
      const packet = packetOf(answer.body);
      return packet === undefined ? undefined : readPacket(id, packet, this.#options.verify);
    } catch (error) {
      if (signal.aborted || this.#closed.signal.aborted) return undefined;
      throw error;
    }
  }

  sizes(): Readonly<Record<string, number>> {
    return { pkarrRequests: this.#requests };
  }

  async close(): Promise<void> {
    this.#closed.abort();
  }

  async #request(id: string, given: { signal?: AbortSignal; body?: Uint8Array }): Promise<WebAnswer> {
    const { url, certificates } = this.#options;
    this.#requests++;
    try {
      const signal = timeLimit(REQUEST_MS, this.#closed.signal, given.signal);
      return await requestWeb(`${url}/${zBase32Id(id)}`, {
        ...given,
        signal,
        certificates,
        maxBytes: MAX_ANSWER_BYTES,
      });
    } finally {
      this.#requests--;
    }
  }
}

function payloadOf({ signature, time, message }: SignedPacket): Uint8Array<ArrayBuffer> {
  const timeBytes = Buffer.alloc(TIME_BYTES);
  timeBytes.writeBigUInt64BE(BigInt(time));
  return Buffer.concat([signature, timeBytes, message]);
}

/** Returns undefined if the bytes are too short. */
export function packetOf(bytes: Uint8Array): SignedPacket | undefined {
  if (bytes.length <= SIGNATURE_BYTES + TIME_BYTES) return undefined;
  const view = Buffer.from(bytes);
  return {
    signature: view.subarray(0, SIGNATURE_BYTES),
    time: Number(view.readBigUInt64BE(SIGNATURE_BYTES)),
    message: view.subarray(SIGNATURE_BYTES + TIME_BYTES),
  };
}
