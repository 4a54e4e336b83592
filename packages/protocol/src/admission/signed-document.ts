/**
 * Shared code for the documents that an authority signs, such as charters and links. Each document consists of one byte
 * that identifies its kind, and a signed payload. A document has the same bytes wherever it is sent or stored. The
 * authority gives each new version of a document a higher serial number, and the version with the highest serial
 * applies.
 */
import { type Sign, type SignedBytes, type SignedKind, signPayload } from "../wire/signed.js";

/** The maximum size of a signed document, which has to fit into one gossip broadcast. */
export const MAX_DOCUMENT_BYTES = 4_056;

/** Throws `RangeError` if the document is too large for a broadcast. */
export function signDocument(kind: SignedKind, payload: Uint8Array, sign: Sign): SignedBytes {
  const signed = signPayload(kind, payload, sign);
  if (signed.bytes.length > MAX_DOCUMENT_BYTES) throw new RangeError(`a ${kind.what} of ${signed.bytes.length} bytes`);
  return signed;
}

interface Numbered {
  readonly serial: number;
  readonly bytes: Uint8Array;
}

/**
 * Compares an offered document with the document in force. The higher serial number wins. Two different documents can
 * have the same serial if they were signed with separate copies of the authority's file. Every node then chooses the
 * document whose bytes sort first, and the other document is a `conflict`.
 */
export function orderOf(offered: Numbered, inForce: Numbered | undefined): "newer" | "known" | "older" | "conflict" {
  if (inForce === undefined || offered.serial > inForce.serial) return "newer";
  if (offered.serial < inForce.serial) return "older";
  const byBytes = compareBytes(offered.bytes, inForce.bytes);
  if (byBytes === 0) return "known";
  return byBytes < 0 ? "newer" : "conflict";
}

/** Negative if `a` sorts first, 0 if both are equal. */
function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const common = Math.min(a.length, b.length);
  for (let i = 0; i < common; i++) if (a[i] !== b[i]) return a[i]! - b[i]!;
  return a.length - b.length;
}
