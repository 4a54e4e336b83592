/**
 * Shrinks the pools of a node while its process comes close to the memory that the system allows it. The pools
 * together are larger than a small machine, and much memory counts in no pool: garbage, the program's own data, and
 * the buffers of QUIC.
 *
 * It has no timer. Memory grows while the node works for its users, so that work calls `check`.
 *
 * Owner: the node's shares.
 */

const MIB = 2 ** 20;
const CHECK_MS = 20;
/** A check reads a file, so checks are rarer while much memory is free. A process grows by less than this. */
const GROWTH_BYTES_PER_MS = 8 * MIB;
const MAX_CHECK_MS = 500;
/** Giving memory back to the system takes a few milliseconds. */
const TRIM_MS = 250;
/** The pools have an eighth of their size when only this part of the memory is free, or `MAX_MARGIN_BYTES`. */
const MARGIN = 1 / 4;
const MAX_MARGIN_BYTES = 512 * MIB;
/** Sizes change in steps, so that a connection's window does not change with each check. */
const STEPS = 8;
/** Within the margin, garbage is collected whenever the process has grown by this part of the margin. */
const COLLECT_AFTER = 1 / 8;
/** A collection is followed by a rest of up to this many times its length. The rest shrinks with the free memory. */
const REST = 4;

const marginOf = (limitBytes: number): number => Math.min(MARGIN * limitBytes, MAX_MARGIN_BYTES);

/** Returns the part of their totals that the pools may use. It falls from 1 while less than twice the margin is free. */
export function scaleFor(usedBytes: number, limitBytes: number): number {
  const margins = (limitBytes - usedBytes) / marginOf(limitBytes);
  if (margins < 2 / 3) return 1 / (2 * STEPS);
  return Math.max(1, Math.min(STEPS, Math.ceil(STEPS * (margins - 1)))) / STEPS;
}

export interface MemoryWatchOptions {
  /** The system ends the process above this size. */
  readonly limitBytes: number;
  readonly usedBytes: () => number;
  /** Gives freed memory back to the system. */
  readonly trim: () => void;
  /** Frees all garbage. V8 waits with that until its own limit, which leaves no room for the rest of the process. */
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
  /** The smallest size of the process since the last collection. */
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

  /** Frees what can be freed if memory is short. Returns the size of the process afterwards. */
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
