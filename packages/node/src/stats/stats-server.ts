/**
 * Sends this node's statistics to subscribers, in the format of stats-frames.ts. Each subscriber receives updates at
 * its chosen interval until either side ends the stream. Nothing is measured or sent without subscribers. A slow
 * subscriber misses updates, and receives the newest statistics once it has caught up.
 */

import type { FramedWriter, InboundStream } from "@meshwork/transport";
import type { NodeStats } from "../api/types.js";
import { decodeSubscription, StatsEncoder } from "./stats-frames.js";

/** After a subscriber has opened a stream, it must send its subscription request within this time. */
const OPENING_MS = 10_000;
/** If more than this many bytes are queued for a subscriber, updates are skipped until it has caught up. */
const MAX_BEHIND_BYTES = 64 * 1024;

const encoder = new TextEncoder();

export class StatsServer {
  readonly #stats: (peerId: string) => NodeStats;
  readonly #onWatched: (watched: boolean) => void;
  readonly #subscribers = new Set<NodeJS.Timeout>();

  /** `stats` returns the statistics that the given peer is allowed to see. */
  constructor(stats: (peerId: string) => NodeStats, onWatched: (watched: boolean) => void) {
    this.#stats = stats;
    this.#onWatched = onWatched;
  }

  get size(): number {
    return this.#subscribers.size;
  }

  accept(stream: InboundStream): void {
    const { send } = stream;
    if (send === undefined || stream.share.tryHold("statsStreams") === undefined) {
      stream.recv.stop(0);
      send?.reset(0);
      return;
    }
    void this.#serve(stream, send);
  }

  stop(): void {
    for (const timer of this.#subscribers) clearInterval(timer);
    this.#subscribers.clear();
  }

  async #serve(stream: InboundStream, send: FramedWriter): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    const giveUp = setTimeout(() => stream.recv.stop(0), OPENING_MS).unref();
    try {
      const first = await stream.recv.next().finally(() => clearTimeout(giveUp));
      const { intervalMs, patches } = decodeSubscription(first);
      const frames = patches ? new StatsEncoder() : undefined;
      const push = () => {
        if (send.queuedBytes > MAX_BEHIND_BYTES) return;
        const stats = this.#stats(stream.peerId);
        const frame = frames?.encode(stats) ?? encoder.encode(JSON.stringify(stats));
        send.write(frame).catch(() => clearInterval(timer));
      };
      if (this.#subscribers.size === 0) this.#onWatched(true);
      timer = setInterval(push, intervalMs);
      timer.unref();
      this.#subscribers.add(timer);
      push();
      while ((await stream.recv.next()) !== null) {
        // Ignore any further frames. This loop only waits until the subscriber unsubscribes by ending the stream.
      }
      await send.finish();
    } catch {
      stream.recv.stop(0);
      send.reset(0);
    } finally {
      clearInterval(timer);
      if (timer !== undefined && this.#subscribers.delete(timer) && this.#subscribers.size === 0)
        this.#onWatched(false);
    }
  }
}
