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
  /** Active resources of the event loop: timers, pending requests and sockets, except for TCP connections (../soak/proc.ts). */
  readonly handles: number;
  /**
   * The number of the node's QUIC connections. `sizes` holds the sizes of all its collections. In a process without a
   * node, `connections` is null and `sizes` is empty.
   */
  readonly connections: number | null;
  readonly sizes: Readonly<Record<string, number>>;
  /** Ids of the node's neighbours, over all gossip channels. */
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
 * The correction factor for V8's code statistics, which omit literals, dependency lists and feedback. Heap snapshots
 * show that compiled code occupies 1.3 to 1.7 times the reported bytes (Node 20): 1.6 in a node of a soak with churn,
 * 1.3 and 1.5 in the TypeScript compiler, 1.4 to 1.7 for generated functions. The error of this estimate grows only as
 * long as V8 compiles more code.
 */
const CODE_BYTES_PER_COUNTED = 1.5;

type Collect = (options?: { readonly type: "minor" }) => void;
/** V8 exposes its garbage collector only with a flag, and only to contexts that are created afterwards. */
let collect: Collect | undefined;
/**
 * The code size at the first reading. Only the growth since then is meaningful, because V8's statistics include Node's
 * built-in code, which is not on the heap.
 */
let codeAtFirst: number | undefined;

/**
 * Measures V8's heap after a forced garbage collection, with and without compiled code, and the external memory of its objects.
 *
 * Compiled code is part of the heap. It is bounded by the program, but grows for an hour or longer while V8 optimises ever rarer paths. Growth of the
 * whole heap therefore does not prove a leak.
 */
export function collectedHeap() {
  if (collect === undefined) {
    setFlagsFromString("--expose-gc");
    collect = runInNewContext("gc") as Collect;
  }
  collect();
  // The first collection frees dead buffers in the background. Their memory is subtracted when the next collection begins.
  collect({ type: "minor" });
  const { heapUsed: heapBytes, external: externalBytes } = process.memoryUsage();
  const { code_and_metadata_size, bytecode_and_metadata_size } = getHeapCodeStatistics();
  const code = code_and_metadata_size + bytecode_and_metadata_size;
  codeAtFirst ??= code;
  const heapDataBytes = Math.round(heapBytes - CODE_BYTES_PER_COUNTED * (code - codeAtFirst));
  return { heapBytes, heapDataBytes, externalBytes };
}
