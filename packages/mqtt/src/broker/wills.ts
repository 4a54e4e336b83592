/**
 * Holds the wills of clients that have disconnected unexpectedly, until each will's delay has passed. When a network
 * fails, hundreds of wills are due at once. To keep them from blocking the hub, publishing a will counts against its
 * MQTT user's share of CPU time.
 *
 * `SessionRegistry` owns this object and calls `close`. This object holds at most one will for each client, and charges
 * the wills' memory to the pool `stored`.
 */

import { clientUser, type Hold, type Shares } from "@meshwork/base";
import type { HostClock } from "@meshwork/events";
import type { Will } from "../packets/packet.js";
import { propertiesSize } from "../packets/properties.js";
import { userOf } from "../sessions/client-id.js";
import type { LastWill } from "../sessions/session-record.js";

/** The longest delay of a Node.js timer. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** A will waits no longer than its session lasts (MQTT-3.1.3-9). */
export const delayMsOf = (will: Will, expirySeconds: number): number =>
  1_000 * Math.min(will.properties.willDelayInterval ?? 0, expirySeconds);

/**
 * Estimates how much memory a will takes. The properties count several times, because they are held both as decoded
 * strings and in the received packet. That whole packet stays in memory, because the payload is a view of it.
 */
export const memoryOfWill = ({ payload, properties }: Will): number =>
  1_024 + payload.length + 3 * propertiesSize(properties);

interface Waiting {
  readonly last: LastWill;
  /** Cancels the timer of the will's delay. Undefined if the will is due, and waits only for CPU time. */
  readonly cancel: (() => void) | undefined;
  readonly memory: Hold;
}

export class Wills {
  readonly #waiting = new Map<string, Waiting>();
  readonly #clock: HostClock;
  readonly #shares: Shares;
  readonly #publish: (last: LastWill) => void;

  constructor(clock: HostClock, shares: Shares, publish: (last: LastWill) => void) {
    this.#clock = clock;
    this.#shares = shares;
    this.#publish = publish;
  }

  get size(): number {
    return this.#waiting.size;
  }

  /** Publishes or schedules a will. */
  send(last: LastWill, delayMs: number): void {
    const { clientId } = last;
    const share = this.#shares.open(clientUser(userOf(clientId)));
    const turn = delayMs > 0 ? undefined : share.step();
    if (delayMs <= 0 && turn === undefined) return void this.#publish(last);
    const waitMs = Math.min(delayMs, MAX_TIMER_MS);
    const goOn = () => this.send(this.#take(clientId)!, delayMs - waitMs);
    const cancel = delayMs > 0 ? this.#clock.inBackground(waitMs, goOn) : undefined;
    const waiting = { last, cancel, memory: share.count("stored", memoryOfWill(last.will)) };
    this.#waiting.set(clientId, waiting);
    void turn?.then(() => this.#waiting.get(clientId) === waiting && this.#end(clientId, false));
  }

  /**
   * Call this when a client reconnects. If the client resumes its session, a delayed will is cancelled. If it starts a
   * new session, the will is published now.
   */
  returned(clientId: string, isResumed: boolean): void {
    this.#end(clientId, isResumed);
  }

  /** Publishes or cancels a waiting will. A will that is already due cannot be cancelled. */
  #end(clientId: string, isCancelled: boolean): void {
    const isDue = this.#waiting.get(clientId)?.cancel === undefined;
    const last = this.#take(clientId);
    if (last !== undefined && (isDue || !isCancelled)) this.#publish(last);
  }

  #take(clientId: string): LastWill | undefined {
    const waiting = this.#waiting.get(clientId);
    waiting?.cancel?.();
    waiting?.memory.release();
    this.#waiting.delete(clientId);
    return waiting?.last;
  }

  close(): void {
    for (const clientId of [...this.#waiting.keys()]) this.#end(clientId, true);
  }
}
