/**
 * Lets the garbage collector free the buffers in which a long read has arrived.
 *
 * These buffers wait in the read's window long enough to count as old, so only a full collection frees them. A table
 * puts almost nothing on the heap, and V8 begins a full collection for buffers only after 64 MiB of them. The allocator
 * does not return that memory to the system afterwards, because the table's slabs lie in between. For 100,000 values of
 * 200 bytes, that adds 18 MB to the process.
 *
 * Owner: a node. Its tables count only the reads with which they catch up.
 */
import { getHeapStatistics } from "node:v8";

const MIB = 1024 * 1024;
const COLLECT_AFTER_BYTES = 2 * MIB;
/** V8 begins a full collection when this much has been allocated outside the heap. */
const PRESSURE_BYTES = 64 * MIB;
/** With a larger heap, a collection takes long, and the buffers are a small part of the process. */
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
      // Node has no call that asks for a collection. Nothing touches this buffer, so it takes only address space.
      Buffer.allocUnsafeSlow(PRESSURE_BYTES);
    } catch {
      // The process has a limit on its address space. V8 then collects at its own pace.
    }
  };
}
