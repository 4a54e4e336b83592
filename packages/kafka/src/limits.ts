/** The limits that several areas of the port must agree on. Each area keeps its other limits itself. */

const MIB = 2 ** 20;

/** The largest request. Clients send at most 1 MiB by default, and some send that much for each partition. */
export const MAX_REQUEST_BYTES = 16 * MIB;

/** A response to Fetch holds at most this many bytes of records, even if the client asks for more. */
export const MAX_FETCH_BYTES = 8 * MIB;

/** The most partitions that one topic can have. */
export const MAX_PARTITIONS = 256;
