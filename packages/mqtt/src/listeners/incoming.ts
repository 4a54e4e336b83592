/** Defines how a listener hands a new connection to the broker, whether it uses TCP, TLS or WebSocket. */
import type { Duplex } from "node:stream";
import type { Client } from "@meshwork/clients";

export interface Framing {
  /** Estimates the buffered bytes of partly received frames, and of outgoing frames that are not sent yet. */
  readonly bufferedBytes: () => number;
  /**
   * Registers a listener for each read from the socket. If the listener returns a promise, the socket is paused until
   * that promise resolves.
   */
  readonly onRead: (listener: () => Promise<void> | undefined, spend: (ms: number) => void) => void;
}

export interface Incoming {
  /**
   * The connection's bytes. Attach listeners at once, because the stream is flowing. It needs no error listener, and
   * always emits `close`.
   */
  readonly stream: Duplex;
  readonly address: string;
  /** Set if a layer below the stream buffers bytes, as a WebSocket does with its frames. */
  readonly framing?: Framing;
  /**
   * Whether the client runs on this machine, and so needs no user name. This is always false for a connection through
   * the HTTP port. There, a local address proves nothing, because it could belong to a proxy or to a browser that runs
   * a foreign web page.
   */
  readonly isLocal: boolean;
  /** The authenticated client, if the HTTP server has already checked a token. */
  readonly client?: Client;
  /**
   * Whether this user may log in on this connection. If a web page has opened the connection, the user's setting
   * `origins` must list that page's origin.
   */
  readonly isOpenTo: (client: Client) => boolean;
  /**
   * Marks the connection as logged in. Call this right after the login, before any `await`. Returns false if the user
   * has too many connections.
   *
   * Without this call, a connection is closed after 10 seconds, after it has sent 128 KiB, or if too many connections
   * are waiting to log in.
   */
  readonly trust: (user: string, isReplacing?: boolean) => boolean;
}
