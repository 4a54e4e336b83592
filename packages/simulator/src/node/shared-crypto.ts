/**
 * Caches hashes and signature checks for all nodes of a simulation run. The real BLAKE3 and Ed25519 algorithms are
 * used, but only once per payload. The cache changes no result, because a result is reused only for identical bytes. A
 * signature that a simulated node makes is cached as valid at once. Ed25519 therefore verifies a signature only if it
 * is forged or has been evicted from the cache.
 *
 * Hashes are cached by payload object. Verification results are cached by signature and message, and that cache drops
 * its older half when it is full. `Cluster` owns the instance.
 */
import { createPrivateKey, createPublicKey, type KeyObject, sign, verify } from "node:crypto";
import type { Random } from "@meshwork/protocol/testing";
import { createBLAKE3 } from "hash-wasm";

export type Hash = (bytes: Uint8Array) => Uint8Array;

const PKCS8_PREFIX = Buffer.from("302e020100300506032b657004220420", "hex");
const SPKI_PREFIX = Buffer.from("302a300506032b6570032100", "hex");
const VERIFIED_CAPACITY = 65_536;

interface Verified {
  readonly message: Uint8Array;
  readonly holds: boolean;
}

export interface KeyPair {
  /** The public key, 64 hex digits. */
  readonly id: string;
  sign(message: Uint8Array): Uint8Array;
}

const hasher = await createBLAKE3();

export class SharedCrypto {
  hashesComputed = 0;
  verificationsComputed = 0;
  readonly #hashes = new WeakMap<Uint8Array, Uint8Array>();
  /** Caches the hosts' public keys, because creating a key object from an id takes as long as verifying a signature. */
  readonly #publicKeys = new Map<string, KeyObject>();
  #verified = new Map<string, Verified>();
  /**
   * The older half of the cache of verified signatures. This half is dropped as a whole, because deleting single
   * entries from the front of a large map is slow.
   */
  #verifiedBefore = new Map<string, Verified>();

  readonly hash: Hash = (bytes) => {
    const known = this.#hashes.get(bytes);
    if (known !== undefined) return known;
    this.hashesComputed++;
    const digest = hasher.init().update(bytes).digest("binary");
    this.#hashes.set(bytes, digest);
    return digest;
  };

  /** Hashes without the cache, for small inputs that are new each time, such as directory digests. */
  readonly plainHash: Hash = (bytes) => hasher.init().update(bytes).digest("binary");

  keyPair(random: Random): KeyPair {
    const der = Buffer.concat([PKCS8_PREFIX, random.bytes(32)]);
    const privateKey = createPrivateKey({ key: der, format: "der", type: "pkcs8" });
    const publicKey = createPublicKey(privateKey);
    const { x } = publicKey.export({ format: "jwk" });
    const id = Buffer.from(x as string, "base64url").toString("hex");
    this.#publicKeys.set(id, publicKey);
    return {
      id,
      sign: (message) => {
        const signature = sign(null, message, privateKey);
        this.#remember(keyOf(id, signature), message, true);
        return signature;
      },
    };
  }

  verify(id: string, message: Uint8Array, signature: Uint8Array): boolean {
    const key = keyOf(id, signature);
    const known = this.#verified.get(key) ?? this.#verifiedBefore.get(key);
    if (known !== undefined && Buffer.compare(known.message, message) === 0) return known.holds;
    this.verificationsComputed++;
    const holds = verify(null, message, this.#publicKeys.get(id) ?? publicKeyOf(id), signature);
    this.#remember(key, message, holds);
    return holds;
  }

  #remember(key: string, message: Uint8Array, holds: boolean): void {
    this.#verified.set(key, { message, holds });
    if (this.#verified.size < VERIFIED_CAPACITY / 2) return;
    this.#verifiedBefore = this.#verified;
    this.#verified = new Map();
  }
}

function keyOf(id: string, signature: Uint8Array): string {
  return id + Buffer.from(signature.buffer, signature.byteOffset, signature.byteLength).toString("latin1");
}

function publicKeyOf(id: string): KeyObject {
  return createPublicKey({ key: Buffer.concat([SPKI_PREFIX, Buffer.from(id, "hex")]), format: "der", type: "spki" });
}
