/**
 * Handles half-closed connections. Programs such as `socat` close their sending side after the request, and then wait
 * for the response. Until a write fails, TCP cannot distinguish such a client from a client that has gone.
 */
import type { ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { CLIENT_LEFT } from "../errors.js";

/** A half-closed connection ends when the node has sent nothing on it for this long. */
const SILENCE_MS = 5_000;

export function answerAfterHalfClose(socket: Socket): void {
  socket.allowHalfOpen = true;
  // Once the client has closed its sending side, end the connection after `SILENCE_MS` without traffic. The timeout
  // needs no listener, because the HTTP server of Node.js destroys a socket that times out.
  socket.once("end", () => socket.setTimeout(SILENCE_MS));
}

/**
 * Destroys the response as soon as the client closes its sending side, because the client may have gone. Throws if the
 * client has already closed that side.
 */
export function cancelAtHalfClose(response: ServerResponse): void {
  const { socket } = response.req;
  const cancel = () => response.writableEnded || response.destroy();
  if (socket.readableEnded) {
    cancel();
    throw CLIENT_LEFT;
  }
  socket.on("end", cancel);
  response.on("close", () => socket.off("end", cancel));
}
