/**
 * Strong references to all native objects in use. The npm package destroys a QUIC object when its JavaScript wrapper is
 * garbage-collected, with these effects:
 * - A collected endpoint drops its connections, and peers notice only after 35 s.
 * - A collected connection closes.
 * - A collected send stream looks like a clean end to its reader.
 *
 * These sets are global to the module. An endpoint is removed when it is closed, and a connection when `closed()`
 * resolves. A stream is removed when it is finished, reset, stopped or read to its end, or when its connection ends.
 */
const endpoints = new Set<object>();
const nativeEndpoints = new Set<object>();
const connections = new Set<object>();
const streams = new Set<object>();

export const retained = { endpoints, nativeEndpoints, connections, streams };

/** How many native objects this process holds. All are zero once every endpoint is closed. */
export function retainedSizes(): { endpoints: number; connections: number; streams: number } {
  return { endpoints: endpoints.size + nativeEndpoints.size, connections: connections.size, streams: streams.size };
}
