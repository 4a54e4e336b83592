/**
 * The wills of clients whose connection has ended without a word, until their delay is over.
 *
 * Owner: the registry, which ends it with `close`. Bound: one will for each client.
 */
import type { Will } from "../packets/packet.js";

/** Node.js has no longer timers. */
const MAX_TIMER_MS = 2 ** 31 - 1;

export interface LastWill {
  readonly clientId: string;
  readonly will: Will;
  /** The Unix time of the connection's last sign of life. */
  readonly heardAtMs: number;
}

/** A will waits no longer than its session lasts (MQTT-3.1.3-9). */
export const delayMsOf = (will: Will, expirySeconds: number): number =>
  1_000 * Math.min(will.properties.willDelayInterval ?? 0, expirySeconds);

export class Wills {
  readonly #waiting = new Map<string, { readonly last: LastWill; readonly timer: NodeJS.Timeout }>();
  readonly #publish: (last: LastWill) => void;

  constructor(publish: (last: LastWill) => void) {
    this.#publish = publish;
  }

  get size(): number {
    return this.#waiting.size;
  }

  /** Returns whether the will has to wait. */
  send(last: LastWill, delayMs: number): boolean {
    if (delayMs <= 0) {
      this.#publish(last);
      return false;
    }
    const waitMs = Math.min(delayMs, MAX_TIMER_MS);
    const timer = setTimeout(() => {
      this.#waiting.delete(last.clientId);
      this.send(last, delayMs - waitMs);
    }, waitMs);
    this.#waiting.set(last.clientId, { last, timer: timer.unref() });
    return true;
  }

  /** The client is back. If it does not resume its session, the session has ended, and the will is sent now. */
  returned(clientId: string, isResumed: boolean): void {
    const waiting = this.#waiting.get(clientId);
    clearTimeout(waiting?.timer);
    this.#waiting.delete(clientId);
    if (waiting !== undefined && !isResumed) this.#publish(waiting.last);
  }

  close(): void {
    for (const { timer } of this.#waiting.values()) clearTimeout(timer);
    this.#waiting.clear();
  }
}
