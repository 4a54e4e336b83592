/**
 * Encodes and verifies pkarr packets, in which a node publishes its addresses. A packet is a DNS message with TXT
 * records for `_iroh.<id>`, signed with the node's key as BitTorrent's BEP 44 specifies. The same bytes are sent over
 * HTTP and through BitTorrent's mainline DHT.
 */
import type { Verify } from "@meshwork/protocol";
import * as dns from "dns-packet";
import { zBase32Id } from "./base32.js";
import { attributesOf, type Reach, reachOf } from "./discovery.js";

/** The size limit for a value in BitTorrent's DHT (BEP 44). The signature and the timestamp do not count towards it. */
export const MAX_MESSAGE_BYTES = 1_000;
export const SIGNATURE_BYTES = 64;
const TTL_S = 30;
const HEADER_BYTES = 12;
const ANSWER_COUNT_AT = 6;

export interface SignedPacket {
  readonly signature: Uint8Array;
  /** The packet's timestamp, in microseconds since 1970. A newer packet replaces an older one. */
  readonly time: number;
  readonly message: Uint8Array;
}

/** This node's id, with functions that sign with its key and verify the signatures of other nodes. */
export interface NodeKey {
  readonly id: string;
  readonly sign: (message: Uint8Array) => Uint8Array;
  readonly verify: Verify;
}

export function signPacket(id: string, reach: Reach, time: number, sign: NodeKey["sign"]): SignedPacket {
  const message = encodeMessage(`_iroh.${zBase32Id(id)}`, attributesOf(reach));
  return { signature: sign(signable(time, message)), time, message };
}

/**
 * Returns the addresses that the node `id` has published in a signed discovery packet. Returns undefined if the packet
 * is not signed by that node or names no address.
 */
export function readPacket(id: string, packet: SignedPacket, verify: Verify): Reach | undefined {
  const { signature, time, message } = packet;
  if (message.length > MAX_MESSAGE_BYTES || !verify(id, signable(time, message), signature)) return undefined;
  try {
    const name = `_iroh.${zBase32Id(id)}`;
    const { answers = [] } = dns.decode(Buffer.from(message));
    return reachOf(
      answers.flatMap((answer) =>
        answer.type === "TXT" && answer.name.toLowerCase() === name ? [textOfTxt(answer.data)] : [],
      ),
    );
  } catch {
    return undefined;
  }
}

/** Joins the strings of one TXT record. */
export function textOfTxt(data: dns.TxtData): string {
  return (Array.isArray(data) ? data : [data]).map(String).join("");
}

function signable(time: number, message: Uint8Array): Uint8Array {
  return Buffer.concat([Buffer.from(`3:seqi${time}e1:v${message.length}:`), message]);
}

/**
 * Encodes TXT records that share one name. `dns-packet` would repeat the name's 60 bytes in each record, so later
 * records get a pointer to the first name instead.
 */
function encodeMessage(name: string, texts: readonly string[]): Uint8Array {
  const encode = (text: string, recordName: string) =>
    dns.encode({ type: "response", answers: [{ type: "TXT", class: "IN", ttl: TTL_S, name: recordName, data: text }] });
  const [first = "", ...further] = texts;
  const message = encode(first, name);
  message.writeUInt16BE(texts.length, ANSWER_COUNT_AT);
  const pointer = Buffer.from([0xc0, HEADER_BYTES]);
  // All DNS records have the same name, which is written only once to save space. Each record after the first is
  // encoded with the placeholder name ".", which takes one byte. That byte is then replaced by a DNS compression
  // pointer to the first record's name.
  return Buffer.concat([
    message,
    ...further.flatMap((text) => [pointer, encode(text, ".").subarray(HEADER_BYTES + 1)]),
  ]);
}
