/** Splits a request's body into lines, one per event. It works in chunks, so that other clients can run in between. */

import { isUtf8 } from "node:buffer";
import { MeshError, type Share } from "@meshwork/base";
import { MAX_EVENT_BYTES } from "@meshwork/log";
import { decoderFor, TextLines } from "@meshwork/node";
import { ClientError } from "../errors.js";
import { noRoom } from "../http/body.js";

const MAX_LINES = 100_000;
const PART_BYTES = 64 * 1024;
/** A line takes about this much memory besides its bytes. */
const LINE_OBJECT_BYTES = 120;

/**
 * Returns the body's non-empty lines. They keep their bytes, even if these are not UTF-8, because a log shipper would
 * repeat a refused request for ever. Throws if there are too many lines, if a line is too long for an event, or if the
 * lines do not fit into the client's share of memory.
 */
export async function linesOf(body: Buffer, share: Share): Promise<Buffer[]> {
  const text = new TextLines("name its charset in the Content-Type", isSavedFile(body) ? undefined : "binary");
  const memory = share.count("memory");
  const lines: Buffer[] = [];
  const take = (split: () => readonly (string | Buffer)[]) => {
    let bytes = memory.amount;
    for (const line of checked(split)) {
      lines.push(typeof line === "string" ? Buffer.from(line) : line);
      bytes += LINE_OBJECT_BYTES + lines.at(-1)!.length;
    }
    if (lines.length > MAX_LINES) throw invalid(`more than ${MAX_LINES} lines, at most ${MAX_LINES} in one request`);
    if (!memory.tryResize(bytes)) throw noRoom(share);
  };
  for (let at = 0; at < body.length; at += PART_BYTES) {
    await share.turn();
    take(() => text.push(body.subarray(at, at + PART_BYTES)));
    if (text.begun.length <= MAX_EVENT_BYTES + 1) continue;
    const why = `event ${lines.length + 1} has more than ${MAX_EVENT_BYTES} bytes; no event is stored`;
    throw new MeshError("MESH_E_BODY_TOO_LARGE", why, { stored: 0 });
  }
  take(() => text.end());
  if (lines.length === 0) throw invalid("the body has no lines");
  return lines;
}

/**
 * Whether the body is a file whose bytes must not be split at each line feed: UTF-16, UTF-8 to which PowerShell has
 * appended UTF-16, or indented JSON. `TextLines` converts or refuses such a file.
 */
function isSavedFile(body: Buffer): boolean {
  const { encoding } = decoderFor(body);
  if (encoding === "utf-8") {
    const end = body.subarray(-64).toString("latin1");
    return end.endsWith("\0\n\0") || (/[\r\n]\s*[\]}]+\s*$/.test(end) && isUtf8(body) && !body.includes(0));
  }
  // A line of other bytes can begin like UTF-16 too, but then its line feed is a single byte.
  if (body.length % 2 === 1) return false;
  const hasMark = body[0]! >= 0xfe && body[1]! >= 0xfe;
  return !body.includes("\n") || body.includes(hasMark ? "\0" : encoding === "utf-16le" ? "\n\0" : "\0\n");
}

function checked<T>(split: () => T): T {
  try {
    return split();
  } catch (error) {
    throw invalid((error as MeshError).detail);
  }
}

const invalid = (detail: string | undefined) => new ClientError("MESH_E_INVALID_INPUT", detail);
