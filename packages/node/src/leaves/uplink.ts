/**
 * Watches the connections of a leaf, and counts their bytes.
 *
 * `Leaf` owns this object and ends it with `stop`. The object holds one entry for each connected peer.
 */
import { UPLINK_CHECK_MS, type UplinkVerdict, UplinkWatch } from "@meshwork/protocol";
import type { LeafStats } from "../api/stats-types.js";
import type { Reachable } from "./leaf-dialer.js";
import type { LeafParts } from "./leaf-parts.js";

const MONTH_MS = 30 * 86_400_000;
/**
 * A leaf's estimate of its monthly traffic excludes this period after startup. Setting up the first connection uses as
 * many bytes as an idle leaf uses in an hour.
 */
const START_MS = 30_000;
/** The shortest time over which the traffic rate is computed. */
const LEAST_RATE_MS = 90_000;
/** A knock needs one round trip, and this time allows for a satellite link and a lost packet. */
const KNOCK_MS = 2_000;

export class Uplink {
  readonly #parts: LeafParts;
  readonly #timer: NodeJS.Timeout;
  readonly #startedAtMs = performance.now();
  #watches = new Map<string, UplinkWatch>();
  #rateSince: { readonly atMs: number; readonly bytes: number } | undefined;

  constructor(parts: LeafParts, onVerdict: (id: string, verdict: UplinkVerdict) => void) {
    this.#parts = parts;
    this.#timer = setInterval(() => this.#check(onVerdict), UPLINK_CHECK_MS).unref();
  }

  #check(onVerdict: (id: string, verdict: UplinkVerdict) => void): void {
    const { transport, options } = this.#parts;
    this.#watches = new Map(
      transport.peers().map(({ id }) => [id, this.#watches.get(id) ?? new UplinkWatch(options.keepAliveMs)]),
    );
    for (const [id, watch] of this.#watches) {
      const counters = transport.countersOf(id);
      const verdict = counters && watch.check(counters);
      if (verdict !== undefined) onVerdict(id, verdict);
      else if (watch.needsAck) transport.requestAck(id);
    }
    const atMs = performance.now();
    if (this.#rateSince !== undefined || atMs - this.#startedAtMs < START_MS) return;
    const { sentBytes, receivedBytes } = transport.traffic();
    this.#rateSince = { atMs, bytes: sentBytes + receivedBytes };
  }

  isSilent(id: string): boolean {
    return this.#watches.get(id)?.isSilent === true;
  }

  /** Knocks at `nodes`, to learn whether the uplink or the peer `silentId` is to blame for that peer's silence. */
  knock(silentId: string, nodes: readonly Reachable[]): void {
    for (const { id, addresses } of nodes)
      void this.#parts.transport.knock(id, addresses, KNOCK_MS).then((isAnswered) => {
        if (isAnswered) this.#watches.get(silentId)?.uplinkWorks();
      });
  }

  traffic(): Pick<LeafStats, "sentBytes" | "receivedBytes" | "bytesPerMonth"> {
    const traffic = this.#parts.transport.traffic();
    const { atMs = Number.POSITIVE_INFINITY, bytes = 0 } = this.#rateSince ?? {};
    const forMs = performance.now() - atMs;
    if (forMs < LEAST_RATE_MS) return traffic;
    return {
      ...traffic,
      bytesPerMonth: Math.round(((traffic.sentBytes + traffic.receivedBytes - bytes) * MONTH_MS) / forMs),
    };
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}
