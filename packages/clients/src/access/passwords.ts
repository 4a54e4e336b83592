/**
 * Passwords that an operator has chosen for MQTT devices. Unlike a token, such a password can be guessed, so the file
 * holds only a salted hash that is slow to compute: `scrypt:<salt>:<hash>`, both as hex.
 */
import { createHash, randomBytes, scrypt, scryptSync } from "node:crypto";
import { promisify } from "node:util";
import { setNewest } from "@meshwork/protocol";

const SALT_BYTES = 16;
const HASH_BYTES = 32;
const MAX_WAITING = 200;
/** A node has at most 1,000 clients. */
const MAX_KNOWN = 2_000;

/** `password` is the stored hash. */
type WithPassword = { readonly password?: string };

/** Takes about 50 ms. */
export function hashPassword(password: string): string {
  const salt = randomBytes(SALT_BYTES).toString("hex");
  return `scrypt:${salt}:${scryptSync(password, salt, HASH_BYTES).toString("hex")}`;
}

/**
 * Checks passwords without blocking the node. One check runs at a time, because the disk needs the same threads. Once
 * a user's password is known, further logins need no slow check.
 *
 * Owner: the logins of a hub. Bounds: `MAX_WAITING` checks, and `MAX_KNOWN` passwords.
 */
export class PasswordChecks {
  /** Holds a quick digest of the right password for each stored hash. */
  readonly #right = new Map<string, string>();
  readonly #waiting = new Map<string, Promise<void>>();
  readonly #secret = randomBytes(SALT_BYTES);
  #last: Promise<void> = Promise.resolve();

  get size(): number {
    return this.#right.size + this.#waiting.size;
  }

  /** Returns a promise if `isRight` cannot answer yet. */
  check({ password: stored }: WithPassword, password: Uint8Array): Promise<void> | undefined {
    if (stored === undefined || this.#right.has(stored)) return undefined;
    const key = `${stored} ${this.#digestOf(password)}`;
    if (!this.#waiting.has(key) && this.#waiting.size < MAX_WAITING) {
      this.#last = this.#last.then(() => this.#verify(stored, password)).finally(() => this.#waiting.delete(key));
      this.#waiting.set(key, this.#last);
    }
    return this.#waiting.get(key);
  }

  async #verify(stored: string, password: Uint8Array): Promise<void> {
    const [, salt = "", hash] = stored.split(":");
    if (this.#right.has(stored)) return;
    const found = (await promisify(scrypt)(password, salt, HASH_BYTES)) as Buffer;
    if (found.toString("hex") === hash) setNewest(this.#right, stored, this.#digestOf(password), MAX_KNOWN);
  }

  /** Call `check` first. Digests with a secret are compared, so the time that this takes tells nothing. */
  isRight({ password: stored }: WithPassword, password: Uint8Array): boolean {
    return stored !== undefined && this.#right.get(stored) === this.#digestOf(password);
  }

  #digestOf(password: Uint8Array): string {
    return createHash("sha256").update(this.#secret).update(password).digest("hex");
  }
}
