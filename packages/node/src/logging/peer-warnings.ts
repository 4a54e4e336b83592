/**
 * Rate-limits warnings that other nodes can cause, by mistake or on purpose. These warnings must neither flood the
 * operator's log nor crowd out other warnings.
 *
 * In each hour, the first three warnings of a kind are shown. After that, only the 10th, the 100th and so on are shown,
 * together with the count. Text from other nodes cannot inject line breaks into the log. Memory is bounded, because the
 * kinds are constants in the code, and `warnOnce` remembers only the last 1,000 keys.
 */
import { dropOldest, type MeshError } from "@meshwork/base";
import { warn, warningTextOf } from "./warn.js";

const HOUR_MS = 3_600_000;
const SHOWN = 3;
const MAX_KEYS = 1_000;

export class PeerWarnings {
  readonly #counts = new Map<string, { readonly sinceMs: number; count: number }>();
  readonly #keys = new Set<string>();

  /**
   * `kind` must be a constant string, because this object keeps a counter for each kind, and the number of counters
   * must stay bounded.
   */
  warn(kind: string, error: MeshError, thrown?: unknown): void {
    const nowMs = performance.now();
    let seen = this.#counts.get(kind);
    if (seen === undefined || nowMs - seen.sinceMs >= HOUR_MS) {
      seen = { sinceMs: nowMs, count: 0 };
      this.#counts.set(kind, seen);
    }
    seen.count += 1;
    const { count } = seen;
    if (count > SHOWN && !/^10+$/.test(String(count))) return;
    const more = count > SHOWN ? ` (${count.toLocaleString("en")} warnings like this within an hour)` : "";
    warn(error, thrown, `${warningTextOf(error).replaceAll(/\p{Cc}+/gu, " ")}${more}`);
  }

  /** Warns only once for each `key`. A key can warn again after `MAX_KEYS` newer keys have displaced it. */
  warnOnce(kind: string, key: string, error: MeshError): void {
    const id = `${kind} ${key}`;
    if (this.#keys.has(id)) return;
    this.#keys.add(id);
    dropOldest(this.#keys, MAX_KEYS);
    this.warn(kind, error);
  }
}

/** All nodes in this process share one limit, because their warnings go to the same operator. */
export const peerWarnings = new PeerWarnings();
