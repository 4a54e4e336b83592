/** What the broker gets of each new connection, whatever it came over. */
import type { Duplex } from "node:stream";
import type { Client } from "@meshwork/clients";

export interface Framing {
  /** Counts the bytes of unfinished frames, and of unsent ones. */
  readonly bufferedBytes: () => number;
  /** The listener is called for each read from the socket. The socket is not read until its promise has resolved. */
  readonly onRead: (listener: () => Promise<void> | undefined, spend: (ms: number) => void) => void;
}

export interface Incoming {
  /** Listen to it at once, because it flows. It needs no listener for errors, and always ends with `close`. */
  readonly stream: Duplex;
  readonly address: string;
  /** Set if bytes can wait below the stream, as in the frames of a WebSocket. */
  readonly framing?: Framing;
  /** A program of this machine, which needs no user name. Never at the HTTP port: there, a web page or the guest of a proxy looks the same. */
  readonly isLocal: boolean;
  /** Set if the HTTP server has checked a token already. */
  readonly client?: Client;
  /** Whether a client may log in from here. Web pages need its `origins`. */
  readonly isOpenTo: (client: Client) => boolean;
  /**
   * To be called when it has logged in, before anything else is awaited. Until then it has 10 seconds and may send 128 KiB, and it gives up its place
   * if too many others wait. Returns false if the user has too many connections.
   */
  readonly trust: (user: string, isReplacing?: boolean) => boolean;
}
