/**
 * Handles upgrades from HTTP to WebSocket. Another package serves the WebSockets, at one path of the server.
 *
 * Once the server has an `upgrade` listener, Node passes it every request that offers any other protocol. For example,
 * Java's client offers HTTP/2 with every first request. Such requests are fed back to the server as plain requests.
 */
import type { IncomingMessage, Server } from "node:http";
import type { Socket } from "node:net";
import type { Client } from "../access/clients-file.js";

export interface Upgrade {
  readonly request: IncomingMessage;
  readonly socket: Socket;
  /** The bytes that have already arrived after the request's headers. */
  readonly head: Buffer;
  /** The authenticated client, or undefined if the request had no token. */
  readonly client: Client | undefined;
  /** Whether the client allows the origin of the web page that sent the request. */
  readonly isOpenTo: (client: Client) => boolean;
  /** Call this when the peer has logged in, so that its connection is not closed to make room for new connections. */
  readonly trust: () => void;
}

export interface WebSocketPath {
  readonly path: string;
  /** Takes over the connection. An error that it throws is sent as the HTTP response. */
  readonly serve: (upgrade: Upgrade) => void;
}

export const isWebSocket = ({ headers }: IncomingMessage): boolean => headers.upgrade?.toLowerCase() === "websocket";

/**
 * Feeds an upgrade request back to the server as a plain request. `event` is the server's event for new connections.
 */
export function handleAsPlain(
  server: Server,
  event: "connection" | "secureConnection",
  { method, url, httpVersion, rawHeaders }: IncomingMessage,
  socket: Socket,
  head: Buffer,
): void {
  const lines = [`${method} ${url} HTTP/${httpVersion}`];
  for (let at = 0; at < rawHeaders.length; at += 2)
    if (rawHeaders[at]!.toLowerCase() !== "upgrade") lines.push(`${rawHeaders[at]}: ${rawHeaders[at + 1]}`);
  socket.unshift(Buffer.concat([Buffer.from(`${lines.join("\r\n")}\r\n\r\n`, "latin1"), head]));
  server.emit(event, socket);
}
