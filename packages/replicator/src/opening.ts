/**
 * Helpers that open and use a channel under an abort signal. When the signal aborts, they stop waiting for the channel
 * and destroy it.
 */
import type { Channel } from "./channel.js";

/**
 * Resolves with the channel, or rejects as soon as the signal aborts. An attempt to connect takes seconds if the keeper
 * does not answer, and an aborted caller must not wait for that.
 */
export function openedUnlessAborted(opening: Promise<Channel>, signal: AbortSignal): Promise<Channel> {
  return new Promise((resolve, reject) => {
    const onAbort = () => reject(signal.reason);
    signal.addEventListener("abort", onAbort);
    if (signal.aborted) onAbort();
    const onOpen = (channel: Channel) => (signal.aborted ? channel.destroy() : resolve(channel));
    void opening.then(onOpen, reject).finally(() => signal.removeEventListener("abort", onAbort));
  });
}

/** Runs `use` with the channel. The channel is destroyed when `use` has settled, or as soon as the signal aborts. */
export async function withChannel<T>(
  opening: Promise<Channel>,
  signal: AbortSignal,
  use: (channel: Channel) => Promise<T>,
): Promise<T> {
  const channel = await openedUnlessAborted(opening, signal);
  const stop = () => channel.destroy();
  signal.addEventListener("abort", stop);
  try {
    signal.throwIfAborted();
    return await use(channel);
  } finally {
    signal.removeEventListener("abort", stop);
    stop();
  }
}
