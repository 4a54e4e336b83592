/** Frees the buffers of a fast transfer before they cause a full garbage collection. */
import { getHeapStatistics } from "node:v8";
import { findCollector } from "../collector.js";

/**
 * The minimum number of transferred bytes between two forced minor garbage collections. The minor collections are meant
 * to prevent the full collection that V8 starts after 8 MB of new buffers. This value is far below 8 MB, because each
 * received byte is copied into up to two new buffers.
 */
const LEAST_STEP_BYTES = 2 * 2 ** 20;
const HEAP_PER_STEP = 32;
/**
 * A garbage collection is forced only if a certain amount of data (`#stepBytes`, at least 2 MiB) is transferred within
 * this time. At lower rates, V8 collects often enough.
 */
const FAST_MS = 1_000;

/**
 * Triggers minor garbage collections to free the buffers of data that has passed through the node.
 *
 * V8 counts the memory of buffers as if it belonged to long-lived objects. It therefore runs a full collection after
 * every 8 MB of buffers, or after about a tenth of the heap's size if that is more. During a fast transfer, these full
 * collections take a third of the processor time. Nearly all of the buffers are short-lived, so a minor collection can
 * free them. It takes only a twentieth as long as a full collection.
 *
 * `NativeEvents` owns one instance for its JavaScript thread, and so does each Kafka port.
 */
export class YoungGarbage {
  #bytes = 0;
  #stepBytes = LEAST_STEP_BYTES;
  #startMs = Number.NEGATIVE_INFINITY;
  readonly #heapBytes: () => number;

  constructor(heapBytes: () => number = () => getHeapStatistics().used_heap_size) {
    this.#heapBytes = heapBytes;
  }

  /** Counts bytes that were received or sent. */
  add(bytes: number): void {
    this.#bytes += bytes;
  }

  /**
   * Runs a minor garbage collection if enough bytes were sent or received in a short time. Call this when the buffers
   * that held these bytes are no longer in use.
   */
  collect(): void {
    if (this.#bytes < this.#stepBytes) return;
    const nowMs = performance.now();
    const isFast = nowMs - this.#startMs < FAST_MS;
    this.#startMs = nowMs;
    this.#bytes = 0;
    this.#stepBytes = Math.max(LEAST_STEP_BYTES, this.#heapBytes() / HEAP_PER_STEP);
    if (!isFast) return;
    void findCollector()({ type: "minor" });
  }
}
