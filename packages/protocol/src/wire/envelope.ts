/**
 * The signed envelope of a node's record. It holds the encoded record (`payload`) and that node's signature over
 * `"meshwork/node-record/1" 0x00 payload`. Because of the prefix, the signature is not valid in any other protocol.
 *
 * Decoding does not verify the signature, because verifying takes 67 µs and decoding only 3 µs. A node verifies only
 * the records that its directory would accept (`Directory.wants`).
 */
import { MeshError } from "@meshwork/base";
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

/**
 * A node's record with its signature. `bytes` holds both in encoded form. Nodes send these bytes in broadcasts, and
 * when they synchronise their directories.
 */
export interface SignedRecord extends SignedBytes {
  readonly record: NodeRecord;
}

/**
 * The maximum size of an envelope, which is a node's record with its signature. It has to fit into an iroh-gossip frame
 * of 4,096 bytes.
 */
export const MAX_ENVELOPE_BYTES = 4_000;

const KIND: SignedKind = {
  what: "envelope",
  domain: "meshwork/node-record/1",
  lead: [],
  maxBytes: MAX_ENVELOPE_BYTES,
};

/**
 * Encodes and signs a node's record. `sign` must use that node's private key. Throws MESH_E_RECORD_TOO_LARGE if the
 * signed record exceeds `MAX_ENVELOPE_BYTES`, or if a field exceeds its limit.
 */
export function signRecord(record: NodeRecord, sign: Sign): SignedRecord {
  const signed = signPayload(KIND, encodeRecord(record), sign);
  const { length } = signed.bytes;
  if (length <= MAX_ENVELOPE_BYTES) return { record, ...signed };
  throw new MeshError("MESH_E_RECORD_TOO_LARGE", `${length} bytes, at most ${MAX_ENVELOPE_BYTES}`);
}

/**
 * Decodes an envelope, which is a node's record with its signature. Throws only `DecodeError`. The result shares no
 * memory with `content`.
 */
export function decodeEnvelope(content: Uint8Array): SignedRecord {
  const signed = openSigned(KIND, content);
  return { record: decodeRecord(signed.payload), ...signed };
}

/** True if the record was signed by the node that it describes. */
export function verifyEnvelope(signed: SignedRecord, verify: Verify): boolean {
  return hasSigned(signed.record.id, KIND, signed, verify);
}
