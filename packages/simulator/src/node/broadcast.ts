/**
 * The statistics of one broadcast, with the metrics that iroh-gossip's simulator uses (`proto/sim.rs`):
 * - RMR (relative message redundancy): the number of surplus copies of the payload per delivery;
 * - LDH (last delivery hop): the most hops that the broadcast needed to reach a node;
 * - the number of missed deliveries, and the duration.
 *
 * `Cluster` keeps these statistics until its method `untrack` is called.
 */
export class BroadcastStat {
  readonly from: number;
  readonly sentAtMs: number;
  /** The number of copies of the payload that all nodes together have received, including duplicates. */
  payloads = 0;
  /** The number of nodes that the broadcast has reached, not counting the sender. */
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
