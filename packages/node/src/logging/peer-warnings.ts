/**
 * Rate-limits warnings that other nodes can cause, by mistake or on purpose. They must neither flood the operator's log
 * nor crowd out other warnings.
 *
 * Per kind and hour, the first three warnings are shown, and then the 10th, the 100th and so on, with the count. Text
 * from other nodes cannot inject line breaks into the log. Bounds: the kinds are constants in the code, and the last
 * 1,000 keys are remembered.
 */
import { dropOldest, type MeshError } from "@meshwork/protocol";
import { warn } from "./warn.js";

const HOUR_MS = 3_600_000;
const SHOWN = 3;
const MAX_KEYS = 1_000;

export class PeerWarnings {
  readonly #counts = new Map<string, { readonly sinceMs: number; count: number }>();
  readonly #keys = new Set<string>();

  /** `kind` must be a constant, so that the number of kinds stays bounded. */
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
    warn(error, thrown, `${error.message.replaceAll(/\p{Cc}+/gu, " ")}${more}`);
  }

  /** Reports each `key` once, as long as it is remembered. */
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
