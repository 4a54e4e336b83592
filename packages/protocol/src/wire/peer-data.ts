/**
 * Encodes and decodes PeerData, the addresses that a node attaches to its gossip messages. The format is that of
 * iroh-gossip's default net layer: `AddrInfo { relay_url: Option<RelayUrl>, direct_addresses: BTreeSet<SocketAddr> }`
 * in Rust's postcard encoding. Empty bytes are valid and mean "no information".
 *
 * Peers only learn a node's new addresses with its next Join, Neighbor or Shuffle message. PeerData is therefore only a
 * hint for dialling.
 */
import { PEER_DATA_MAX_BYTES } from "./gossip-codec.js";
import {
  compareSocketAddresses,
  formatSocketAddress,
  parseSocketAddress,
  type SocketAddress,
} from "./peer-data-address.js";
import { PostcardReader, PostcardWriter } from "./postcard.js";

export interface AddrInfo {
  /** The relay's URL in the normal form of Rust's `url` crate, which has a trailing slash. */
  readonly relayUrl: string | undefined;
  /** The addresses as `<ip>:<port>`, with IPv6 addresses in brackets. */
  readonly directAddresses: readonly string[];
}

const RELAY_URL_MAX_BYTES = 2048;
/** The shortest encoded address has 1 byte for its family, 4 octets, and 1 byte for its port. */
const ADDRESS_MIN_BYTES = 6;

/**
 * Encodes the addresses without duplicates, sorted like Rust's `BTreeSet<SocketAddr>`. If they do not all fit into
 * `maxBytes`, IPv6 addresses are omitted first. Throws RangeError for malformed addresses, or if the relay URL alone is
 * too long.
 */
export function encodeAddrInfo(info: AddrInfo, maxBytes: number = PEER_DATA_MAX_BYTES): Uint8Array {
  const head = new PostcardWriter().bool(info.relayUrl !== undefined);
  if (info.relayUrl !== undefined) head.string(info.relayUrl);
  const addresses: SocketAddress[] = [];
  for (const text of info.directAddresses) {
    const address = parseSocketAddress(text);
    if (address === undefined) throw new RangeError(`not an <ip>:<port>: ${JSON.stringify(text)}`);
    addresses.push(address);
  }
  addresses.sort(compareSocketAddresses);
  const body = new PostcardWriter();
  const countBytesMax = 3;
  let count = 0;
  let previous: SocketAddress | undefined;
  for (const address of addresses) {
    if (previous !== undefined && compareSocketAddresses(previous, address) === 0) continue;
    previous = address;
    const encodedBytes = 1 + address.octets.length + (address.port < 0x80 ? 1 : address.port < 0x4000 ? 2 : 3);
    if (head.lengthBytes + countBytesMax + body.lengthBytes + encodedBytes > maxBytes) break;
    body
      .u8(address.octets.length === 4 ? 0 : 1)
      .raw(address.octets)
      .u16(address.port);
    count++;
  }
  head.length(count).raw(body.finish());
  if (head.lengthBytes > maxBytes) throw new RangeError(`relay URL does not fit ${maxBytes} bytes`);
  return head.finish();
}

/**
 * Decodes a node's addresses. Empty input gives no addresses, and trailing bytes are ignored. Throws only
 * `DecodeError`.
 */
export function decodeAddrInfo(bytes: Uint8Array): AddrInfo {
  if (bytes.length === 0) return { relayUrl: undefined, directAddresses: [] };
  const reader = new PostcardReader(bytes);
  const relayUrl = reader.bool() ? reader.string(RELAY_URL_MAX_BYTES) : undefined;
  const directAddresses: string[] = [];
  for (let left = reader.length(ADDRESS_MIN_BYTES); left > 0; left--) {
    const family = reader.u32();
    if (family > 1) throw reader.error(`unknown address family ${family}`);
    directAddresses.push(formatSocketAddress({ octets: reader.fixed(family === 0 ? 4 : 16), port: reader.u16() }));
  }
  return { relayUrl, directAddresses };
}
