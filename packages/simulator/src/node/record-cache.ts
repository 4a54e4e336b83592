import { dropOldest } from "@meshwork/base";
import { type Broadcast, decodeBroadcast, type SignedRecord } from "@meshwork/protocol";

const RECORDS_CAPACITY = 65_536;

/**
 * Decodes each gossip broadcast and member record only once per simulation, so that all simulated nodes share the same
 * objects. This pays off because gossip delivers the same bytes to every node, and directory syncs deliver the same
 * records again. Two records share an object only if all their bytes are equal.
 *
 * `Cluster` owns the cache. A cached broadcast is garbage-collected together with its bytes. Above `RECORDS_CAPACITY`,
 * the oldest record is evicted.
 */
export class RecordCache {
  readonly #broadcasts = new WeakMap<Uint8Array, Broadcast>();
  readonly #records = new Map<string, SignedRecord>();

  /** Decodes a gossip broadcast, and caches the result. Throws `DecodeError`. Failures are not cached. */
  readonly decode = (content: Uint8Array): Broadcast => {
    const known = this.#broadcasts.get(content);
    if (known !== undefined) return known;
    const read = decodeBroadcast(content);
    const broadcast: Broadcast = read.kind === "record" ? { kind: "record", signed: this.same(read.signed) } : read;
    this.#broadcasts.set(content, broadcast);
    return broadcast;
  };

  /**
   * Returns the cached record with the same bytes, so that all nodes share one object. Returns `signed` itself if there
   * is none.
   */
  same(signed: SignedRecord): SignedRecord {
    const { id, generation, sequence } = signed.record;
    const key = `${id}${generation}.${sequence}`;
    const known = this.#records.get(key);
    if (known !== undefined) return Buffer.compare(known.bytes, signed.bytes) === 0 ? known : signed;
    this.#records.set(key, signed);
    dropOldest(this.#records, RECORDS_CAPACITY);
    return signed;
  }
}
