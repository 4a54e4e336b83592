/**
 * Delays reading a large packet until there is memory for it. A burst of large packets then slows the senders down
 * instead of disconnecting them.
 */

import { type Hold, type Share, withTimeout } from "@meshwork/base";
import type { Broker } from "../broker/broker.js";

/**
 * If there is no memory for a large packet, the hub does not read the packet until other large packets have fully
 * arrived and released their memory. If the hub receives little data for this long, those other packets must be
 * arriving over slow connections. The hub then stops waiting for them, and reads the packet anyway.
 */
const WAIT_MS = 3_000;
const MAX_WAITS = 10;

/** Resolves when the packet may be read. */
export async function roomForPacket(share: Share, bytes: number, { clock, traffic }: Broker): Promise<Hold> {
  for (let waits = 1; ; waits++) {
    const { bytesIn } = traffic;
    const room = await withTimeout(clock, WAIT_MS, (signal) => share.queue("mqttLargePackets", bytes, signal));
    const isQueueMoving = room.amount === 0 && traffic.bytesIn - bytesIn >= bytes;
    if (!isQueueMoving || waits === MAX_WAITS || share.isClosed) return room;
  }
}
