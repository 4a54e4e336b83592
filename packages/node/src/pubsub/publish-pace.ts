/**
 * Limits the rate at which a node publishes. Gossip has no flow control, so a publisher that is faster than its
 * neighbours' connections would lose messages. `Topics` owns this object.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { MeshError } from "@meshwork/base";

const BYTES_PER_MS = 4_096;
/**
 * In one burst, a publisher may send as many bytes as its rate limit allows in this time. Such a burst fills a quarter
 * of a connection's send queue.
 */
const BURST_MS = 64;
const MAX_WAIT_MS = 5_000;

export class PublishPace {
  /** The time by which all published bytes would be sent at the allowed rate. */
  #doneAtMs = 0;

  /**
   * Waits until the node's rate limit allows it to publish `bytes` more bytes. Rejects at once with MESH_E_OVERLOADED
   * if earlier messages have already used up the next 5 s.
   */
  async wait(bytes: number): Promise<void> {
    const nowMs = performance.now();
    const startMs = Math.max(this.#doneAtMs, nowMs - BURST_MS);
    if (startMs - nowMs > MAX_WAIT_MS)
      throw new MeshError("MESH_E_OVERLOADED", `a node publishes up to ${BYTES_PER_MS / 1_024} MiB a second`);
    this.#doneAtMs = startMs + bytes / BYTES_PER_MS;
    if (this.#doneAtMs > nowMs) await sleep(this.#doneAtMs - nowMs);
  }
}
