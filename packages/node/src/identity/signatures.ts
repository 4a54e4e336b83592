/**
 * Signs and verifies with the native library. If the library is missing, the crypto module of Node.js is used instead.
 * Both implementations accept the same signatures.
 */
import { createPublicKey, sign, verify } from "node:crypto";
import { findNativeKeys } from "@meshwork/transport/keys";
import { privateKeyOf } from "./secret-key.js";

const SIGNATURE_BYTES = 64;

export interface VerifyingKey {
  verify(message: Uint8Array, signature: Uint8Array): boolean;
}

export function signerOf(secretKey: Uint8Array): (message: Uint8Array) => Uint8Array {
  const native = findNativeKeys();
  if (native === undefined) {
    const key = privateKeyOf(secretKey);
    return (message) => sign(null, message, key);
  }
  const key = new native.SigningKey(secretKey);
  return (message) => {
    const signature = Buffer.allocUnsafeSlow(SIGNATURE_BYTES);
    key.sign(message, signature);
    return signature;
  };
}

/** Throws if the id is not a valid key. */
export function verifyingKeyOf(id: string): VerifyingKey {
  const bytes = Buffer.from(id, "hex");
  const native = findNativeKeys();
  if (native !== undefined) return new native.VerifyingKey(bytes);
  if (isWeak(bytes)) throw new Error("a key of small order");
  const x = bytes.toString("base64url");
  const key = createPublicKey({ key: { kty: "OKP", crv: "Ed25519", x }, format: "jwk" });
  return { verify: (message, signature) => verify(null, message, key, signature) };
}

/**
 * The weak Ed25519 public keys (points of small order), for which anybody can forge signatures. This module must refuse
 * them itself, because older versions of OpenSSL accept them. Each key is listed with its sign bit cleared.
 */
const WEAK_KEYS = new Set([
  "0000000000000000000000000000000000000000000000000000000000000000",
  "0100000000000000000000000000000000000000000000000000000000000000",
  "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
  "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
  "ecffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
  "edffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
  "eeffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff7f",
]);

function isWeak(key: Uint8Array): boolean {
  const unsigned = Buffer.from(key);
  unsigned.writeUInt8((unsigned.at(-1) ?? 0) & 0x7f, unsigned.length - 1);
  return WEAK_KEYS.has(unsigned.toString("hex"));
}
