/**
 * Reads and writes the block of headers in a NATS message. The client's own class for headers takes several times as
 * long, and throws on names that other clients may have sent.
 */
import { isUtf8 } from "node:buffer";
import type { Msg, MsgHdrs, MsgHdrsImpl } from "@nats-io/transport-node";

export const FIRST_LINE = "NATS/1.0\r\n";
/** A block has this many bytes besides its headers. */
export const FRAME_BYTES = FIRST_LINE.length + 2;

export const line = (name: string, value: string | number): string => `${name}: ${value}\r\n`;

/** Returns headers for the client's `publish`, which calls only their method `encode`. */
export function blockOf(lines: string): MsgHdrs {
  return { encode: () => Buffer.from(`${FIRST_LINE}${lines}\r\n`) } as Partial<MsgHdrsImpl> as MsgHdrs;
}

/** Looks up headers in the block's text, because most of a message's headers are never asked for. */
export class Headers {
  readonly #text: string;

  /** A block that is not UTF-8 is read as Latin-1, so that no byte is lost. */
  constructor(block: Buffer) {
    this.#text = block.toString(isUtf8(block) ? "utf8" : "latin1");
  }

  /** The values of a repeated header are joined by line feeds, which cannot occur in a value. */
  get(name: string): string | undefined {
    const [text, start] = [this.#text, `\n${name}:`];
    let found: string | undefined;
    for (let at = text.indexOf(start); at >= 0; at = text.indexOf(start, at + 1)) {
      const value = this.#valueAt(at + start.length);
      found = found === undefined ? value : `${found}\n${value}`;
    }
    return found;
  }

  /** Calls `use` for each line. `skipped` matches the names to leave out, and must be sticky. */
  each(use: (name: string, value: string) => void, skipped?: RegExp): void {
    const text = this.#text;
    for (let end = text.indexOf("\n"); ; ) {
      const at = end + 1;
      end = text.indexOf("\n", at);
      if (end < 0) return;
      if (skipped !== undefined) skipped.lastIndex = at;
      if (skipped?.test(text)) continue;
      const colon = text.indexOf(":", at);
      if (colon > at && colon < end) use(text.slice(at, colon), this.#valueAt(colon + 1));
    }
  }

  #valueAt(at: number): string {
    const text = this.#text;
    return text.slice(text[at] === " " ? at + 1 : at, text.indexOf("\r\n", at));
  }
}

const NO_HEADERS = new Headers(Buffer.alloc(0));

/** The client keeps a message's bytes in these fields, and offers the headers only in its own decoded form. */
interface RawMessage {
  readonly _rdata: Uint8Array;
  readonly _msg: { readonly hdr: number };
}

export function headersOf(message: Msg): Headers {
  const { _rdata: bytes, _msg } = message as unknown as RawMessage;
  return _msg.hdr > 0 ? new Headers(Buffer.from(bytes.buffer, bytes.byteOffset, _msg.hdr)) : NO_HEADERS;
}
