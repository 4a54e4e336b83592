/** Counts the bytes of connections including the UDP and IP headers, because a network provider bills those too. */
import type { LinkConnection } from "../link/link.js";

const IPV4_HEADERS_BYTES = 28;
const IPV6_HEADERS_BYTES = 48;

export interface Traffic {
  readonly sentBytes: number;
  readonly receivedBytes: number;
}

export function withTrafficOf(sum: Traffic, link: LinkConnection): Traffic {
  const { sentBytes, sentPackets, receivedBytes, receivedPackets } = link.stats();
  const headersBytes = link.path()?.address.startsWith("[") ? IPV6_HEADERS_BYTES : IPV4_HEADERS_BYTES;
  return {
    sentBytes: sum.sentBytes + sentBytes + headersBytes * sentPackets,
    receivedBytes: sum.receivedBytes + receivedBytes + headersBytes * receivedPackets,
  };
}
