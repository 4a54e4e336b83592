/**
 * Decides whether the network lab's switch delays or drops a packet. The switch runs in user space. It is used only for
 * links with a delay, and only if the kernel lacks the network emulator netem.
 */
import type { LinkShape } from "./shape.js";

/**
 * The most packets that the switch holds, which is one second of traffic at 100 Mbit/s in packets of 1,200 bytes. The
 * switch drops further packets, like a router with a full queue.
 */
export const MAX_QUEUED = 10_000;
const IPV4_HEADER_BYTES = 20;

export interface Route {
  readonly from: string;
  readonly to: string;
}

/** Reads the addresses of an IPv4 packet. Returns undefined for anything else. */
export function routeOf(packet: Uint8Array): Route | undefined {
  if (packet.length < IPV4_HEADER_BYTES || (packet[0] ?? 0) >> 4 !== 4) return undefined;
  return { from: packet.subarray(12, 16).join("."), to: packet.subarray(16, 20).join(".") };
}

/** Returns the packet's delay in milliseconds, or undefined if the packet is dropped. `random` returns 0 to 1. */
export function delayOf(shape: LinkShape | undefined, bytes: number, random: () => number): number | undefined {
  if (shape === undefined) return 0;
  if (shape.cut || bytes > (shape.mtuBytes ?? bytes)) return undefined;
  if (random() * 100 < (shape.lossPercent ?? 0)) return undefined;
  if (shape.reorderPercent && random() * 100 < shape.reorderPercent) return 0;
  const jitterMs = (random() * 2 - 1) * (shape.jitterMs ?? 0);
  return Math.max(0, (shape.delayMs ?? 0) + jitterMs);
}

/**
 * Each host of the test network sends its packets to the user-space switch through a UDP tunnel. Both ends of the
 * tunnel use this port. A fixed port is safe, because no other program runs in the test network's namespaces.
 */
export const SWITCH_PORT = 7077;
