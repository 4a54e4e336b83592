/**
 * The signed envelope of a node record. It holds the encoded record (`payload`) and a signature by the record's own key
 * over `"meshwork/node-record/1" 0x00 payload`. Because of the prefix, the signature is not valid in any other
 * protocol.
 *
 * Decoding does not verify the signature, because that takes 67 µs and a decode only 3 µs. The membership verifies only
 * records that the directory would accept (`Directory.wants`).
 */
import { MeshError } from "../errors.js";
import { decodeRecord, encodeRecord, type NodeRecord } from "./record.js";
import {
  hasSigned,
  openSigned,
  type Sign,
  type SignedBytes,
  type SignedKind,
  signPayload,
  type Verify,
} from "./signed.js";

/** A node record with its signature. `bytes` is the encoded envelope, which is sent in broadcasts and syncs. */
export interface SignedRecord extends SignedBytes {
  readonly record: NodeRecord;
}

/** The maximum size of an envelope. It has to fit into an iroh-gossip frame of 4,096 bytes. */
export const MAX_ENVELOPE_BYTES = 4_000;

const KIND: SignedKind = {
  what: "envelope",
  domain: "meshwork/node-record/1",
  lead: [],
  maxBytes: MAX_ENVELOPE_BYTES,
};

/**
 * Encodes and signs a record. `sign` must use the key of the record's id. Throws MESH_E_RECORD_TOO_LARGE if the envelope exceeds `MAX_ENVELOPE_BYTES`
 * or a field exceeds its limit.
 */
export function signRecord(record: NodeRecord, sign: Sign): SignedRecord {
  const signed = signPayload(KIND, encodeRecord(record), sign);
  const { length } = signed.bytes;
  if (length <= MAX_ENVELOPE_BYTES) return { record, ...signed };
  throw new MeshError("MESH_E_RECORD_TOO_LARGE", `${length} bytes, at most ${MAX_ENVELOPE_BYTES}`);
}

/** Decodes an envelope and its record. Throws only `DecodeError`. The result is a copy. */
export function decodeEnvelope(content: Uint8Array): SignedRecord {
  const signed = openSigned(KIND, content);
  return { record: decodeRecord(signed.payload), ...signed };
}

/** True if the record's own key made the signature. */
export function verifyEnvelope(signed: SignedRecord, verify: Verify): boolean {
  return hasSigned(signed.record.id, KIND, signed, verify);
}
