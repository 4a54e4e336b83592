/** Charges each incoming call to a share of the calling node. */
import { type PoolName, peerUser, type Share, type Shares } from "@meshwork/base";
import type { PeerCall } from "../host.js";

export interface SharedCall extends PeerCall {
  readonly share: Share;
}

/**
 * Opens a share of this node's resources for the calling peer, and passes it to the handler. The share closes when the
 * handler has ended, or as soon as the call is aborted, for example because the peer is gone.
 */
export async function withShare<T>(
  shares: Shares,
  call: PeerCall,
  handle: (call: SharedCall) => Promise<T>,
): Promise<T> {
  const { from, body, signal } = call;
  const share = shares.open(peerUser(from.id, from.guest?.mesh));
  const close = () => share.close();
  signal.addEventListener("abort", close);
  try {
    return await handle({ from, body, signal, share });
  } finally {
    signal.removeEventListener("abort", close);
    close();
  }
}

/**
 * Waits for a slot in the pool, and holds the slot until `work` has ended.
 *
 * The slot is charged to the peer's long-lived share (`share.account`). The call's own share is not suitable, because
 * it frees its slots when the call times out, even if `work` is still running. A peer could then exceed its limit by
 * making calls with short timeouts.
 */
export async function inSlot<T>({ share, signal }: SharedCall, pool: PoolName, work: () => Promise<T>): Promise<T> {
  const slot = await share.account.queue(pool, 1, signal);
  try {
    await share.turn();
    signal.throwIfAborted();
    return await work();
  } finally {
    slot.release();
  }
}
