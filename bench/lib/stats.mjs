export function percentile(values, share) {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.ceil(share * sorted.length) - 1)] ?? Number.NaN;
}
export const mean = (values) => values.reduce((sum, value) => sum + value, 0) / values.length;
export const round = (value, digits = 3) => Number(value.toFixed(digits));

/**
 * The kinds of frames that an idle node sends. Requests are left out, so that the console's queries for statistics are
 * not counted.
 */
const OWN_KINDS = ["gossip", "probe", "sync", "hello"];
/**
 * Returns the payload bytes of the gossip, probe, sync and hello frames that a node has sent and received, according to
 * its counters. The real network traffic is several times as high, because the counters leave out acknowledgements and
 * the headers of QUIC, UDP and IP. ../wire.mjs measures the real traffic.
 */
export const ownBytes = ({ frames }) =>
  OWN_KINDS.reduce((sum, kind) => sum + frames[kind].sentBytes + frames[kind].receivedBytes, 0);
