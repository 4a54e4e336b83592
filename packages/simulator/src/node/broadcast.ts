/**
 * Statistics of one broadcast, for iroh-gossip's own measures (`proto/sim.rs`):
 * - RMR: payloads received per delivery, minus the one that is needed;
 * - LDH: the hops of the last first delivery;
 * - the missed deliveries and the duration.
 *
 * Owner: Cluster, until `untrack`.
 */
export class BroadcastStat {
  readonly from: number;
  readonly sentAtMs: number;
  /** Payload frames that any node received. */
  payloads = 0;
  /** First deliveries, not counting the sender. */
  deliveries = 0;
  lastDeliveryHop = 0;
  lastDeliveryMs: number;
  readonly reached = new Set<number>();

  constructor(from: number, sentAtMs: number) {
    this.from = from;
    this.sentAtMs = sentAtMs;
    this.lastDeliveryMs = sentAtMs;
  }

  /** Records a delivery. Returns false if the node already had the broadcast. */
  delivered(node: number, hops: number, atMs: number): boolean {
    if (this.reached.has(node) || node === this.from) return false;
    this.reached.add(node);
    this.deliveries++;
    if (hops > this.lastDeliveryHop) this.lastDeliveryHop = hops;
    this.lastDeliveryMs = atMs;
    return true;
  }

  get durationMs(): number {
    return this.lastDeliveryMs - this.sentAtMs;
  }
}
