/**
 * Triggers garbage collections during a table's long read, to free the receive buffers early.
 *
 * These buffers wait in the read's window long enough to reach the old generation, so only a full collection frees
 * them. A table puts almost nothing on the heap, so V8 would start that collection only after 64 MiB of buffers. By
 * then the table's slabs lie between the buffers, and the allocator cannot return the memory to the system. For 100,000
 * values of 200 bytes, that adds 18 MB to the process.
 *
 * Owner: a node. Its tables count only the reads with which they catch up.
 */
import { getHeapStatistics } from "node:v8";

const MIB = 1024 * 1024;
const COLLECT_AFTER_BYTES = 2 * MIB;
/** The size of an allocation outside the heap that makes V8 start a full collection. */
const PRESSURE_BYTES = 64 * MIB;
/**
 * No collection is triggered above this heap size, because it would take long and free only a small part of the
 * process.
 */
const MAX_HEAP_BYTES = 64 * MIB;

export class ReadGarbage {
  #bytes = 0;

  /** Counts bytes that a table has copied out of the read's buffers. */
  readonly add = (bytes: number): void => {
    this.#bytes += bytes;
    if (this.#bytes < COLLECT_AFTER_BYTES) return;
    this.#bytes = 0;
    if (getHeapStatistics().used_heap_size > MAX_HEAP_BYTES) return;
    try {
      // Node has no API that requests a collection, so provoke one with a large allocation. The buffer is never
      // touched, and takes only address space.
      Buffer.allocUnsafeSlow(PRESSURE_BYTES);
    } catch {
      // The process has a limit on its address space. V8 then collects at its own pace.
    }
  };
}
