/**
 * Shrinks a node's memory pools while its process is close to the system's memory limit. The pools' own limits are not
 * enough, because their sum exceeds a small machine's memory. These limits also ignore garbage, the program's own data
 * and QUIC's buffers.
 *
 * The watch has no timer. Memory grows while the node does work, so the node calls `check` after doing work. The node's
 * `Shares` object owns the watch.
 */

const MIB = 2 ** 20;
const CHECK_MS = 20;
/**
 * The fastest rate at which the process's memory is assumed to grow. Memory checks should be rare, because each one
 * reads a file. The next check is therefore postponed until memory could become scarce at this rate.
 */
const GROWTH_BYTES_PER_MS = 8 * MIB;
const MAX_CHECK_MS = 500;
/** Unused memory is returned to the system at most this often, because that takes a few milliseconds. */
const TRIM_MS = 250;
/**
 * The safety margin as a fraction of the memory limit, capped at `MAX_MARGIN_BYTES`. When the free memory has fallen to
 * this margin, the pools have shrunk to an eighth of their full size.
 */
const MARGIN = 1 / 4;
const MAX_MARGIN_BYTES = 512 * MIB;
/**
 * The pools shrink in this many steps, instead of continuously. Each resizing also changes the connections'
 * flow-control windows, so the pools should not be resized at every memory check.
 */
const STEPS = 8;
/**
 * While the free memory is below the safety margin (see `MARGIN`), the node forces a garbage collection each time its
 * memory use has grown by this fraction of the margin.
 */
const COLLECT_AFTER = 1 / 8;
/**
 * After a forced garbage collection, the next one has to wait up to this many times as long as that collection took.
 * The wait gets shorter as free memory shrinks.
 */
const REST = 4;

const marginOf = (limitBytes: number): number => Math.min(MARGIN * limitBytes, MAX_MARGIN_BYTES);

/**
 * Returns the factor by which the memory pools are scaled down. The factor is 1 while the free memory is at least twice
 * the safety margin (see `MARGIN`). Below that, the factor falls as the free memory shrinks.
 */
export function scaleFor(usedBytes: number, limitBytes: number): number {
  const margins = (limitBytes - usedBytes) / marginOf(limitBytes);
  if (margins < 2 / 3) return 1 / (2 * STEPS);
  return Math.max(1, Math.min(STEPS, Math.ceil(STEPS * (margins - 1)))) / STEPS;
}

export interface MemoryWatchOptions {
  /** The memory limit above which the operating system kills the process. */
  readonly limitBytes: number;
  readonly usedBytes: () => number;
  /** Gives freed memory back to the system. */
  readonly trim: () => void;
  /**
   * Forces a full garbage collection. By itself, V8 would wait until the heap reaches V8's limit, which leaves no room
   * for memory outside the heap.
   */
  readonly collect: () => void;
  readonly nowMs: () => number;
  readonly onScale: (scale: number) => void;
}

export class MemoryWatch {
  readonly #options: MemoryWatchOptions;
  #scale = 1;
  #checkAtMs = Number.NEGATIVE_INFINITY;
  #trimmedAtMs = Number.NEGATIVE_INFINITY;
  #collected = { atMs: Number.NEGATIVE_INFINITY, tookMs: 0 };
  /** The lowest memory use of the process since the last forced garbage collection. */
  #leastBytes = 0;

  constructor(options: MemoryWatchOptions) {
    this.#options = options;
  }

  check(nowMs: number): void {
    if (nowMs < this.#checkAtMs) return;
    const { limitBytes, usedBytes, onScale } = this.#options;
    const bytes = this.#relieved(usedBytes(), nowMs);
    const untilShortMs = (limitBytes - 2 * marginOf(limitBytes) - bytes) / GROWTH_BYTES_PER_MS;
    this.#checkAtMs = nowMs + Math.min(MAX_CHECK_MS, Math.max(CHECK_MS, untilShortMs));
    const scale = scaleFor(bytes, limitBytes);
    if (scale === this.#scale) return;
    this.#scale = scale;
    onScale(scale);
  }

  /**
   * If memory is short, collects garbage and returns unused memory to the system. Returns the size of the process
   * afterwards.
   */
  #relieved(bytes: number, nowMs: number): number {
    const { limitBytes, usedBytes, trim, collect } = this.#options;
    const marginBytes = marginOf(limitBytes);
    const margins = Math.max(0, limitBytes - bytes) / marginBytes;
    this.#leastBytes = Math.min(this.#leastBytes, bytes);
    const hasGrown = bytes - this.#leastBytes >= COLLECT_AFTER * marginBytes;
    const hasRested = nowMs - this.#collected.atMs >= REST * margins * this.#collected.tookMs;
    const collects = margins < 1 && hasGrown && hasRested;
    if (margins >= 2 || (!collects && nowMs - this.#trimmedAtMs < TRIM_MS)) return bytes;
    if (collects) collect();
    trim();
    this.#trimmedAtMs = this.#options.nowMs();
    const leftBytes = usedBytes();
    if (!collects) return leftBytes;
    this.#leastBytes = leftBytes;
    this.#collected = { atMs: this.#trimmedAtMs, tookMs: this.#trimmedAtMs - nowMs };
    return leftBytes;
  }
}
