/** Listens for MQTT connections over TCP or TLS. */

import { createServer, type Server, type Socket } from "node:net";
import { createServer as createTlsServer, type Server as TlsServer } from "node:tls";
import { isLoopback } from "@meshwork/base";
import { Certificate, listenAt } from "@meshwork/clients";
import type { MqttSettings } from "../options.js";
import type { Incoming } from "./incoming.js";
import type { Place, Places } from "./places.js";

/** TCP keep-alive is on, to detect vanished devices that use no MQTT keep-alive. */
const SOCKET_OPTIONS = { noDelay: true, keepAlive: true, keepAliveInitialDelay: 60_000 } as const;

export class TcpListener {
  readonly #settings: MqttSettings;
  readonly #server: Server;
  readonly #certificate: Certificate | undefined;
  readonly #onError: (error: unknown) => void;

  /** Throws MESH_E_BAD_OPTION if the certificate cannot be used. */
  constructor(
    settings: MqttSettings,
    places: Places,
    onIncoming: (incoming: Incoming) => void,
    onError: (error: unknown) => void,
  ) {
    this.#settings = settings;
    this.#onError = onError;
    this.#certificate = settings.tls && new Certificate(settings.tls, "--mqtt");
    const accept = (socket: Socket, place: Place) => {
      socket.on("error", () => {});
      const { remoteAddress: address = "" } = socket;
      onIncoming({ stream: socket, address, isLocal: isLoopback(address), isOpenTo: () => true, trust: place.trust });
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
  }

  /** Resolves with the port. Throws MESH_E_PORT_TAKEN or MESH_E_BIND. */
  async listen(): Promise<number> {
    const port = await listenAt(this.#server, this.#settings, "--mqtt (MESH_MQTT)");
    this.#server.on("error", this.#onError);
    this.#certificate?.follow(this.#server as TlsServer, this.#onError);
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

const endOf = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress} ${remotePort}`;
