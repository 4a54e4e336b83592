/**
 * Decodes the gossip broadcasts of a mesh: node records, obituaries, and announcements that a split mesh has merged.
 * Charters (kind 0x03) are decoded as `unknown`. They need no decoder here, because the admission code handles them
 * before broadcasts reach the membership protocol.
 *
 * The first byte of a broadcast tells the kinds apart. A record starts with a protobuf field tag, which is at least
 * 0x08. The other kinds start with a byte from 0x00 to 0x07, which is never a valid field tag. A node that can decode
 * only records therefore rejects the other kinds.
 */
import { DecodeError } from "@meshwork/base";
import type { SignedRecord } from "./envelope.js";
import { decodeEnvelope } from "./envelope.js";
import { decodeMerged, MERGED_LEAD, type SignedMerged } from "./merged.js";
import { decodeObituary, OBITUARY_LEAD, type Obituary } from "./obituary.js";

export type Broadcast =
  | { readonly kind: "record"; readonly signed: SignedRecord }
  | { readonly kind: "obituary"; readonly obituary: Obituary }
  | { readonly kind: "merged"; readonly merged: SignedMerged }
  /**
   * A kind of broadcast that was added in a later version of meshwork. This node forwards the broadcast, and otherwise
   * ignores it.
   */
  | { readonly kind: "unknown"; readonly lead: number };

const FIRST_FIELD_TAG = 0x08;

/** Decodes a broadcast without verifying signatures. Throws only `DecodeError`. */
export function decodeBroadcast(content: Uint8Array): Broadcast {
  const lead = content[0];
  if (lead === undefined) throw new DecodeError("an empty broadcast", 0);
  if (lead >= FIRST_FIELD_TAG) return { kind: "record", signed: decodeEnvelope(content) };
  if (lead === OBITUARY_LEAD) return { kind: "obituary", obituary: decodeObituary(content) };
  if (lead === MERGED_LEAD) return { kind: "merged", merged: decodeMerged(content) };
  return { kind: "unknown", lead };
}

/** Returns the decoded value, or undefined if the bytes are malformed. */
export function readable<T>(content: Uint8Array, decode: (content: Uint8Array) => T): T | undefined {
  try {
    return decode(content);
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}
