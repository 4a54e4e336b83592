/**
 * Reads and writes the block of headers in a NATS message. The client's own class for headers takes several times as
 * long, and throws on names that other clients may have sent.
 */
import { isUtf8 } from "node:buffer";
import type { Msg, MsgHdrs, MsgHdrsImpl } from "@nats-io/transport-node";

/** The values of a repeated header are joined by line feeds, which cannot occur in a value. */
export type Headers = ReadonlyMap<string, string>;

const NO_HEADERS: Headers = new Map();
const FIRST_LINE = "NATS/1.0\r\n";
/** A block has this many bytes besides its headers. */
export const FRAME_BYTES = FIRST_LINE.length + 2;

export const line = (name: string, value: string | number): string => `${name}: ${value}\r\n`;

/** Returns headers for the client's `publish`, which calls only their method `encode`. */
export function blockOf(lines: string): MsgHdrs {
  return { encode: () => Buffer.from(`${FIRST_LINE}${lines}\r\n`) } as Partial<MsgHdrsImpl> as MsgHdrs;
}

/** A block that is not UTF-8 is read as Latin-1, so that no byte is lost. */
export function parseBlock(block: Buffer): Headers {
  const text = block.toString(isUtf8(block) ? "utf8" : "latin1");
  const headers = new Map<string, string>();
  for (const each of text.split("\r\n").slice(1)) {
    const colon = each.indexOf(":");
    if (colon < 1) continue;
    const [name, value] = [each.slice(0, colon), each.slice(each[colon + 1] === " " ? colon + 2 : colon + 1)];
    headers.set(name, headers.has(name) ? `${headers.get(name)}\n${value}` : value);
  }
  return headers;
}

/** The client keeps a message's bytes in these fields, and offers the headers only in its own decoded form. */
interface RawMessage {
  readonly _rdata: Uint8Array;
  readonly _msg: { readonly hdr: number };
}

export function headersOf(message: Msg): Headers {
  const { _rdata: bytes, _msg } = message as unknown as RawMessage;
  return _msg.hdr > 0 ? parseBlock(Buffer.from(bytes.buffer, bytes.byteOffset, _msg.hdr)) : NO_HEADERS;
}
