/**
 * Triggers garbage collections while a table loads its topic, so that the network's receive buffers are freed early.
 *
 * These buffers are queued long enough to reach V8's old generation, so only a full collection frees them. V8 normally
 * starts one when the heap grows. But the heap hardly grows, because a table stores its values in large buffers (slabs)
 * outside the heap. V8 would therefore wait until 64 MiB of buffers have been allocated. By then, slabs and receive
 * buffers are interleaved in memory, and the allocator cannot return the freed space to the system. For 100,000 values
 * of 200 bytes, the process would use 18 MB more memory.
 *
 * Each node owns one instance. A table reports how many bytes it has received, but only until it has caught up with its
 * topic.
 */
import { getHeapStatistics } from "node:v8";

const MIB = 1024 * 1024;
const COLLECT_AFTER_BYTES = 2 * MIB;
/** The size of an allocation outside the heap that makes V8 start a full collection. */
const PRESSURE_BYTES = 64 * MIB;
/**
 * No garbage collection is triggered if the heap is larger than this. The collection would take long, and would free
 * only a small part of the process's memory.
 */
const MAX_HEAP_BYTES = 64 * MIB;

export class ReadGarbage {
  #bytes = 0;

  /** Counts the bytes that a table has copied out of the network's receive buffers. */
  readonly add = (bytes: number): void => {
    this.#bytes += bytes;
    if (this.#bytes < COLLECT_AFTER_BYTES) return;
    this.#bytes = 0;
    if (getHeapStatistics().used_heap_size <= MAX_HEAP_BYTES) beginFullCollection();
  };
}

export function beginFullCollection(): void {
  try {
    // Node.js has no API that requests a garbage collection, so provoke one with a large allocation. The buffer is
    // never touched, and takes only address space.
    Buffer.allocUnsafeSlow(PRESSURE_BYTES);
  } catch {
    // The allocation fails if the process's address space is limited. That is harmless, because V8 still collects the
    // garbage later.
  }
}
