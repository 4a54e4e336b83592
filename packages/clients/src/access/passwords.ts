/**
 * Hashes and checks the passwords that an operator has chosen for MQTT devices. Unlike a token, a chosen password can
 * be guessed. `clients.json` therefore holds only a salted hash that is slow to compute, as `scrypt:<salt>:<hash>` with
 * salt and hash in hex.
 */
import { createHash, randomBytes, scrypt, scryptSync } from "node:crypto";
import { promisify } from "node:util";
import { type Share, setNewest } from "@meshwork/base";

const SALT_BYTES = 16;
const HASH_BYTES = 32;
/** The maximum number of cached password digests. It is ample, because a node has at most 1,000 clients. */
const MAX_KNOWN = 2_000;

/** A client's stored login. The field `password` holds the password's hash, not the password itself. */
type WithPassword = { readonly password?: string };

/** Returns a salted scrypt hash. The call blocks for about 50 ms. */
export function hashPassword(password: string): string {
  const salt = randomBytes(SALT_BYTES).toString("hex");
  return `scrypt:${salt}:${scryptSync(password, salt, HASH_BYTES).toString("hex")}`;
}

/**
 * Checks passwords without blocking the node. Only one check runs at a time, because scrypt shares the thread pool of
 * Node.js with disk I/O. After a user's first correct login, later logins skip scrypt and are compared with a cached
 * digest of the password.
 *
 * The login code of a hub owns this object. The pool `passwordChecks` limits the waiting checks, and at most
 * `MAX_KNOWN` digests are cached.
 */
export class PasswordChecks {
  /** Maps each stored scrypt hash to a SHA-256 digest of the correct password, so that later logins can skip scrypt. */
  readonly #right = new Map<string, string>();
  readonly #waiting = new Map<string, Promise<void>>();
  readonly #secret = randomBytes(SALT_BYTES);
  #last: Promise<void> = Promise.resolve();
  /**
   * The most recently queued password check of each IP address. Addresses take turns, so that guesses from one address
   * do not delay logins from other addresses.
   */
  readonly #lastOf = new Map<string, Promise<void>>();

  get size(): number {
    return this.#right.size + this.#waiting.size;
  }

  /**
   * Queues the slow scrypt check of a password. Once the returned promise resolves, the method `isRight` can tell
   * whether the password is correct. Returns undefined if `isRight` can tell at once, because the client has no
   * password or its correct password is cached. The waiting check counts against `share`, the share of the client's IP
   * address. Throws MESH_E_OVERLOADED if too many checks are waiting.
   */
  check({ password: stored }: WithPassword, password: Uint8Array, share: Share): Promise<void> | undefined {
    if (stored === undefined || this.#right.has(stored)) return undefined;
    const key = `${stored} ${this.#digestOf(password)}`;
    if (this.#waiting.has(key)) return this.#waiting.get(key);
    const slot = share.account.hold("passwordChecks");
    const address = share.user.name;
    // Copy the password, because `password` shares its memory with the whole login packet. The check can outlast the
    // client's connection, and would otherwise keep that packet in memory.
    const copy = new Uint8Array(password);
    const inTurn = () => {
      this.#last = this.#last.then(() => this.#verify(stored, copy));
      return this.#last;
    };
    const checked: Promise<void> = (this.#lastOf.get(address)?.then(inTurn) ?? inTurn()).finally(() => {
      slot.release();
      this.#waiting.delete(key);
      if (this.#lastOf.get(address) === checked) this.#lastOf.delete(address);
    });
    this.#lastOf.set(address, checked);
    this.#waiting.set(key, checked);
    return checked;
  }

  async #verify(stored: string, password: Uint8Array): Promise<void> {
    const [, salt = "", hash] = stored.split(":");
    if (this.#right.has(stored)) return;
    const found = (await promisify(scrypt)(password, salt, HASH_BYTES)) as Buffer;
    if (found.toString("hex") === hash) setNewest(this.#right, stored, this.#digestOf(password), MAX_KNOWN);
  }

  /**
   * Whether the password is correct. This method only looks in a cache, so first call `check`, which verifies the
   * password and fills the cache. The compared digests include a secret, so the timing of the comparison reveals
   * nothing about the password.
   */
  isRight({ password: stored }: WithPassword, password: Uint8Array): boolean {
    return stored !== undefined && this.#right.get(stored) === this.#digestOf(password);
  }

  #digestOf(password: Uint8Array): string {
    return createHash("sha256").update(this.#secret).update(password).digest("hex");
  }
}
