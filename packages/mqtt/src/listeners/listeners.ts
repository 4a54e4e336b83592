/** Opens the TCP, TLS and WebSocket listeners of a node's broker. `mqttPart` owns the listeners and calls `close`. */

import type { RealHost } from "@meshwork/node/parts";
import type { MqttSettings } from "../options.js";
import type { Incoming } from "./incoming.js";
import { type OnRefused, Places } from "./places.js";
import { TcpListener } from "./tcp.js";
import { acceptWebSockets } from "./web-socket.js";

export interface Listeners {
  /** The port for MQTT over TCP or TLS. */
  readonly port: number;
  sizes(): Readonly<Record<string, number>>;
  /** Ends all connections that are still open. */
  close(): Promise<void>;
}

export interface ListenersOptions {
  readonly onIncoming: (incoming: Incoming) => void;
  /** Called when a connection is closed before its login. */
  readonly onRefused: OnRefused;
  /** Called with errors that do not stop the listeners, such as a renewed certificate that cannot be read. */
  readonly onError: (error: unknown) => void;
}

/**
 * Opens the MQTT listeners. If the node has an HTTP port, start `httpPart` first. Throws MESH_E_BAD_OPTION,
 * MESH_E_PORT_TAKEN or MESH_E_BIND.
 */
export async function openListeners(
  host: RealHost,
  settings: MqttSettings,
  { onIncoming, onRefused, onError }: ListenersOptions,
): Promise<Listeners> {
  const places = new Places(host.events.shares, settings.limits.connections, undefined, onRefused);
  const tcp = new TcpListener(settings, places, onIncoming, onError);
  const port = await tcp.listen();
  acceptWebSockets(host, places, settings.limits.packetBytes, onIncoming, onRefused);
  return {
    port,
    sizes: () => ({ mqttConnections: places.size }),
    close: async () => {
      const closed = tcp.close();
      places.close();
      await closed;
    },
  };
}
