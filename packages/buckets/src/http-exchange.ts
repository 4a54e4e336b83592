/**
 * Sends one HTTP request and reads its whole response. There is no overall timeout, but the request fails if the
 * transfer stalls.
 */
import type { Agent, ClientRequest, IncomingHttpHeaders } from "node:http";
import { outgoingAgent, outgoingRequest } from "@meshwork/base/system";

export interface Exchange {
  readonly agent: Agent;
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array;
  readonly maxBytes: number;
  readonly stallMs: number;
  readonly signal: AbortSignal;
}

export interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

const MAX_CONNECTIONS = 16;
/**
 * Idle connections are closed after this time. Some servers close them after 5 s, and a request that is sent at that
 * moment would fail.
 */
const IDLE_MS = 4_000;
const MAX_ERROR_BYTES = 64 << 10;
const SLICE_BYTES = 64 << 10;
/**
 * How much of an upload Linux may buffer in the socket. A request fails if it makes no progress for a while, but
 * Node.js sees no progress while this buffer drains. The timeout is therefore extended by the time that draining may
 * take.
 */
const SEND_BUFFER_BYTES = 4 << 20;
/**
 * The slowest expected uplink sends this many bytes within `stallMs`, the time for which a request may make no
 * progress. With a `stallMs` of 30 s, that is 70 kbit/s.
 */
const BYTES_PER_STALL = 256 << 10;

export function agentFor(origin: string): Agent {
  return outgoingAgent(origin, { keepAlive: true, maxSockets: MAX_CONNECTIONS, timeout: IDLE_MS });
}

export async function exchange(origin: string, { body, maxBytes, stallMs, ...options }: Exchange): Promise<Answer> {
  const outgoing = outgoingRequest(origin, options);
  let timer: NodeJS.Timeout | undefined;
  let isOver = false;
  try {
    return await new Promise<Answer>((resolve, reject) => {
      const onProgress = (sentBytes = 0): void => {
        clearTimeout(timer);
        const ms = stallMs * (1 + Math.min(sentBytes, SEND_BUFFER_BYTES) / BYTES_PER_STALL);
        if (!isOver)
          timer = setTimeout(() => reject(new Error(`the store was silent for ${Math.round(ms / 1000)} s`)), ms);
      };
      outgoing.on("error", reject).once("socket", () => onProgress());
      outgoing.once("response", (incoming) => {
        const { statusCode: status = 0, headers } = incoming;
        const chunks: Buffer[] = [];
        let length = 0;
        onProgress();
        incoming.on("error", reject).on("end", () => resolve({ status, headers, body: Buffer.concat(chunks) }));
        incoming.on("data", (chunk: Buffer) => {
          onProgress();
          length += chunk.length;
          const limit = status < 300 ? maxBytes : MAX_ERROR_BYTES;
          if (length <= limit) chunks.push(chunk);
          else reject(new Error(`the answer with status ${status} has more than ${limit} bytes`));
        });
      });
      upload(outgoing, body, 0, onProgress);
    });
  } catch (error) {
    outgoing.destroy();
    throw error;
  } finally {
    isOver = true;
    clearTimeout(timer);
    // Abort the request if the server has responded before the upload was complete.
    if (!outgoing.writableEnded) outgoing.destroy();
  }
}

function upload(outgoing: ClientRequest, body: Uint8Array, from: number, onSent: (bytes: number) => void): void {
  const to = from + SLICE_BYTES;
  if (to >= body.length) outgoing.end(body.subarray(from), () => onSent(body.length));
  else
    outgoing.write(body.subarray(from, to), (error) => {
      if (error || outgoing.destroyed) return;
      onSent(to);
      upload(outgoing, body, to, onSent);
    });
}
