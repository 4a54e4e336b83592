/**
 * What a node knows about the clocks of its keepers, and when it asks them again.
 *
 * 1. A node compares with each new process of a keeper, after a jump of its own clock, and when the keeper asks for it.
 * 2. It repeats a comparison after an hour. A failure or a difference shortens the first pauses.
 * 3. A leaf repeats a successful comparison only while it has other traffic. It asks further keepers only if the first
 *    keeper does not confirm its clock, and it votes only at the first keeper.
 *
 * `Clocks` owns this object, which remembers the last `MAX_REMEMBERED` keepers.
 */
import { backOffMs, dropOldest } from "@meshwork/base";
import type { DirectoryEntry } from "@meshwork/protocol";
import type { EventsHost } from "../host.js";
import { askTime } from "./exchange.js";
import { confirmsMachine, type Offer } from "./judgement.js";

const FIRST_PAUSE_MS = 5_000;
const PAUSE_MS = 3_600_000;
const MAX_REMEMBERED = 16;

interface Comparison {
  readonly bootNonce: DirectoryEntry["record"]["bootNonce"];
  offer: Offer | undefined;
  isRunning: boolean;
  isOutdated: boolean;
  dueAtMs: number;
  /** Counts the comparisons in a row that have not confirmed the machine's clock. */
  retries: number;
}

/** `trustedMs` is the trusted time of the keeper's retention, if the keeper has confirmed the machine's clock. */
type OnCompared = (trustedMs: number | undefined) => void;

export class KeeperClocks {
  keepers: readonly DirectoryEntry[] = [];
  /** The time since the boot at which a keeper has last answered. */
  answeredAtMs = 0;
  readonly #host: EventsHost;
  readonly #votesAt: (keeper: DirectoryEntry) => boolean;
  readonly #onCompared: OnCompared;
  readonly #comparisons = new Map<string, Comparison>();

  constructor(host: EventsHost, votesAt: (keeper: DirectoryEntry) => boolean, onCompared: OnCompared) {
    this.#host = host;
    this.#votesAt = votesAt;
    this.#onCompared = onCompared;
  }

  get size(): number {
    return this.#comparisons.size;
  }

  get isComparing(): boolean {
    return this.keepers.some((keeper) => this.#lastWith(keeper)?.isRunning);
  }

  get offers(): (Offer & { readonly keeper: DirectoryEntry })[] {
    return this.keepers.flatMap((keeper) => {
      const offer = this.#lastWith(keeper)?.offer;
      return offer === undefined ? [] : { ...offer, keeper };
    });
  }

  #lastWith({ id, record }: DirectoryEntry): Comparison | undefined {
    const last = this.#comparisons.get(id);
    return last?.bootNonce === record.bootNonce ? last : undefined;
  }

  /** Makes the comparison with this keeper due. */
  outdate(id: string): void {
    const last = this.#comparisons.get(id);
    if (last !== undefined) last.isOutdated = true;
  }

  /** Makes the comparison with this keeper due if it has failed. */
  retry(id: string): void {
    const last = this.#comparisons.get(id);
    if (last?.isRunning === false && last.offer === undefined) last.isOutdated = true;
  }

  /** Call this when this machine's clock has jumped. */
  shift(jumpMs: number): void {
    for (const last of this.#comparisons.values()) {
      last.offer &&= { ...last.offer, aheadMs: last.offer.aheadMs - jumpMs };
      last.isOutdated = true;
    }
  }

  compareDue(hasTraffic: boolean): void {
    const isLeaf = this.#host.leaf !== undefined;
    const nowMs = this.#host.time.sinceBootMs();
    for (const [at, keeper] of this.keepers.entries()) {
      const last = this.#lastWith(keeper);
      const isFurther = isLeaf && at > 0;
      // A further keeper that has seen a difference must also learn of its end.
      if (isFurther && !this.#lastWith(this.keepers[0]!)?.retries && !last?.retries) continue;
      const mayRepeat = !isLeaf || hasTraffic || (last?.offer === undefined && !isFurther);
      if (last === undefined || (!last.isRunning && (last.isOutdated || (mayRepeat && nowMs >= last.dueAtMs))))
        void this.#compare(keeper, last, !isFurther && this.#votesAt(keeper));
    }
  }

  async #compare(keeper: DirectoryEntry, last: Comparison | undefined, votes: boolean): Promise<void> {
    const { id, record } = keeper;
    const next: Comparison = {
      ...{ bootNonce: record.bootNonce, offer: last?.offer, retries: last?.retries ?? 0 },
      ...{ isRunning: true, isOutdated: false, dueAtMs: 0 },
    };
    this.#comparisons.delete(id);
    dropOldest(this.#comparisons.set(id, next), MAX_REMEMBERED);
    const offer = await askTime(this.#host, id, votes).catch(() => undefined);
    const isConfirming = offer !== undefined && confirmsMachine(offer);
    const pauseMs = isConfirming ? PAUSE_MS : backOffMs(FIRST_PAUSE_MS, PAUSE_MS, next.retries);
    if (offer !== undefined) this.answeredAtMs = this.#host.time.sinceBootMs();
    next.offer = offer;
    next.retries = isConfirming ? 0 : next.retries + 1;
    next.dueAtMs = this.#host.time.sinceBootMs() + pauseMs;
    next.isRunning = false;
    this.#onCompared(isConfirming ? offer.trustedMs : undefined);
  }
}
