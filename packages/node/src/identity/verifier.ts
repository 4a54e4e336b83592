/**
 * Verifies signatures. Imported public keys are cached, because importing the key would add a tenth to the time of each
 * verification. A cached key takes half a kilobyte. `forget` removes the key of a departed node. Above `MAX_KEYS`, the
 * least recently used key is removed.
 */
import { setNewest } from "@meshwork/base";
import type { Verify } from "@meshwork/protocol";
import { type VerifyingKey, verifyingKeyOf } from "./signatures.js";

const MAX_KEYS = 4_096;

export class Verifier {
  readonly #keys = new Map<string, VerifyingKey>();

  get size(): number {
    return this.#keys.size;
  }

  forget(id: string): void {
    this.#keys.delete(id);
  }

  /** Returns false for a wrong signature, and for an id that is not a valid key. */
  readonly verify: Verify = (id, message, signature) => {
    try {
      return this.#key(id).verify(message, signature);
    } catch {
      return false;
    }
  };

  #key(id: string): VerifyingKey {
    const key = this.#keys.get(id) ?? verifyingKeyOf(id);
    setNewest(this.#keys, id, key, MAX_KEYS);
    return key;
  }
}
