/**
 * Subscribes to another node's statistics. The subscription ends when the caller stops iterating, the signal aborts or
 * the peer disconnects.
 */
import { StreamTag, type Transport } from "@meshwork/transport";
import type { NodeStats } from "../api/types.js";
import { BoundedChannel } from "../limits/bounded-channel.js";
import { encodeSubscription, StatsDecoder } from "./stats-frames.js";

const DEFAULT_INTERVAL_MS = 1_000;
/**
 * At most this many snapshots of a node's statistics are queued for a slow consumer. Beyond that, the oldest snapshot
 * is dropped.
 */
const MAX_WAITING = 4;

export interface WatchStatsOptions {
  readonly intervalMs?: number;
  readonly signal?: AbortSignal;
}

export function watchStats(
  transport: Transport,
  id: string,
  { intervalMs = DEFAULT_INTERVAL_MS, signal }: WatchStatsOptions,
): AsyncIterableIterator<NodeStats> {
  let ended = false;
  let stop = () => {};
  const onAbort = () => channel.end();
  const channel = new BoundedChannel<NodeStats>({
    max: MAX_WAITING,
    onEnd: () => {
      ended = true;
      signal?.removeEventListener("abort", onAbort);
      stop();
    },
  });
  signal?.addEventListener("abort", onAbort, { once: true });
  if (signal?.aborted) channel.end();
  /**
   * Subscribes to a peer's statistics, and receives them until the stream ends. Returns true if a new connection to the
   * peer has replaced the old one. The caller must then subscribe again.
   */
  const subscribe = async () => {
    const stream = await transport.openBi(id, StreamTag.stats);
    const release = transport.hold(id, "stats");
    stop = () => {
      stop = () => {};
      release();
      stream.send.finish().catch(() => {});
      stream.recv.stop(0);
    };
    // While the stream was being opened, the program may have stopped iterating over the statistics, or the connection
    // may have been replaced. Close the stream in both cases. After a replacement, the caller subscribes again.
    if (ended || stream.retired) {
      stop();
      return !ended && transport.isConnected(id);
    }
    stream.onRetired(() => stop());
    await stream.send.write(encodeSubscription({ intervalMs, patches: true }));
    const frames = new StatsDecoder();
    for (let frame = await stream.recv.next(); frame !== null && !ended; frame = await stream.recv.next())
      channel.push(frames.decode(frame));
    return stream.retired && !ended && transport.isConnected(id);
  };
  const follow = async () => {
    try {
      while (await subscribe());
    } catch {
      // The peer has disconnected, or the program has stopped iterating over the peer's statistics. In both cases the
      // iteration ends without an error.
    } finally {
      channel.end();
    }
  };
  void follow();
  return channel;
}
