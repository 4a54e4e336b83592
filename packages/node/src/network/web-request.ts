/**
 * Sends HTTP requests to relays, and to the pkarr servers at which nodes publish their addresses. This file does not
 * use `fetch`, because these servers may have certificates from a private CA, and `fetch` has no option to trust such a
 * CA.
 *
 * Each request opens and closes its own connection.
 */
import type { IncomingMessage } from "node:http";
import { outgoingRequest } from "@meshwork/base/system";

export interface WebRequest {
  readonly signal: AbortSignal;
  /** CA certificates (PEM) to trust in addition to those that Node.js trusts. */
  readonly certificates: readonly string[];
  /** The maximum size of the response body. The request rejects if the body is larger. */
  readonly maxBytes: number;
  /** A request with a body is a PUT, and any other is a GET. */
  readonly body?: Uint8Array;
}

export interface WebAnswer {
  readonly status: number;
  /** Whether the HTTP status indicates success. */
  readonly ok: boolean;
  readonly body: Buffer;
  /** IP address that answered. */
  readonly from: string | undefined;
  /** The time from the request to the answer, without the time to connect. */
  readonly roundTripMs: number;
}

/** Matches the error codes for a certificate that no trusted CA has signed. */
const UNKNOWN_AUTHORITY = /^(?:UNABLE_TO_|SELF_SIGNED|DEPTH_ZERO)/;

export async function requestWeb(url: string, request: WebRequest): Promise<WebAnswer> {
  const { certificates } = request;
  if (certificates.length === 0 || !url.startsWith("https:")) return exchange(url, request);
  // Try the private CAs first, and then the public CAs. A combined list would block the event loop for 50 ms per
  // request, because Node.js would parse all public CAs again.
  return exchange(url, request, certificates).catch((error: NodeJS.ErrnoException) => {
    if (!UNKNOWN_AUTHORITY.test(error.code ?? "")) throw error;
    return exchange(url, request);
  });
}

/** `authorities` replaces the CAs that Node.js trusts. */
function exchange(url: string, options: WebRequest, authorities?: readonly string[]): Promise<WebAnswer> {
  const { signal, maxBytes, body } = options;
  return new Promise<WebAnswer>((resolve, reject) => {
    const request = outgoingRequest(url, {
      signal,
      method: body === undefined ? "GET" : "PUT",
      headers: { connection: "close", ...(body === undefined ? {} : { "content-length": body.length }) },
      ...(authorities === undefined ? {} : { ca: [...authorities] }),
    });
    let startMs = performance.now();
    request.once("socket", (socket) => {
      socket.once(url.startsWith("https:") ? "secureConnect" : "connect", () => {
        startMs = performance.now();
      });
    });
    request.once("error", reject);
    request.once("response", (response) => {
      const roundTripMs = performance.now() - startMs;
      const { statusCode: status = 0, socket } = response;
      const found = { status, ok: status >= 200 && status < 300, from: socket.remoteAddress, roundTripMs };
      read(response, maxBytes).then((content) => resolve({ ...found, body: content }), reject);
    });
    request.end(body);
  });
}

async function read(response: IncomingMessage, maxBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of response) {
    length += chunk.length;
    // Throwing exits the `for await` loop, which destroys the response and closes its connection.
    if (length > maxBytes) throw new Error(`the answer has more than ${maxBytes} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/** The size limit of the answer to a ping. A real relay sends far less. */
const MAX_ANSWER_BYTES = 64 << 10;

/** Asks a relay for a sign of life. Rejects if it does not answer within `timeoutMs`. */
export async function pingRelay(url: string, timeoutMs: number, certificates: readonly string[]): Promise<WebAnswer> {
  const signal = AbortSignal.timeout(timeoutMs);
  const answer = await requestWeb(new URL("/ping", url).href, { signal, certificates, maxBytes: MAX_ANSWER_BYTES });
  if (!answer.ok) throw new Error(`it answers with status ${answer.status}`);
  return answer;
}
