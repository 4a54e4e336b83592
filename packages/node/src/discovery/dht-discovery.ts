/**
 * Discovers nodes through BitTorrent's mainline DHT. A node stores a signed packet with its addresses as a mutable
 * value (BEP 44), as iroh and pkarr programs do. The node is a full participant of the DHT, so it also stores values
 * for other participants.
 *
 * `NodeDiscovery` owns this object. `LIMITS` bounds how much the DHT client stores.
 */
import { createHash } from "node:crypto";
import { nodeIdToBytes } from "@meshwork/base";
import { PROCESS_CLOCK } from "@meshwork/base/system";
import { Client, type DhtValue } from "bittorrent-dht";
import type { Discovery, Reach } from "./discovery.js";
import { type NodeKey, readPacket, signPacket } from "./signed-packet.js";

/** How often the addresses are published again. Nodes of the DHT drop a value after two hours. */
const REPUBLISH_MS = 3_600_000;
const LIMITS = { maxTables: 100, maxValues: 500, maxPeers: 500 };

export interface DhtDiscoveryOptions extends NodeKey {
  /** The DHT's bootstrap nodes (`host:port`). If undefined, the public nodes are used. */
  readonly bootstrap: readonly string[] | undefined;
  /** The address to listen on, or undefined for all addresses. */
  readonly bind: string | undefined;
  readonly onWarning: (error: Error) => void;
}

export class DhtDiscovery implements Discovery {
  readonly republishMs = REPUBLISH_MS;
  readonly #options: DhtDiscoveryOptions;
  readonly #dht: Client;
  readonly #stopping = new AbortController();
  #closed: Promise<void> | undefined;

  private constructor(options: DhtDiscoveryOptions) {
    const { bootstrap, verify, onWarning } = options;
    this.#options = options;
    this.#dht = new Client({
      ...LIMITS,
      ...(bootstrap === undefined ? {} : { bootstrap }),
      verify: (signature, message, key) => verify(key.toString("hex"), message, signature),
    });
    this.#dht.on("error", onWarning);
  }

  static async start(options: DhtDiscoveryOptions): Promise<DhtDiscovery> {
    const discovery = new DhtDiscovery(options);
    await new Promise<void>((resolve, reject) => {
      discovery.#dht.once("error", reject);
      discovery.#dht.listen(0, options.bind, resolve);
    });
    return discovery;
  }

  publish(reach: Reach): Promise<void> {
    const { id, sign } = this.#options;
    const { signature, time, message } = signPacket(id, reach, PROCESS_CLOCK.wallMs() * 1_000, sign);
    const value = {
      k: Buffer.from(nodeIdToBytes(id)),
      seq: time,
      v: Buffer.from(message),
      sig: Buffer.from(signature),
    };
    return new Promise((resolve, reject) => {
      this.#dht.put(value, (error, _key, stored) => {
        if (error === null && stored > 0) resolve();
        else reject(error ?? new Error("no node of the DHT took the addresses"));
      });
    });
  }

  async lookUp(id: string, signal: AbortSignal): Promise<Reach | undefined> {
    const ended = AbortSignal.any([signal, this.#stopping.signal]);
    if (ended.aborted) return undefined;
    const value = await new Promise<DhtValue | null>((resolve, reject) => {
      ended.addEventListener("abort", () => resolve(null), { once: true });
      const key = createHash("sha1").update(nodeIdToBytes(id)).digest();
      this.#dht.get(key, { cache: false }, (error, found) => (error === null ? resolve(found) : reject(error)));
    });
    if (value?.sig === undefined || value.seq === undefined) return undefined;
    return readPacket(id, { signature: value.sig, time: value.seq, message: value.v }, this.#options.verify);
  }

  sizes(): Readonly<Record<string, number>> {
    return { dhtNodes: this.#dht.nodes.toArray().length };
  }

  close(): Promise<void> {
    this.#stopping.abort();
    this.#closed ??= new Promise((resolve) => this.#dht.destroy(resolve));
    return this.#closed;
  }
}
