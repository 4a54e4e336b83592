/** Reads the body of a request, or of a local program's answer. It stops as soon as a limit is exceeded. */
import { isUtf8 } from "node:buffer";
import type { EventEmitter } from "node:events";
import type { IncomingMessage } from "node:http";
import type { Readable } from "node:stream";
import { createGunzip } from "node:zlib";
import { decoderFor, decodeText } from "@meshwork/node";
import { ClientError } from "../errors.js";

const MAX_BODY_BYTES = 8 * 1024 * 1024;
/** All bodies together. */
const MAX_BYTES = 64 * 1024 * 1024;
/** A request's body has this time, and further time for each byte that arrives. */
const BODY_MS = 30_000;
const SLOWEST_BYTES_PER_MS = 8;
/** No request that keeps to these limits takes longer. */
export const LONGEST_REQUEST_MS = Math.ceil(2 * BODY_MS + MAX_BODY_BYTES / SLOWEST_BYTES_PER_MS);

interface ReadOptions {
  readonly maxBytes?: number | undefined;
  readonly hasTimeLimit?: boolean;
  /** Called if the headers give no reason to refuse the body. */
  readonly onAccepted?: () => void;
}

interface Collecting {
  readonly maxBytes: number;
  readonly isGzip: boolean;
  readonly hasTimeLimit: boolean;
}

/** Owner: the server. */
export class Bodies {
  #bytes = 0;

  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Resolves with the expanded body, and with text as UTF-8 if the message names another character set. The body counts
   * until `user` closes: the answer that is made of it. Throws a ClientError.
   */
  async read(message: IncomingMessage, user: EventEmitter, options: ReadOptions = {}): Promise<Buffer> {
    const { maxBytes = MAX_BODY_BYTES, onAccepted, hasTimeLimit = false } = options;
    const { "content-length": length = "0", "content-encoding": coding = "", "content-type": type } = message.headers;
    const isGzip = /^(x-)?gzip$/i.test(coding);
    if (Number(length) > maxBytes) throw tooLarge(maxBytes);
    if (!isGzip && !/^(identity|utf-?8)?$/i.test(coding)) throw unknown(coding, { "accept-encoding": "gzip" });
    const { "transfer-encoding": transfer = "chunked" } = message.headers;
    if (transfer.toLowerCase() !== "chunked") throw unknown(`Transfer-Encoding: ${transfer}`);
    onAccepted?.();
    const body = await this.#collect(message, user, { maxBytes, isGzip, hasTimeLimit });
    return inUtf8(body, type);
  }

  #collect(message: IncomingMessage, user: EventEmitter, { maxBytes, isGzip, hasTimeLimit }: Collecting) {
    return new Promise<Buffer>((resolve, reject) => {
      const gunzip = isGzip ? message.pipe(createGunzip()) : undefined;
      const source: Readable = gunzip ?? message;
      const chunks: Buffer[] = [];
      const startedAtMs = performance.now();
      let bytes = 0;
      let timer: NodeJS.Timeout | undefined;
      const finish = (error?: ClientError) => {
        clearTimeout(timer);
        source.removeAllListeners("data").off("end", onEnd);
        message.off("close", onGone).unpipe();
        gunzip?.destroy();
        if (error === undefined) resolve(chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks, bytes));
        else reject(error);
      };
      const onEnd = () => finish();
      const onGone = () => message.complete || finish(new ClientError("MESH_E_INVALID_INPUT", "the body ended early"));
      const checkTime = () => {
        const leftMs = BODY_MS + bytes / SLOWEST_BYTES_PER_MS - (performance.now() - startedAtMs);
        if (leftMs > 0) timer = setTimeout(checkTime, leftMs).unref();
        else finish(new ClientError("MESH_E_REQUEST_TOO_SLOW", `${bytes} bytes of its body have come`));
      };
      user.once("close", () => {
        this.#bytes -= bytes;
        bytes = 0;
        if (gunzip?.destroyed === false) finish(new ClientError("MESH_E_INVALID_INPUT", "the body ended early"));
      });
      source.on("data", (chunk: Buffer) => {
        bytes += chunk.length;
        this.#bytes += chunk.length;
        chunks.push(chunk);
        if (bytes > maxBytes) finish(tooLarge(maxBytes));
        else if (this.#bytes > MAX_BYTES)
          finish(new ClientError("MESH_E_RATE_LIMITED", "too many large bodies at once"));
      });
      source.on("end", onEnd);
      message.on("close", onGone);
      gunzip?.on("error", ({ message: why }) => finish(new ClientError("MESH_E_INVALID_INPUT", `gzip: ${why}`)));
      if (hasTimeLimit && !message.complete) checkTime();
    });
  }
}

const tooLarge = (maxBytes: number) => new ClientError("MESH_E_REQUEST_TOO_LARGE", `at most ${maxBytes} bytes`);
const unknown = (name: string, headers = {}) => new ClientError("MESH_E_ENCODING", name.slice(0, 50), headers);

/** Whether `Bodies` turns a body with this Content-Type into UTF-8. */
export const isTextType = (type: string): boolean => /^text\/|json|xml|yaml|urlencoded/i.test(type.split(";")[0]!);

function inUtf8(body: Buffer, type = ""): Buffer {
  const [, charset = "utf-8"] = /;\s*charset="?([^";\s]+)/i.exec(type) ?? [];
  if (!isTextType(type) || /^(utf-?8|(us-)?ascii|binary)$/i.test(charset)) return body;
  try {
    // Some versions of Node decode Windows-1252 correctly only as a stream.
    const decoder = decoderFor(body, { charset, fatal: true });
    return Buffer.from(decoder.decode(body, { stream: true }) + decoder.decode());
  } catch (error) {
    if (error instanceof RangeError) throw unknown(charset);
    throw new ClientError("MESH_E_INVALID_INPUT", `the text is not ${charset}, as its Content-Type says`);
  }
}

/** In lower case, without parameters. */
export const mediaTypeIn = ({ headers }: IncomingMessage): string =>
  (headers["content-type"] ?? "").split(";")[0]!.trim().toLowerCase();

/** Text in UTF-8 or UTF-16. Throws MESH_E_INVALID_INPUT for others, whose letters would be lost. */
export function textOf(body: Buffer): string {
  const text = decodeText(body);
  if (text.includes("\ufffd") && !isUtf8(body))
    throw new ClientError(
      "MESH_E_INVALID_INPUT",
      "the text is neither UTF-8 nor UTF-16; save it as UTF-8, or name its charset in the Content-Type",
    );
  return text;
}
