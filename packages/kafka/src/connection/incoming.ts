/** Defines how a listener hands a new connection to the broker. */
import type { Duplex } from "node:stream";
import type { Address } from "../call.js";

export interface Incoming {
  /** The connection's bytes. The stream needs no error listener, and always emits `close`. */
  readonly stream: Duplex;
  /** The client's IP address. */
  readonly address: string;
  /** The address that the port tells this client to connect to. */
  readonly advertised: Address;
  /** If false, the client is a program on this machine, and has all rights unless it logs in. */
  readonly needsLogin: boolean;
  /**
   * Counts the connection for a user, and returns false if that user has too many. Without this call, the listener
   * closes the connection after 10 seconds, after 128 KiB, or if too many connections are waiting to log in.
   */
  readonly trust: (user: string) => boolean;
}
