/** Writes complete HTTP responses, as opposed to streams. */

import { isUtf8 } from "node:buffer";
import { type ServerResponse, STATUS_CODES } from "node:http";
import type { Duplex } from "node:stream";
import { TLSSocket } from "node:tls";
import type { Hold, Share } from "@meshwork/base";
import { answerOf, ClientError } from "../errors.js";

/**
 * Headers of every response. They stop caches from storing protected data, and stop browsers from treating that data as
 * HTML.
 */
export const COMMON_HEADERS = { "cache-control": "no-store", "x-content-type-options": "nosniff" } as const;
export const JSON_TYPE = "application/json";
/** The size of the largest body that `mediaTypeOf` tries to parse as JSON. */
const MAX_JSON_BYTES = 256 * 1024;
/**
 * A client is not charged for an unread response of up to this size, because the fixed memory charge for its connection
 * covers these bytes.
 */
const SHORT_ANSWER_BYTES = 1024;
/**
 * After refusing a request, the node reads and discards the remaining body for at most this long. It stops earlier if
 * the client sends nothing for `UPLOAD_SILENCE_MS`.
 */
const UPLOAD_MS = 60_000;
const UPLOAD_SILENCE_MS = 5_000;

export function answer(
  response: ServerResponse,
  status: number,
  body: string | Uint8Array = "",
  headers: Readonly<Record<string, string>> = { "content-type": JSON_TYPE },
): void {
  const length = { "content-length": String(Buffer.byteLength(body)) };
  // Omit Content-Length for two statuses. With 204 the header is forbidden, and with 304 it would mean the length of
  // the cached value.
  response.writeHead(status, { ...COMMON_HEADERS, ...headers, ...(status !== 204 && status !== 304 && length) });
  response.end(body);
}

/**
 * Returns a function that charges the client for the response bytes that it has not read yet. Call that function after
 * each write. If the client exceeds its memory limit, its connection with the most unread bytes is closed.
 */
export function unreadOf(response: ServerResponse, share: Share): () => void {
  let unread: Hold | undefined;
  const count = () => {
    // Count the unsent data twice, because Node.js holds it in memory both as a string and as encoded bytes.
    const bytes = 2 * response.writableLength;
    if (bytes === 0 && unread === undefined) return;
    if (unread === undefined) {
      unread = share.count("memory");
      share.mayGiveWay(() => response.destroy());
      response.on("drain", count);
    }
    unread.set(bytes);
    if (bytes > 0) share.makeRoom();
  };
  // Count the unsent bytes at the end of the tick, because Node.js does not pass a write to the operating system before
  // then.
  return () => {
    if (unread !== undefined || response.writableLength > SHORT_ANSWER_BYTES) process.nextTick(count);
  };
}

/**
 * Sends an error response. If a response has already begun, this function destroys the connection instead. If it ended
 * that response normally, the client would wrongly assume that it had received all events.
 */
export function answerError(response: ServerResponse, error: unknown, onUpload: () => void): void {
  if (response.headersSent || response.destroyed || response.req.socket.destroyed) {
    // An export must deliver all events that exist before it fails because of the lost ones.
    breakOff(response, answerOf(error).body.lost !== undefined);
    return;
  }
  const { status, headers, body } = answerOf(error);
  const text = `${JSON.stringify(body)}\n`;
  const { complete, headers: given } = response.req;
  const isRead = complete || (given["content-length"] === undefined && given["transfer-encoding"] === undefined);
  if (isRead) return void answer(response, status, text, { "content-type": JSON_TYPE, ...headers });
  const own = { "content-type": JSON_TYPE, "content-length": Buffer.byteLength(text), connection: "close" };
  response.writeHead(status, { ...COMMON_HEADERS, ...headers, ...own }).write(text);
  endAfterUpload(response, onUpload);
}

/**
 * Ends a response so that its client sees a failure. In HTTP/1.0, which nginx speaks by default, an orderly close marks
 * a complete response. Such a connection is therefore reset, or with TLS closed without the closing message.
 */
function breakOff(response: ServerResponse, deliversFirst: boolean): void {
  const { socket } = response;
  const needsReset = response.req.httpVersion === "1.0" && socket?.writable && !(socket instanceof TLSSocket);
  const destroy = () => void (needsReset ? socket.resetAndDestroy() : response.destroy());
  if (!deliversFirst || !socket?.writable) destroy();
  else if (response.req.httpVersion === "1.0") socket.write("", destroy);
  else socket.destroySoon();
}

/**
 * Ends an error response only after the client has finished its upload. Many libraries send their whole body before
 * they read the response. If the connection closed earlier, they would report a broken pipe instead of the refusal, and
 * retry for ever (RFC 9112, 9.6).
 *
 * `onUpload` is called for each chunk, and must not pause the request. A paused request would keep a chunk in memory
 * that is not charged to any client.
 */
function endAfterUpload(response: ServerResponse, onUpload: () => void): void {
  const end = () => response.end();
  const silence = setTimeout(end, UPLOAD_SILENCE_MS).unref();
  const limit = setTimeout(end, UPLOAD_MS).unref();
  response.once("close", () => {
    clearTimeout(silence);
    clearTimeout(limit);
  });
  response.req.on("data", () => {
    silence.refresh();
    onUpload();
  });
  response.req.once("end", end).resume();
}

/**
 * Answers a request that the HTTP parser of Node.js has refused, for example because of an unencoded umlaut in the
 * request's path.
 */
export function answerMalformed(error: NodeJS.ErrnoException, socket: Duplex): void {
  if (error.code === "ECONNRESET" || !socket.writable) return void socket.destroy();
  if (error.code === "ERR_HTTP_REQUEST_TIMEOUT") {
    answerSocket(socket, new ClientError("MESH_E_REQUEST_TOO_SLOW"));
    // Pause the socket. Otherwise the parser would go on, and the request would run although it was refused.
    return void socket.pause().once("finish", () => socket.destroy());
  }
  const isLarge = error.code === "HPE_HEADER_OVERFLOW";
  const detail = isLarge ? "the headers are too large" : "it is no HTTP; percent-encode special characters in the URL";
  answerSocket(socket, new ClientError("MESH_E_INVALID_INPUT", detail), isLarge ? 431 : 400);
}

/** Writes an error response directly to the socket, for requests that have no response object. */
export function answerSocket(socket: Duplex, error: unknown, status?: number): void {
  const answered = answerOf(error);
  const body = `${JSON.stringify(answered.body)}\n`;
  const code = status ?? answered.status;
  const headers = {
    connection: "close",
    "content-type": JSON_TYPE,
    "content-length": Buffer.byteLength(body),
    ...answered.headers,
  };
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
  socket.end(`HTTP/1.1 ${code} ${STATUS_CODES[code]}\r\n${lines.join("")}\r\n${body}`);
}

/** Guesses the media type of a call's body. Nodes send plain bytes, but web frameworks need a Content-Type. */
export function mediaTypeOf(body: Uint8Array): string {
  if (!isUtf8(body)) return "application/octet-stream";
  if (body.length > MAX_JSON_BYTES) return "text/plain; charset=utf-8";
  try {
    JSON.parse(Buffer.from(body).toString());
    return JSON_TYPE;
  } catch {
    return "text/plain; charset=utf-8";
  }
}
