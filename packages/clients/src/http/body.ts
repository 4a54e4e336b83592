/**
 * Reads the body of an HTTP request from a client, or of an HTTP response from a local program. Reading stops as soon
 * as the body exceeds a limit on its size, memory or time.
 */

import { isUtf8 } from "node:buffer";
import type { IncomingMessage } from "node:http";
import type { Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import type { Hold, Share } from "@meshwork/base";
import { decoderFor, decodeText } from "@meshwork/node";
import { ClientError } from "../errors.js";

export const MAX_BODY_BYTES = 8 * 1024 * 1024;
/**
 * The approximate memory overhead of one body chunk. The overhead matters, because a client can send each byte as a
 * separate chunk.
 */
const CHUNK_OBJECT_BYTES = 300;
/** A body up to this size counts as short: reading it takes less time than parsing the request's headers. */
const SHORT_BODY_BYTES = 4 * 1024;
/**
 * The maximum number of bytes that Node.js buffers for an unread body. Node.js reads from the socket until it has 16
 * KiB, and the last read can add 64 KiB.
 */
const BODY_AHEAD_BYTES = 80 * 1024;
/** The approximate memory of one zlib decompressor. */
const GUNZIP_BYTES = 256 * 1024;
const CONVERTED_BYTES = 256 * 1024;
/** The time limit for receiving a request's body. Each byte that arrives extends the limit. */
const BODY_MS = 30_000;
const SLOWEST_BYTES_PER_MS = 8;
/**
 * The longest time that receiving a request can take, if the largest allowed body arrives at the slowest allowed rate.
 */
export const LONGEST_REQUEST_MS = Math.ceil(2 * BODY_MS + MAX_BODY_BYTES / SLOWEST_BYTES_PER_MS);

interface ReadOptions {
  readonly maxBytes?: number | undefined;
  readonly hasTimeLimit?: boolean;
  /** Called before the body is read, once the request's headers have passed all checks. */
  readonly onAccepted?: () => void;
}

interface Collecting {
  readonly maxBytes: number;
  readonly isGzip: boolean;
  readonly hasTimeLimit: boolean;
}

/**
 * Reads and decompresses an HTTP body. Text that is not in UTF-8 is converted to UTF-8. The body's memory stays charged
 * to `share` until `share` is closed. Throws a ClientError if the body is refused, for example because it is too large.
 */
export async function readBody(message: IncomingMessage, share: Share, options: ReadOptions = {}): Promise<Buffer> {
  const { maxBytes = MAX_BODY_BYTES, onAccepted, hasTimeLimit = false } = options;
  const { "content-length": length = "0", "content-encoding": coding = "", "content-type": type } = message.headers;
  const isGzip = /^(x-)?gzip$/i.test(coding);
  if (Number(length) > maxBytes) throw tooLarge(maxBytes);
  if (!isGzip && !/^(identity|utf-?8)?$/i.test(coding)) throw unknown(coding, { "accept-encoding": "gzip" });
  const { "transfer-encoding": transfer = "chunked" } = message.headers;
  if (transfer.toLowerCase() !== "chunked") throw unknown(`Transfer-Encoding: ${transfer}`);
  const memory = share.count("memory");
  if (isGzip && !memory.tryResize(GUNZIP_BYTES)) throw noRoom(share);
  onAccepted?.();
  let collected: Buffer;
  try {
    collected = await collect(message, share, memory, { maxBytes, isGzip, hasTimeLimit });
  } finally {
    memory.release();
  }
  memory.set(collected.length);
  if (collected.length > SHORT_BODY_BYTES) await share.turn();
  const body = await inUtf8(collected, share, memory, type);
  if (!memory.tryResize(body.length)) throw noRoom(share);
  return body;
}

function collect(message: IncomingMessage, share: Share, memory: Hold, { maxBytes, isGzip, hasTimeLimit }: Collecting) {
  return new Promise<Buffer>((resolve, reject) => {
    const gunzip = isGzip ? message.pipe(createGunzip()) : undefined;
    const source: Readable = gunzip ?? message;
    const chunks: Buffer[] = [];
    const startedAtMs = performance.now();
    const ownBytes = memory.amount;
    let bytes = 0;
    let timer: NodeJS.Timeout | undefined;
    const finish = (error?: ClientError) => {
      clearTimeout(timer);
      source.off("data", onData).off("end", onEnd);
      message.off("close", onGone).unpipe();
      gunzip?.destroy();
      const all = chunks.splice(0);
      if (error === undefined) resolve(all.length === 1 ? all[0]! : Buffer.concat(all, bytes));
      else reject(error);
    };
    const onEnd = () => finish();
    const onGone = () =>
      message.readableEnded || finish(new ClientError("MESH_E_INVALID_INPUT", "the body ended early"));
    const checkTime = () => {
      const leftMs = BODY_MS + bytes / SLOWEST_BYTES_PER_MS - (performance.now() - startedAtMs);
      if (leftMs > 0) timer = setTimeout(checkTime, leftMs).unref();
      else finish(new ClientError("MESH_E_REQUEST_TOO_SLOW", `${bytes} bytes of its body have come`));
    };
    const onData = (chunk: Buffer) => {
      bytes += chunk.length;
      chunks.push(chunk);
      const turn = chunks.length > 1 && !source.isPaused() ? share.step() : undefined;
      const ahead = turn === undefined ? 0 : bytesAhead(message, bytes);
      if (bytes > maxBytes) finish(tooLarge(maxBytes));
      else if (!memory.tryResize(ownBytes + bytes + CHUNK_OBJECT_BYTES * chunks.length + ahead)) finish(noRoom(share));
      else pauseFor(source, turn);
    };
    if (message.destroyed) return void onGone();
    source.on("data", onData).on("end", onEnd);
    message.on("close", onGone);
    gunzip?.on("error", ({ message: why }) => finish(new ClientError("MESH_E_INVALID_INPUT", `gzip: ${why}`)));
    if (hasTimeLimit && !message.complete) checkTime();
  });
}

/**
 * Returns how many more bytes of a body Node.js may buffer while nobody reads the body. `readBytes` is the number of
 * bytes already read.
 */
export function bytesAhead({ headers }: IncomingMessage, readBytes = 0): number {
  const length = Number(headers["content-length"] ?? (headers["transfer-encoding"] ? Number.POSITIVE_INFINITY : 0));
  return Math.min(BODY_AHEAD_BYTES, Math.max(0, length - readBytes));
}

/** Pauses the stream until `turn` resolves, which happens when the sender may use the CPU again. */
function pauseFor(stream: Readable, turn: Promise<void> | undefined): void {
  if (turn === undefined) return;
  stream.pause();
  void turn.then(() => stream.resume());
}

/** Charges the memory of a decoded body to the share. Throws a ClientError if the share has no room for it. */
export function holdText(share: Share, text: string): void {
  if (share.tryHold("memory", text.length) === undefined) throw noRoom(share);
}

export const noRoom = (share: Share): ClientError =>
  new ClientError("MESH_E_RATE_LIMITED", share.refusal("memory").detail);
const tooLarge = (maxBytes: number) => new ClientError("MESH_E_REQUEST_TOO_LARGE", `at most ${maxBytes} bytes`);
const unknown = (name: string, headers = {}) => new ClientError("MESH_E_ENCODING", name.slice(0, 50), headers);

/** Whether `readBody` turns a body with this Content-Type into UTF-8. */
export const isTextType = (type: string): boolean => /^text\/|json|xml|yaml|urlencoded/i.test(type.split(";")[0]!);

/**
 * Converts a text body to UTF-8, and charges the result to `memory`. It works in chunks, so that other clients can run
 * in between.
 */
async function inUtf8(body: Buffer, share: Share, memory: Hold, type = ""): Promise<Buffer> {
  const [, charset = "utf-8"] = /;\s*charset="?([^";\s]+)/i.exec(type) ?? [];
  if (/^(utf-?8|(us-)?ascii|binary)$/i.test(charset) || !isTextType(type)) return body;
  const decoder = decoding(charset, () => decoderFor(body, { charset, fatal: true }));
  const parts: Buffer[] = [];
  for (let at = 0; at < body.length; at += CONVERTED_BYTES) {
    const bytes = body.subarray(at, at + CONVERTED_BYTES);
    // Use the option `stream`, because some versions of Node.js decode Windows-1252 correctly only in that mode.
    const part = Buffer.from(decoding(charset, () => decoder.decode(bytes, { stream: true })));
    if (!memory.tryResize(memory.amount + part.length)) throw noRoom(share);
    parts.push(part);
    await share.turn();
  }
  return Buffer.concat([...parts, Buffer.from(decoding(charset, () => decoder.decode()))]);
}

function decoding<T>(charset: string, decode: () => T): T {
  try {
    return decode();
  } catch (error) {
    if (error instanceof RangeError) throw unknown(charset);
    throw new ClientError("MESH_E_INVALID_INPUT", `the text is not ${charset}, as its Content-Type says`);
  }
}

/** Returns the message's media type in lower case, without parameters. */
export const mediaTypeIn = ({ headers }: IncomingMessage): string =>
  (headers["content-type"] ?? "").split(";")[0]!.trim().toLowerCase();

/** Decodes a body in UTF-8 or UTF-16. Throws MESH_E_INVALID_INPUT for other encodings, which would lose characters. */
export function textOf(body: Buffer): string {
  const text = decodeText(body);
  if (text.includes("\ufffd") && !isUtf8(body))
    throw new ClientError(
      "MESH_E_INVALID_INPUT",
      "the text is neither UTF-8 nor UTF-16; save it as UTF-8, or name its charset in the Content-Type",
    );
  return text;
}
