/** A client of a relay, which speaks the relay protocol as iroh's client does. For tests and benchmarks. */
import { type KeyObject, sign } from "node:crypto";
import { once } from "node:events";
import { blake3 } from "@noble/hashes/blake3.js";
import { WebSocket } from "ws";
import { mintSecret, privateKeyOf, publicIdOf } from "../identity/secret-key.js";

const CONTEXT = new TextEncoder().encode("iroh-relay handshake v1 challenge signature");

export interface RelayKey {
  readonly privateKey: KeyObject;
  readonly id: Buffer;
}

export function newRelayKey(): RelayKey {
  const privateKey = privateKeyOf(mintSecret());
  return { privateKey, id: Buffer.from(publicIdOf(privateKey), "hex") };
}

/**
 * Connects to the relay and proves the client's id. In the result, `answer` says whether the relay admits the client.
 * To send an invalid proof, pass a different key as `signer`.
 */
export async function connectToRelay(
  port: number,
  { id, privateKey }: RelayKey,
  signer = privateKey,
  host = "127.0.0.1",
): Promise<{ readonly socket: WebSocket; readonly answer: Buffer }> {
  const socket = new WebSocket(`ws://${host}:${port}/relay`, ["iroh-relay-v2", "iroh-relay-v1"]);
  const [challenge] = (await once(socket, "message")) as [Buffer];
  const signature = sign(null, blake3(challenge.subarray(1), { context: CONTEXT }), signer);
  socket.send(Buffer.concat([Uint8Array.of(1), id, Uint8Array.of(64), signature]));
  const [answer] = (await once(socket, "message")) as [Buffer];
  return { socket, answer };
}
