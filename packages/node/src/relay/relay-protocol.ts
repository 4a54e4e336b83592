/**
 * The parts of iroh's relay protocol that a server needs (crate `iroh-relay` 1.4, `relay_proto`): one binary WebSocket message per frame,
 * whose first byte is the type.
 *
 * | type | direction | rest of the frame |
 * |---|---|---|
 * | 0 | to the client | 16 random bytes, the challenge |
 * | 1 | to the relay | id (32), length of the signature (1 byte, 64), signature over the challenge |
 * | 2, 3 | to the client | the client is admitted, or refused: length (1 byte) and reason |
 * | 4 | to the relay | destination (32), congestion mark (1), a datagram |
 * | 5 | to the relay | destination (32), congestion mark (1), size of each datagram (2), datagrams |
 * | 6, 7 | to the client | as 4 and 5, with the source in the place of the destination |
 * | 8 | to the client | id (32) of a peer that has sent to this client and is gone |
 * | 9, 10 | both | ping and pong with 8 bytes |
 * | 13 | to the client | 1: the same id has connected again |
 */
import { createPublicKey, verify } from "node:crypto";
import { blake3 } from "@noble/hashes/blake3.js";

export const RELAY_PATH = "/relay";
/** The supported WebSocket subprotocols, newest first. The server picks the first of them that the client offers. */
export const RELAY_SUBPROTOCOLS = ["iroh-relay-v2", "iroh-relay-v1"] as const;
export const CHALLENGE_BYTES = 16;
/** The largest frame that iroh's clients send or accept (`MAX_PACKET_SIZE`). */
export const MAX_FRAME_BYTES = 64 << 10;
export const PING_BYTES = 8;
const ID_BYTES = 32;
const ECN_BYTES = 1;
const SEGMENT_SIZE_BYTES = 2;
const SIGNATURE_BYTES = 64;
const PROOF_BYTES = 1 + ID_BYTES + 1 + SIGNATURE_BYTES;
const SIGNATURE_CONTEXT = new TextEncoder().encode("iroh-relay handshake v1 challenge signature");
/** ASN.1 header of a raw Ed25519 public key (RFC 8410 §4). */
const SPKI_PREFIX = Buffer.from("302a300506032b6570032100", "hex");

export const FRAME = {
  challenge: 0,
  proof: 1,
  admitted: 2,
  refused: 3,
  send: 4,
  sendBatch: 5,
  peerGone: 8,
  ping: 9,
  pong: 10,
  status: 13,
} as const;

export function frame(type: number, ...parts: readonly Uint8Array[]): Buffer {
  return Buffer.concat([Uint8Array.of(type), ...parts]);
}

export function refusedFrame(reason: string): Buffer {
  const text = Buffer.from(reason.slice(0, 120));
  return frame(FRAME.refused, Uint8Array.of(text.length), text);
}

/**
 * The frame that tells a client that a new connection with the same node id has reached the relay. It exists only in
 * version 2 of the relay protocol.
 */
export const REPLACED = frame(FRAME.status, Uint8Array.of(1));

/**
 * A client proves its id by signing the relay's random `challenge`. Returns that id as 64 hex digits, or undefined if
 * `message` is not a valid proof.
 */
export function provenId(message: Buffer, challenge: Uint8Array): string | undefined {
  if (message[0] !== FRAME.proof || message.length !== PROOF_BYTES) return undefined;
  if (message[1 + ID_BYTES] !== SIGNATURE_BYTES) return undefined;
  const id = message.subarray(1, 1 + ID_BYTES);
  try {
    const key = createPublicKey({ key: Buffer.concat([SPKI_PREFIX, id]), format: "der", type: "spki" });
    const signed = blake3(challenge, { context: SIGNATURE_CONTEXT });
    return verify(null, signed, key, message.subarray(2 + ID_BYTES)) ? id.toString("hex") : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Prepares a client's frame for forwarding, by overwriting the destination's id in the frame with the sender's id.
 * Returns the destination's id and the frame. Returns undefined if the frame carries no datagrams. Such a frame must
 * not be forwarded, because iroh's client cannot read it and would disconnect from the relay.
 */
export function forward(message: Buffer, source: Uint8Array) {
  const type = message[0];
  if (type !== FRAME.send && type !== FRAME.sendBatch) return undefined;
  const header = 1 + ID_BYTES + ECN_BYTES + (type === FRAME.sendBatch ? SEGMENT_SIZE_BYTES : 0);
  if (message.length <= header) return undefined;
  const destination = message.toString("hex", 1, 1 + ID_BYTES);
  message[0] = type + 2;
  message.set(source, 1);
  return { destination, forwarded: message };
}
