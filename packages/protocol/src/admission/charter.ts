/**
 * The charter of a mesh: who may join, who may issue passes, and who was removed. The mesh's authority signs it, and every
 * member keeps the newest one. It travels as a broadcast (kind 0x03), in the hello exchange and in files, always as the same
 * bytes (docs/protocol/admission.proto).
 *
 * - One key signs one small document. A chain of changes would strand nodes that were offline during one of them.
 * - Nothing expires by date, because laptops sleep and clocks are wrong.
 * - Charters travel with the greeting, before passes are checked, so that both sides judge by the newest one.
 */
import { choice, hex, list, Message, mapped, meshName, nested, nodeId, nodeType, uint } from "../wire/fields.js";
import { hasSigned, openSigned, type Sign, type SignedBytes, type SignedKind, type Verify } from "../wire/signed.js";
import { MAX_DOCUMENT_BYTES, signDocument } from "./signed-document.js";

export const CHARTER_LEAD = 0x03;
/** In a mesh with a short name, 8 issuers and 180 revoked nodes take 4,010 bytes. */
export const MAX_CHARTER_BYTES = MAX_DOCUMENT_BYTES;
export const MAX_ISSUERS = 8;
export const MAX_REVOKED = 180;
/** The charter names a revoked node by the first 16 bytes of its id. */
export const REVOKED_DIGITS = 32;

/**
 * | value | who may join |
 * |---|---|
 * | `open` | every node |
 * | `ask` | every node; those without a pass are marked |
 * | `closed` | only nodes with a pass |
 */
export type AdmissionMode = "open" | "ask" | "closed";

export interface Issuer {
  /** The id of a node, which signs passes with its own key. */
  readonly id: string;
  /** The types that it may admit. Empty: any type. */
  readonly types: readonly string[];
}

export interface Charter {
  readonly mesh: string;
  /** The charter with the highest serial applies. */
  readonly serial: number;
  readonly admission: AdmissionMode;
  readonly issuers: readonly Issuer[];
  /** The first 32 digits of the removed nodes' ids. */
  readonly revoked: readonly string[];
  /** The public key of the authority, which signs the charter: 64 digits. */
  readonly root: string;
}

export interface SignedCharter extends Charter, SignedBytes {}

/** Looks only at the charter. `Admission.isRevoked` also knows the revocations that do not fit into it. */
export function isRevokedBy({ revoked }: Pick<Charter, "revoked">, id: string): boolean {
  return revoked.includes(id.slice(0, REVOKED_DIGITS));
}

const KIND: SignedKind = {
  what: "charter",
  domain: "meshwork/charter/1",
  lead: [CHARTER_LEAD],
  maxBytes: MAX_CHARTER_BYTES,
};
const MODES = ["open", "ask", "closed"] as const satisfies readonly AdmissionMode[];
const ISSUER = new Message({ id: nodeId(1, "key"), types: list(MAX_CHARTER_BYTES, "types", nodeType(2)) });
const REVOKED = new Message({ id: hex(1, REVOKED_DIGITS / 2, "id") });
const revoked = mapped(
  nested(5, MAX_CHARTER_BYTES, "revoked", REVOKED),
  ({ id }) => id,
  (id) => ({ id }),
);
/** 7 to 9 are reserved for a recovery key, handovers between roots, and others. */
const CHARTER = new Message({
  mesh: meshName(1),
  serial: uint(2),
  // A mode of a later version is stricter than those known here.
  admission: choice(3, MODES, "closed"),
  issuers: list(MAX_ISSUERS, "issuers", nested(4, MAX_CHARTER_BYTES, "issuer", ISSUER)),
  revoked: list(MAX_REVOKED, "revoked nodes", revoked),
  root: nodeId(6, "root"),
});

/** `sign` must use the authority's key. Throws `RangeError` if the charter exceeds a limit. */
export function signCharter(charter: Charter, sign: Sign): SignedCharter {
  if (charter.issuers.length > MAX_ISSUERS) throw new RangeError(`a charter has at most ${MAX_ISSUERS} issuers`);
  if (charter.revoked.length > MAX_REVOKED) throw new RangeError(`a charter has at most ${MAX_REVOKED} revoked nodes`);
  return { ...charter, ...signDocument(KIND, CHARTER.encode(charter), sign) };
}

/** Decodes a charter with its leading byte, without verifying it. Throws only `DecodeError`. The result is a copy. */
export function decodeCharter(content: Uint8Array): SignedCharter {
  const signed = openSigned(KIND, content);
  return { ...CHARTER.decode(signed.payload, MAX_CHARTER_BYTES, "charter"), ...signed };
}

/** True if the charter's own root signed it. The caller decides whether it follows that root. */
export function verifyCharter(charter: SignedCharter, verify: Verify): boolean {
  return hasSigned(charter.root, KIND, charter, verify);
}
