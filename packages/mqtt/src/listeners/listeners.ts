/** Opens the TCP, TLS and WebSocket listeners of a node's broker. `mqttPart` owns the listeners and calls `close`. */

import { isLoopback } from "@meshwork/base";
import { type OnRefused, Places, TcpListener } from "@meshwork/clients";
import type { RealHost } from "@meshwork/node/parts";
import type { HubProblems } from "../hub-problems.js";
import { LimitError } from "../limits.js";
import type { MqttSettings } from "../options.js";
import { Reason } from "../packets/packet.js";
import type { Incoming } from "./incoming.js";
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
  readonly problems: HubProblems;
}

/**
 * Opens the MQTT listeners. If the node has an HTTP port, start `httpPart` first. Throws MESH_E_BAD_OPTION,
 * MESH_E_PORT_TAKEN or MESH_E_BIND.
 */
export async function openListeners(
  host: RealHost,
  settings: MqttSettings,
  { onIncoming, onRefused, problems }: ListenersOptions,
): Promise<Listeners> {
  const places = new Places(host.events.shares, {
    pool: "mqttConnections",
    maxConnections: settings.limits.connections,
    whenFull: new LimitError(Reason.serverBusy, "the hub has too many connections", "connections"),
    onRefused,
  });
  const tcp = new TcpListener({
    ...{ ...settings, setting: "mqtt", places, onRefused, problems },
    onAccepted: (stream, { trust }) => {
      const { remoteAddress: address = "" } = stream;
      onIncoming({ stream, address, isLocal: isLoopback(address), isOpenTo: () => true, trust });
    },
  });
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
