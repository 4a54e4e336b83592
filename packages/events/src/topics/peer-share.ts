/** Gives each call of another node a share of that node. */
import { peerUser, type Share, type Shares } from "@meshwork/protocol";
import type { PeerCall } from "../host.js";

export interface SharedCall extends PeerCall {
  readonly share: Share;
}

/** The share closes when the handler has ended, or as soon as the peer is gone. */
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
