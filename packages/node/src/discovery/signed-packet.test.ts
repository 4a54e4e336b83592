import { sign } from "node:crypto";
import { expect, test } from "vitest";
import { privateKeyOf } from "../identity/secret-key.js";
import { Verifier } from "../identity/verifier.js";
import { newIdentity } from "../testing/discovery-acceptance.js";
import { base32Id, idOfBase32, zBase32Id } from "./base32.js";
import { MAX_MESSAGE_BYTES, readPacket, signPacket } from "./signed-packet.js";

const { verify } = new Verifier();
const REACH = { addresses: ["203.0.113.5:4711"], relayUrl: "http://relay.test:3340/" };

function packet(reach = REACH) {
  const { id, secretKey } = newIdentity();
  return { id, packet: signPacket(id, reach, 1_766_000_000_000_000, (m) => sign(null, m, privateKeyOf(secretKey))) };
}

test("a packet is read only with the key that signed it, and only if nothing in it has changed", () => {
  const { id, packet: signed } = packet();
  expect(readPacket(id, signed, verify)).toEqual(REACH);
  expect(readPacket(newIdentity().id, signed, verify)).toBeUndefined();
  expect(readPacket(id, { ...signed, time: signed.time + 1 }, verify)).toBeUndefined();
  const message = Buffer.from(signed.message);
  message[message.length - 1]! ^= 1;
  expect(readPacket(id, { ...signed, message }, verify)).toBeUndefined();
});

test("the longest addresses and relay fit into a packet", () => {
  const addresses = Array.from({ length: 8 }, (_, n) => `[2001:db8:1111:2222:3333:4444:5555:666${n}]:65535`);
  const reach = { addresses, relayUrl: `https://${"a-long-name.".repeat(9)}test/` };
  const { id, packet: signed } = packet(reach);
  expect(signed.message.length).toBeLessThan(MAX_MESSAGE_BYTES);
  expect(readPacket(id, signed, verify)).toEqual(reach);
});

test("ids in base32 and z-base-32", () => {
  const id = "112233445566778899aabbccddeeff00".repeat(2);
  // The expected value comes from Python's `base64.b32encode`.
  expect(base32Id(id)).toBe("cerdgrcvmz3yrgnkxpgn33x7aaisem2ekvthpcezvk54zxpo74aa");
  expect(idOfBase32(base32Id(id))).toBe(id);
  // This is the same value in the z-base-32 alphabet.
  expect(zBase32Id(id)).toBe("nrtdgtnic35atgpkzxgp55z9yye1rc4rkiu8xnr3ik7h3zxq9hyy");
  expect(idOfBase32("not an id")).toBeUndefined();
});
