/**
 * Records, passes, charters and broadcasts all use this signed envelope, which holds an encoded payload and an Ed25519
 * signature. The signature covers a domain string, a zero byte, an optional context and the payload.
 *
 * The domain string identifies the kind of message, so the signature is not valid in any other protocol. The context is
 * signed but not sent. For example, the context of a pass includes the mesh's name, so the pass is not valid for
 * another mesh.
 */
import { DecodeError } from "@meshwork/base";
import { bytes, exactBytes, Message } from "./fields.js";

export type Sign = (message: Uint8Array) => Uint8Array;
/** Checks a signature. `id` is the public key of the signer. */
export type Verify = (id: string, message: Uint8Array, signature: Uint8Array) => boolean;

export interface SignedPayload {
  readonly payload: Uint8Array;
  readonly signature: Uint8Array;
}

export const SIGNATURE_BYTES = 64;
const SIGNED = new Message({ payload: bytes(1), signature: exactBytes(2, SIGNATURE_BYTES, "signature") });

/** A context is extra data that is signed together with a payload, but is not sent. By default it is empty. */
const NO_CONTEXT: Uint8Array = new Uint8Array(0);

function signatureInput(domain: string, context: Uint8Array, payload: Uint8Array): Uint8Array {
  const input = new Uint8Array(domain.length + 1 + context.length + payload.length);
  for (let i = 0; i < domain.length; i++) input[i] = domain.charCodeAt(i);
  input.set(context, domain.length + 1);
  input.set(payload, domain.length + 1 + context.length);
  return input;
}

/** Describes one kind of signed message. */
export interface SignedKind {
  /** What error messages call this kind of message. */
  readonly what: string;
  /** A prefix of the signed bytes, which makes the signature invalid for any other kind of message. */
  readonly domain: string;
  /**
   * The bytes with which every message of this kind begins, before its protobuf fields. The first byte is from 0x00 to
   * 0x07. It cannot be mistaken for the start of a protobuf field, because these values would mean field number 0,
   * which is invalid.
   */
  readonly lead: readonly number[];
  readonly maxBytes: number;
}

export interface SignedBytes extends SignedPayload {
  /** The whole encoded message, as it is sent over the network. */
  readonly bytes: Uint8Array;
}

export function signPayload(kind: SignedKind, payload: Uint8Array, sign: Sign, context = NO_CONTEXT): SignedBytes {
  const signature = Uint8Array.from(sign(signatureInput(kind.domain, context, payload)));
  if (signature.length !== SIGNATURE_BYTES) throw new RangeError(`a signature of ${signature.length} bytes`);
  return { payload, signature, bytes: SIGNED.encode({ payload, signature }, kind.lead) };
}

/**
 * Splits a message into its payload and its signature, without verifying it. Throws only `DecodeError`. The result is a
 * copy, because a view would keep the whole network buffer in memory.
 */
export function openSigned({ what, lead, maxBytes }: SignedKind, content: Uint8Array): SignedBytes {
  if (lead.some((byte, at) => content[at] !== byte)) throw new DecodeError(`not a ${what}`, 0);
  if (content.length > maxBytes) throw new DecodeError(`${what} has ${content.length} bytes, at most ${maxBytes}`);
  const bytes = new Uint8Array(content);
  return { ...SIGNED.decode(bytes.subarray(lead.length), maxBytes, what), bytes };
}

export function hasSigned(
  signer: string,
  { domain }: SignedKind,
  { payload, signature }: SignedPayload,
  verify: Verify,
  context = NO_CONTEXT,
): boolean {
  return verify(signer, signatureInput(domain, context, payload), signature);
}
