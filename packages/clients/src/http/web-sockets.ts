/**
 * Handles upgrades from HTTP to WebSocket. Another package serves the WebSockets, at one URL path of the server.
 *
 * Once the server has an `upgrade` listener, Node.js passes every request with an `Upgrade` header to that listener,
 * even if the header does not ask for WebSocket. For example, Java's client offers an upgrade to HTTP/2 in its first
 * request. Such requests are fed back to the server as plain requests.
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
  /** Whether the origin of the web page that sent the request is among the origins that are allowed for `client`. */
  readonly isOpenTo: (client: Client) => boolean;
  /** Call this when the peer has logged in, so that its connection is not closed to make room for new connections. */
  readonly trust: () => void;
}

export interface WebSocketPath {
  readonly path: string;
  /** Takes over the connection. If this function throws, the error is sent as the HTTP response. */
  readonly serve: (upgrade: Upgrade) => void;
}

export const isWebSocket = ({ headers }: IncomingMessage): boolean => headers.upgrade?.toLowerCase() === "websocket";

/**
 * Removes the `Upgrade` header from a request, and passes the request to the server again as a plain HTTP request.
 * `event` is the name of the event that the server emits for a new connection.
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
