/** The part of `bittorrent-dht` that meshwork uses. The package has no types of its own. */
declare module "bittorrent-dht" {
  import type { EventEmitter } from "node:events";

  export interface DhtOptions {
    /**
     * The DHT nodes through which to join the DHT, as `host:port`, or `false` for none. Default: BitTorrent's public
     * bootstrap nodes.
     */
    readonly bootstrap?: readonly string[] | false;
    readonly maxTables?: number;
    readonly maxValues?: number;
    readonly maxPeers?: number;
    readonly verify?: (signature: Buffer, message: Buffer, publicKey: Buffer) => boolean;
  }

  /** A signed, mutable value in the DHT, as BitTorrent's specification BEP 44 defines it. */
  export interface DhtValue {
    readonly v: Buffer;
    readonly k?: Buffer;
    readonly sig?: Buffer;
    readonly seq?: number;
  }

  export class Client extends EventEmitter {
    constructor(options?: DhtOptions);
    readonly nodes: { toArray(): readonly unknown[] };
    listen(port: number, address: string | undefined, onListening: () => void): void;
    address(): { readonly address: string; readonly port: number };
    /** `stored` is the number of DHT nodes that stored the value. */
    put(value: Required<DhtValue>, done: (error: Error | null, key: Buffer, stored: number) => void): void;
    get(
      key: Buffer,
      options: { readonly cache: boolean },
      done: (error: Error | null, value: DhtValue | null) => void,
    ): void;
    destroy(done?: () => void): void;
  }
}
