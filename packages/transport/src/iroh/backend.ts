/**
 * What an implementation on iroh provides. There are two: the native library of `packages/iroh-native` (`native/`), and the npm package
 * `@number0/iroh` (this folder). Both speak the same protocol, so their nodes form one mesh.
 */
import type { Clock } from "../clock.js";
import type { LinkEndpoint } from "../link/link.js";

export type BindingName = "native" | "npm";

export interface IrohEndpointOptions {
  /** Ed25519 seed, 32 bytes. Never run two endpoints with the same key: peers pool addresses per key. */
  readonly secretKey: Uint8Array;
  readonly alpns: readonly string[];
  /** `ip:port`, or one of each family, separated by a comma. Default: loopback of both families, with free ports. */
  readonly bind?: string | undefined;
  /** The sockets of the node's last run. Where any free port will do, the endpoint takes the same one again if it can. */
  readonly lastSockets?: readonly string[];
  /** Whether relays can be set later. Default false: no packet of this endpoint ever goes to a relay. */
  readonly relays?: boolean;
  /** Certificates in PEM of authorities to trust for relays, besides the public ones. Needs the native library. */
  readonly relayCertificates?: readonly string[];
  /** A connection ends after this time without a packet. Default 30 s. The npm package always uses 30 s. */
  readonly idleTimeoutMs?: number;
  /** A leaf keeps its connections alive at this interval, and they end after three missed ones. Needs the native library. */
  readonly leafKeepAliveMs?: number | undefined;
  readonly clock?: Clock | undefined;
  /** Default: MESH_IROH_BINDING, then `native` if it can be loaded, then `npm`. */
  readonly binding?: BindingName | undefined;
}

/** An endpoint whose sockets are open, but which does not accept connections yet. */
export interface OpenSockets {
  readonly id: string;
  readonly sockets: readonly string[];
  close(): Promise<void>;
  /** `bound`: the sockets that the endpoint reports. */
  start(bound: readonly string[]): LinkEndpoint;
}

export interface Backend {
  /** `sockets`: `ip:port`, at most one of each family. */
  open(options: IrohEndpointOptions, sockets: readonly string[]): Promise<OpenSockets>;
}
