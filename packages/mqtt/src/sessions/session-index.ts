/**
 * Indexes which stored sessions are persistent, and which shared subscriptions they have. So neither a CONNECT nor a
 * SUBSCRIBE has to read the records of all other sessions.
 *
 * `SessionStore` owns the index, which has one entry for each stored session.
 */
import { clientUser, type Hold, type Shares } from "@meshwork/base";
import { parseShared } from "../packets/filters.js";
import { userOf } from "./client-id.js";
import type { SessionRecord } from "./session-record.js";

interface Entry {
  /**
   * Counts the session towards its user's share. The amount is 1 for a persistent session, and 0 for a non-persistent
   * session. Non-persistent sessions can occur in this index, because the hub stores them if they have an MQTT will.
   */
  readonly lasting: Hold;
  shared: readonly string[];
}

export class SessionIndex {
  readonly #shares: Shares;
  readonly #entries = new Map<string, Entry>();
  /** Maps each shared subscription to the keys of the stored sessions that have it. */
  readonly #sharing = new Map<string, Set<string>>();

  constructor(shares: Shares) {
    this.#shares = shares;
  }

  isLasting(key: string): boolean {
    return this.#entries.get(key)?.lasting.amount === 1;
  }

  keysSharing(filter: string): Iterable<string> {
    return this.#sharing.get(filter) ?? [];
  }

  set(key: string, { clientId, expirySeconds, subscriptions }: SessionRecord): void {
    const user = userOf(clientId);
    const known = this.#entries.get(key);
    const entry = known ?? { lasting: this.#shares.open(clientUser(user)).count("mqttSessions"), shared: [] };
    this.#entries.set(key, entry);
    entry.lasting.set(expirySeconds > 0 ? 1 : 0);
    this.#share(
      key,
      entry,
      subscriptions.flatMap(({ filter }) => (parseShared(filter) ? filter : [])),
    );
  }

  delete(key: string): void {
    const entry = this.#entries.get(key);
    if (entry === undefined) return;
    this.#entries.delete(key);
    entry.lasting.release();
    this.#share(key, entry, []);
  }

  #share(key: string, entry: Entry, filters: readonly string[]): void {
    for (const filter of entry.shared) {
      const keys = this.#sharing.get(filter);
      if (keys?.delete(key) && keys.size === 0) this.#sharing.delete(filter);
    }
    entry.shared = filters;
    for (const filter of filters) this.#sharing.set(filter, (this.#sharing.get(filter) ?? new Set()).add(key));
  }
}
