/**
 * One running query, push or pull with one keeper. The replicator owns its lanes, and removes a lane when it has ended
 * or when `TopicCore` cancels it.
 */
import type { Channel } from "./channel.js";
import type { KeeperHas, OpenLane } from "./core-types.js";
import type { Replication } from "./replication.js";

export abstract class Lane {
  readonly decision: OpenLane;
  /** True if a push has ended for lack of work, and the keeper has confirmed all that the log had at that time. */
  isDelivered = false;
  protected readonly replicator: Replication;
  /** Aborts when the lane has to stop its work. */
  protected readonly end = new AbortController();
  #channel: Channel | undefined;
  #isCancelled = false;

  constructor(replicator: Replication, decision: OpenLane) {
    this.replicator = replicator;
    this.decision = decision;
  }

  /** Resolves when the lane has done its work, and rejects if it has failed. Call `close` afterwards. */
  abstract run(): Promise<void>;

  /** Opens the lane's stream. */
  protected async open(operation: string, body: Uint8Array): Promise<Channel> {
    const channel = await this.replicator.options.network.open(this.decision.keeper, operation, body);
    this.#channel = channel;
    if (this.#isCancelled) channel.destroy();
    return channel;
  }

  /** Passes the keeper's answer to `TopicCore`. */
  protected report(has: KeeperHas): void {
    const { kind, keeper } = this.decision;
    this.replicator.refusals.record(kind, keeper);
    if (!this.#isCancelled) this.replicator.handle({ kind: "reported", keeper, lane: kind, has });
  }

  /** Stops the lane. `TopicCore` hears nothing more of it. */
  cancel(): void {
    this.#isCancelled = true;
    this.end.abort();
    this.close();
  }

  close(): void {
    this.#channel?.destroy();
  }
}
