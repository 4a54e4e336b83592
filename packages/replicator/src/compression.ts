/**
 * Decides which streams carry compressed frames. The decision depends on the round-trip time, which the node that opens
 * a stream does not know until it is connected. That node therefore only offers compression, and the keeper decides.
 */
import type { Share } from "@meshwork/base";
import { FRAMES } from "@meshwork/protocol";
import type { Channel, Network } from "./channel.js";
import { Expansion, type ExpansionOptions } from "./expansion.js";
import { DICTIONARY_BYTES } from "./frames.js";

/** Returns the value of a request's field `frames`, which offers or asks for compression. */
export const offerOf = ({ compression = "off" }: Network): number | undefined =>
  ({ on: FRAMES.wanted, auto: FRAMES.offered, off: undefined })[compression];

export function agreesToFrames(network: Network, peer: string, offer: number | undefined): boolean {
  const { compression = "off" } = network;
  if (compression === "off" || (offer !== FRAMES.offered && offer !== FRAMES.wanted)) return false;
  return compression === "on" || offer === FRAMES.wanted || network.isFar?.(peer) === true;
}

/** Wraps the keeper's end of a compressed push stream, so that `read` yields the decompressed bytes. */
export function expandedPush(channel: Channel, options: ExpansionOptions & { readonly share: Share }): Channel {
  options.share.hold("overhead", DICTIONARY_BYTES);
  const held = options.share.count("pushedBatches");
  return {
    read: async (take) => {
      const expansion = new Expansion({ ...options, onHeld: (bytes) => held.resize(bytes) }, take);
      await channel.read((chunk) => expansion.push(chunk)).finally(() => expansion.decoder.discard());
      expansion.decoder.end();
    },
    write: (bytes) => channel.write(bytes),
    end: () => channel.end(),
    ...(channel.finish && { finish: channel.finish.bind(channel) }),
    destroy: () => channel.destroy(),
    reset: (error) => channel.reset(error),
    wakeOnlyFor: (mark) => channel.wakeOnlyFor?.(mark),
  };
}
