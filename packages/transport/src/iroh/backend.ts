/**
 * The interface of an iroh backend. There are two backends: the native library of `packages/iroh-native` (`native/`),
 * and the npm package `@number0/iroh` (this folder). Both speak the same protocol, so their nodes can form one mesh.
 */
import type { Clock } from "../clock.js";
import type { LinkEndpoint } from "../link/link.js";

export type BindingName = "native" | "npm";

export interface IrohEndpointOptions {
  /**
   * The secret key, an Ed25519 seed of 32 bytes. Never run two endpoints with the same key. Peers would merge the
   * addresses of both, and could send to the wrong endpoint.
   */
  readonly secretKey: Uint8Array;
  readonly alpns: readonly string[];
  /**
   * The address to bind as `ip:port`, or an IPv4 and an IPv6 address separated by a comma. Default: loopback of both
   * families, with free ports.
   */
  readonly bind?: string | undefined;
  /**
   * The socket addresses that the node used in its last run. If the option `bind` does not fix the port, the endpoint
   * tries the previous port first.
   */
  readonly lastSockets?: readonly string[];
  /** Whether relays can be set later. Default false: no packet of this endpoint ever goes to a relay. */
  readonly relays?: boolean;
  /** Additional CA certificates to trust for relays, in PEM format. This option needs the native library. */
  readonly relayCertificates?: readonly string[];
  /**
   * A connection ends after this time without a packet. Default 30 s. If the backend is the npm package
   * `@number0/iroh`, the timeout is always 30 s.
   */
  readonly idleTimeoutMs?: number;
  /**
   * A leaf sends keep-alives at this interval, and a connection ends after three missed keep-alives. This option needs
   * the native library.
   */
  readonly leafKeepAliveMs?: number | undefined;
  readonly clock?: Clock | undefined;
  /** The backend to use. Default: MESH_IROH_BINDING, then `native` if it can be loaded, then `npm`. */
  readonly binding?: BindingName | undefined;
}

/** An endpoint whose sockets are open, but which does not accept connections yet. */
export interface OpenSockets {
  readonly id: string;
  readonly sockets: readonly string[];
  close(): Promise<void>;
  /** Starts the endpoint. `bound` lists the sockets that the endpoint will report as its addresses. */
  start(bound: readonly string[]): LinkEndpoint;
}

export interface Backend {
  /** Binds the sockets, which are given as `ip:port`, with at most one socket of each IP family. */
  open(options: IrohEndpointOptions, sockets: readonly string[]): Promise<OpenSockets>;
}
