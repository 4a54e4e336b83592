/** Listens for the connections of MQTT or Kafka clients over TCP or TLS. */

import { createServer, type Server, type Socket } from "node:net";
import { createServer as createTlsServer, type Server as TlsServer } from "node:tls";
import { Certificate, type TlsFiles } from "../access/certificate.js";
import { listenAt } from "../http/listen.js";
import type { SharedProblems } from "../port-problems.js";
import type { OnRefused, Place, Places } from "./places.js";

/** TCP keep-alive is on, to detect vanished clients that send no keep-alive of their own. */
const SOCKET_OPTIONS = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 60_000 } as const;

export interface TcpOptions {
  /** The setting that has opened the port. Error messages name its flag and its variable. */
  readonly setting: "mqtt" | "kafka";
  readonly ip: string;
  readonly port: number;
  readonly tls: TlsFiles | undefined;
  readonly places: Places;
  /** Called with each connection, after its TLS handshake. The socket flows, and needs no error listener. */
  readonly onAccepted: (socket: Socket, place: Place) => void;
  /** Called when a TLS handshake has failed. */
  readonly onRefused: OnRefused;
  readonly problems: SharedProblems;
}

export class TcpListener {
  readonly #options: TcpOptions;
  readonly #server: Server;
  readonly #certificate: Certificate | undefined;

  /** Throws MESH_E_BAD_OPTION if the certificate cannot be used. */
  constructor(options: TcpOptions) {
    const { setting, tls, places, onAccepted, onRefused } = options;
    this.#options = options;
    this.#certificate = tls && new Certificate(tls, `--${setting}`);
    const accept = (socket: Socket, place: Place) => {
      socket.on("error", () => {});
      onAccepted(socket, place);
      place.limit(socket);
    };
    if (this.#certificate === undefined) {
      this.#server = createServer(SOCKET_OPTIONS, (socket) => {
        const place = places.add(socket);
        if (place !== undefined) accept(socket, place);
      });
      return;
    }
    // Each TCP socket gets a `Place`, which is a slot within the connection limit. The TLS handshake then creates a
    // second socket object. This map finds that object's `Place` by remote address and port.
    const byEnd = new Map<string, Place>();
    this.#server = createTlsServer({ ...SOCKET_OPTIONS, ...this.#certificate.read() }, (socket) => {
      const place = byEnd.get(endOf(socket));
      if (place === undefined) socket.destroy();
      else accept(socket, place);
    });
    this.#server.prependListener("connection", (socket: Socket) => {
      const place = places.add(socket);
      if (place === undefined) return;
      const end = endOf(socket);
      byEnd.set(end, place);
      socket.once("close", () => byEnd.delete(end));
    });
    this.#server.on("tlsClientError", (error: NodeJS.ErrnoException, { remoteAddress = "" }: Socket) => {
      // Other errors only say that the client has disconnected, as port scanners and health checks do.
      if (error.code?.startsWith("ERR_SSL_")) onRefused(remoteAddress, handshakeFault(error.code));
    });
  }

  /** Resolves with the port. Throws MESH_E_PORT_TAKEN or MESH_E_BIND. */
  async listen(): Promise<number> {
    const { setting, problems } = this.#options;
    const port = await listenAt(this.#server, this.#options, `--${setting} (MESH_${setting.toUpperCase()})`);
    this.#server.on("error", problems.unexpected);
    this.#certificate?.follow(this.#server as TlsServer, problems.ofNode);
    return port;
  }

  /** Stops listening, and resolves when all accepted connections have ended. */
  async close(): Promise<void> {
    this.#certificate?.stop();
    // The callback runs even if the server has never listened.
    await new Promise<void>((resolve) => {
      this.#server.close(() => resolve());
    });
  }
}

/** Explains the code of OpenSSL with which a handshake has failed. */
function handshakeFault(code: string): string {
  if (/WRONG_VERSION_NUMBER|HTTP_REQUEST|PACKET_LENGTH_TOO_LONG|UNKNOWN_PROTOCOL/.test(code))
    return "it does not use TLS, which this port needs; turn on TLS in the client";
  const advice = /ALERT.*(UNKNOWN_CA|CERTIFICATE)/.test(code) ? "; let the client trust the port's certificate" : "";
  return `its TLS handshake has failed with ${code}${advice}`;
}

const endOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress} ${remotePort}`;
