/**
 * Holds the beginnings of the batches that broken streams have left incomplete, until a new stream resumes them
 * (`resumption.ts`). A beginning is unchecked data. It is only in memory, and reaches neither a log nor a program before
 * its batch is complete.
 *
 * A node owns one instance, and ends it with `close`. The pool `partialBatches` limits its memory. A beginning is removed
 * when its batch has arrived, or after `KEPT_MS`.
 */
import type { Hold, Share } from "@meshwork/base";
import { type Clock, hashInHead } from "@meshwork/log";
import { MAX_PARTIAL_BATCHES } from "@meshwork/protocol";
import { type Beginnings, Reception } from "./resumption.js";

/** A stream that ends sooner has lost little. Most such streams are reads that their program has left. */
const MIN_STREAM_MS = 1_000;
const KEPT_MS = 24 * 3_600_000;
/**
 * If the pool is full, beginnings of this age make room. Younger ones stay, because transfers that displaced each other
 * would never end. A leaf retries at least every five minutes.
 */
const STALE_MS = 15 * 60_000;

interface Entry {
  readonly source: string;
  readonly hash: string;
  readonly bytes: Buffer;
  readonly hold: Hold;
  readonly atMs: number;
}

export class PartialBatches {
  readonly #clock: Clock;
  readonly #own: Share;
  /** Holds all entries, the oldest first. */
  readonly #entries = new Set<Entry>();
  readonly #bySource = new Map<string, readonly Entry[]>();
  /** The newest open push of each writer and topic. */
  readonly #pushes = new Map<string, Reception>();
  #isClosed = false;

  /** The beginnings of this node's reads and pulls are charged to the share `own`. */
  constructor(clock: Clock, own: Share) {
    this.#clock = clock;
    this.#own = own;
  }

  /** Returns the splitter for a read or a pull. Any keeper of the topic can continue what another keeper has begun. */
  fromKeeper(topic: string): Reception {
    return new Reception(this.#beginningsOf(topic, this.#own), { isFromKeeper: true });
  }

  /** Returns the splitter for a push. `share` belongs to the writer's stream. */
  fromWriter(topic: string, share: Share): Reception {
    const source = `${topic} ${share.user.name}`;
    const beginnings = this.#beginningsOf(source, share);
    const open: Beginnings["open"] = (reception) => {
      // A writer can notice a dead connection long before the keeper does, so its previous push may still be open here.
      this.#pushes.get(source)?.save();
      this.#pushes.set(source, reception);
      return beginnings.open(reception);
    };
    const close: Beginnings["close"] = (reception) =>
      this.#pushes.get(source) === reception && this.#pushes.delete(source) && beginnings.close(reception);
    return new Reception({ ...beginnings, open, close }, { isFromKeeper: false });
  }

  #beginningsOf(source: string, share: Share): Beginnings {
    const openedAtMs = this.#clock.nowMs();
    return {
      open: () => this.#bySource.get(source)?.map(({ hash, bytes }) => [hash, bytes] as const) ?? [],
      get: (hash) => this.#find(source, hash)?.bytes,
      keep: (bytes) => this.#keep(source, share, bytes),
      drop: (hash) => this.#remove(this.#find(source, hash)),
      close: () => this.#clock.nowMs() - openedAtMs >= MIN_STREAM_MS,
    };
  }

  #find(source: string, hash: string): Entry | undefined {
    return this.#bySource.get(source)?.find((entry) => entry.hash === hash);
  }

  #keep(source: string, { account }: Share, arrived: Buffer): void {
    if (this.#isClosed) return;
    const hash = hashInHead(arrived);
    const known = this.#find(source, hash);
    // Another reader of the same batch may have got further.
    const bytes = known?.bytes.subarray(0, arrived.length).equals(arrived) ? known.bytes : arrived;
    const growth = bytes.length - (known?.bytes.length ?? 0);
    if (!account.hasRoom("partialBatches", growth)) this.#removeOlderThan(STALE_MS, known);
    if (!account.hasRoom("partialBatches", growth)) return;
    this.#remove(known);
    this.#remove(this.#bySource.get(source)?.at(-MAX_PARTIAL_BATCHES));
    const hold = account.count("partialBatches", bytes.length);
    const entry = { source, hash, bytes, hold, atMs: this.#clock.nowMs() };
    this.#entries.add(entry);
    this.#bySource.set(source, [...(this.#bySource.get(source) ?? []), entry]);
  }

  #remove(entry: Entry | undefined): void {
    if (entry === undefined) return;
    entry.hold.release();
    this.#entries.delete(entry);
    const others = this.#bySource.get(entry.source)!.filter((each) => each !== entry);
    if (others.length > 0) this.#bySource.set(entry.source, others);
    else this.#bySource.delete(entry.source);
  }

  #removeOlderThan(ageMs: number, spared?: Entry): void {
    for (const entry of this.#entries) {
      if (this.#clock.nowMs() - entry.atMs < ageMs) return;
      if (entry !== spared) this.#remove(entry);
    }
  }

  /** Removes the beginnings that nobody has resumed. Call this every few seconds. */
  tick(): void {
    this.#removeOlderThan(KEPT_MS);
  }

  close(): void {
    this.#isClosed = true;
    this.#removeOlderThan(0);
  }
}
