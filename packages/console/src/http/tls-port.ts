/**
 * Lets the console's one port speak both TLS and plain HTTP. The first byte of a connection tells which of them it is.
 *
 * Commands, nodes and `ssh -L` reach the console at a local address, for which the certificate is not valid. They keep
 * using plain HTTP, which the server accepts only from this machine.
 *
 * The HTTP server owns the port. A connection is forgotten when it closes.
 */
import type { Server } from "node:http";
import type { Socket } from "node:net";
import { createServer, type Server as TlsServer } from "node:tls";
import { isLoopback, type Problems } from "@meshwork/base";

/** The `Certificate` of `@meshwork/clients` has this form. It loads a renewed certificate without a restart. */
export interface ServerCertificate {
  read(): { readonly cert: string; readonly key: string };
  follow(server: Pick<TlsServer, "setSecureContext">, problems: Problems): void;
  stop(): void;
}

/** Every TLS connection begins with a record of this type (RFC 8446, section 5.1). */
const HANDSHAKE = 22;

const endsOf = ({ localAddress, remoteAddress, remotePort }: Socket): string =>
  `${localAddress} ${remoteAddress} ${remotePort}`;

/** Whether the bytes of this connection cross a network unencrypted. */
export function isExposed(socket: Socket): boolean {
  const { remoteAddress = "", localAddress } = socket;
  const isLocal = remoteAddress === localAddress || isLoopback(remoteAddress.replace(/^::ffff:/, ""));
  return !isLocal && !("encrypted" in socket);
}

export class TlsPort {
  readonly #certificate: ServerCertificate;
  /** The TCP sockets by their addresses. The handshake creates a second socket object with the same addresses. */
  readonly #sockets = new Map<string, Socket>();
  /** The TCP sockets that the HTTP server does not know yet, because they have sent no byte or no whole handshake. */
  readonly #opening = new Set<Socket>();

  /** Takes over the server's new connections. A client gets `timeoutMs` for its first byte and its handshake. */
  constructor(server: Server, certificate: ServerCertificate, timeoutMs: number, problems: Problems) {
    this.#certificate = certificate;
    const [serveHttp] = server.listeners("connection") as [(socket: Socket) => void];
    const serve = (socket: Socket): void => {
      this.#opening.delete(this.tcpSocketOf(socket));
      serveHttp.call(server, socket);
    };
    const tls = createServer({ ...certificate.read(), ALPNProtocols: ["http/1.1"] }, serve);
    certificate.follow(tls, problems);
    server.removeAllListeners("connection").on("connection", (socket: Socket) => {
      if (socket.destroyed) return;
      const ends = endsOf(socket);
      this.#sockets.set(ends, socket);
      this.#opening.add(socket);
      const timer = setTimeout(() => this.#opening.has(socket) && socket.destroy(), timeoutMs).unref();
      socket.on("error", () => {});
      socket.once("close", () => {
        clearTimeout(timer);
        this.#opening.delete(socket);
        if (this.#sockets.get(ends) === socket) this.#sockets.delete(ends);
      });
      socket.once("data", (first: Buffer) => {
        socket.pause().unshift(first);
        if (first[0] === HANDSHAKE) return void tls.emit("connection", socket);
        serve(socket);
        socket.resume();
      });
    });
  }

  tcpSocketOf(socket: Socket): Socket {
    return this.#sockets.get(endsOf(socket)) ?? socket;
  }

  close(): void {
    this.#certificate.stop();
    for (const socket of this.#opening) socket.destroy();
  }
}
