/** Measures the resource usage of a process for a soak. */
import { getHeapCodeStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";

export interface ProcessFigures {
  /** V8's heap after a forced garbage collection. This and the next two figures are null if no collection was requested. */
  readonly heapBytes: number | null;
  /** The heap size, minus the code that V8 has compiled since the first reading. The leak check uses this figure. */
  readonly heapDataBytes: number | null;
  /** Memory outside the heap that belongs to objects on it, mainly buffers. */
  readonly externalBytes: number | null;
  /**
   * The number of the event loop's active timers, pending requests and sockets. TCP connections are left out;
   * ../soak/proc.ts counts them separately.
   */
  readonly handles: number;
  /**
   * The number of the node's QUIC connections. `sizes` holds the sizes of the node's internal data structures, by name.
   * In a process without a node, `connections` is null and `sizes` is empty.
   */
  readonly connections: number | null;
  readonly sizes: Readonly<Record<string, number>>;
  /** The ids of the node's neighbours in all its gossip swarms. */
  readonly links: readonly string[];
}

export function readProcessFigures(collect: boolean): ProcessFigures {
  return {
    ...(collect ? collectedHeap() : { heapBytes: null, heapDataBytes: null, externalBytes: null }),
    handles: process.getActiveResourcesInfo().filter((resource) => resource !== "TCPSocketWrap").length,
    connections: null,
    sizes: {},
    links: [],
  };
}

/**
 * Multiply the code size that V8 reports by this factor to estimate the real size. V8's statistics omit literals,
 * dependency lists and type feedback. Heap snapshots on Node.js 20 show that compiled code occupies 1.3 to 1.7 times
 * the reported bytes. The factor was 1.6 in a soak test that kept replacing nodes, 1.3 and 1.5 when running the
 * TypeScript compiler, and 1.4 to 1.7 for generated functions. The estimate's error grows with the amount of compiled
 * code, and stops growing once V8 compiles no more.
 */
const CODE_BYTES_PER_COUNTED = 1.5;

type Collect = (options?: { readonly type: "minor" }) => void;
/** V8 exposes its garbage collector only with a flag, and only to contexts that are created afterwards. */
let collect: Collect | undefined;
/**
 * The size of the compiled code at the first measurement. Only the growth since then is meaningful, because V8's
 * statistics include the built-in code of Node.js, which is not on the heap.
 */
let codeAtFirst: number | undefined;

/**
 * Forces a garbage collection, and then measures V8's heap with and without compiled code. Also measures the external
 * memory of the heap's objects.
 *
 * Compiled code is part of the heap. Its size is finite, but it grows for an hour or longer while V8 optimises rarely
 * used code. Growth of the whole heap therefore does not prove a leak.
 */
export function collectedHeap() {
  if (collect === undefined) {
    setFlagsFromString("--expose-gc");
    collect = runInNewContext("gc") as Collect;
  }
  collect();
  // Collect a second time. The first collection frees dead buffers in the background, and V8 updates its figure for
  // external memory only when the next collection begins.
  collect({ type: "minor" });
  const { heapUsed: heapBytes, external: externalBytes } = process.memoryUsage();
  const { code_and_metadata_size, bytecode_and_metadata_size } = getHeapCodeStatistics();
  const code = code_and_metadata_size + bytecode_and_metadata_size;
  codeAtFirst ??= code;
  const heapDataBytes = Math.round(heapBytes - CODE_BYTES_PER_COUNTED * (code - codeAtFirst));
  return { heapBytes, heapDataBytes, externalBytes };
}
