/** The interface of the crate in `packages/iroh-native`. Its `lib.rs` and `queue.rs` describe the calls and the events. */
import type { LinkConnection } from "../link/link.js";

/** The value of the crate's `INTERFACE_VERSION` that this code needs. */
export const INTERFACE_VERSION = 2;

export interface NativeModule extends Partial<NativeKeys> {
  readonly INTERFACE_VERSION: number;
  readonly Native: new (wake: () => void, buffer: Uint8Array) => Native;
  /** Returns freed memory to the operating system. Earlier builds lack this function. */
  readonly trimMemory?: () => void;
  /** Computes the checksum of Kafka's record batches. Earlier builds lack this function. */
  readonly crc32c?: (bytes: Uint8Array) => number;
}

/** The native library's classes for Ed25519 keys. Older builds of the library lack these classes. */
export interface NativeKeys {
  /** `sign` writes its result into `signature`, which must have 64 bytes. */
  readonly SigningKey: new (
    secret: Uint8Array,
  ) => { sign(message: Uint8Array, signature: Uint8Array): void };
  /** Throws if the id is not a valid key. */
  readonly VerifyingKey: new (
    id: Uint8Array,
  ) => { verify(message: Uint8Array, signature: Uint8Array): boolean };
}

export interface BindOptions {
  readonly alpns: readonly string[];
  readonly bind: readonly string[];
  readonly relays: boolean;
  /** The additional CA certificates for relays, in DER format. */
  readonly relayCertificates: readonly Uint8Array[];
  readonly keepAliveMs: number;
  readonly idleTimeoutMs: number;
  readonly pathIdleTimeoutMs: number;
  readonly maxStreams: number;
  /**
   * Connections whose protocol is `alpn` use the keep-alive interval, idle timeout and stream limit given here. Older
   * builds of the native library ignore this option.
   */
  readonly quiet?: { readonly alpn: string } & Pick<BindOptions, "keepAliveMs" | "idleTimeoutMs" | "maxStreams">;
}

export interface NativeStats extends ReturnType<LinkConnection["stats"]> {
  readonly rttMs?: number | null;
  readonly address?: string | null;
  readonly relayed: boolean;
}

export interface Native {
  drain(): number;
  /**
   * Lets this JavaScript thread take over the library's network I/O while short messages follow each other quickly. It
   * has an effect only on Linux. Earlier builds of the library lack this method.
   */
  shareEventLoop?(wake: () => void): void;
  /**
   * After a call of `shareEventLoop`, this JavaScript thread can take over the library's network I/O. In the result,
   * `turns` counts how often the thread has done so. `polls` counts how often the thread's event loop has polled for a
   * peer's answer instead of sleeping.
   */
  borrowing?(): { readonly turns: number; readonly polls: number };
  /** Closes all connections before the process exits. */
  sayFarewell(): void;
  bind(secret: Uint8Array, options: BindOptions): number;
  setAlpns(endpoint: number, alpns: readonly string[]): void;
  connect(endpoint: number, id: Uint8Array, addresses: readonly string[], alpn: string, limitMs: number): number;
  cancel(attempt: number): void;
  accepted(endpoint: number): void;
  changeNetwork(endpoint: number, target: string, add: boolean): number;
  homeRelay(endpoint: number): string | null;
  closeEndpoint(endpoint: number): void;
  open(connection: number, bidirectional: boolean): number;
  closeConnection(connection: number, code: number, reason: string): void;
  releaseConnection(connection: number): void;
  sendDatagram(connection: number, data: Uint8Array): boolean;
  requestAck(connection: number): void;
  /**
   * Sets the receive window of all connections to a size between 2 and 8 MiB. Older builds of the native library lack
   * this method.
   */
  setWindow?(bytes: number): void;
  stats(connection: number): NativeStats | null;
  write(stream: number, data: Uint8Array): number;
  /** Finishes a stream. The library answers with the event `finished` or `writeFailed`. */
  finish(stream: number): void;
  reset(stream: number, code: number): void;
  stop(stream: number, code: number): void;
  consumed(stream: number, count: number): void;
  /**
   * Tells the library that nobody is reading this stream now. The library then keeps the stream's unread data from
   * blocking other streams. A call of `consumed` marks the stream as being read again.
   */
  unread(stream: number): void;
  /**
   * Lets the library delay small amounts of received data, unless the data contains the 32-bit pattern `mark` (see
   * `LinkRecvStream.wakeOnlyFor`). Older builds of the library lack this method.
   */
  wakeOnlyFor?(stream: number, mark: number | undefined): void;
  release(stream: number): void;
}

/**
 * The two normal return values of `Native.write`. It returns -1 if the stream is lost. Any other value is the code with
 * which the peer stopped the stream.
 */
export const WriteAnswer = { written: -2, blocked: -3 } as const;

export const Kind = {
  bound: 1,
  bindFailed: 2,
  endpointClosed: 3,
  connected: 4,
  connectFailed: 5,
  incoming: 6,
  connectionClosed: 7,
  biStream: 8,
  uniStream: 9,
  opened: 10,
  data: 11,
  end: 12,
  readFailed: 13,
  writable: 14,
  writeFailed: 15,
  datagram: 16,
  done: 17,
  finished: 18,
} as const;
