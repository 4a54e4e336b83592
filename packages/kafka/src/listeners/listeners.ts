/** Opens the TCP or TLS listeners of the port. `kafkaPart` owns them and calls `close`. */
import type { Socket } from "node:net";
import { isLoopback, MeshError, POOLS, type Shares } from "@meshwork/base";
import { type OnRefused, type Place, Places, TcpListener } from "@meshwork/clients";
import { YoungGarbage } from "@meshwork/node/parts";
import type { BrokerHost } from "../call.js";
import type { Incoming } from "../connection/incoming.js";
import type { KafkaSettings } from "../options.js";
import { hostReachedBy } from "./reached-host.js";

export interface Listeners {
  readonly port: number;
  sizes(): Readonly<Record<string, number>>;
  /** Ends all connections that are still open, and releases the port. */
  close(): Promise<void>;
}

interface ListenersOptions {
  readonly onIncoming: (incoming: Incoming) => void;
  /** Called when a listener closes a connection before its login. */
  readonly onRefused: OnRefused;
  readonly problems: BrokerHost["problems"];
}

/** Throws MESH_E_BAD_OPTION, MESH_E_PORT_TAKEN or MESH_E_BIND. */
export async function openListeners(
  shares: Shares,
  settings: KafkaSettings,
  { onIncoming, onRefused, problems }: ListenersOptions,
): Promise<Listeners> {
  const maxConnections = POOLS.kafkaConnections.total;
  const whenFull = `the port has ${maxConnections} connections, which is its limit`;
  const places = new Places(shares, { pool: "kafkaConnections", maxConnections, whenFull, onRefused });
  const garbage = new YoungGarbage();
  const onAccepted = (stream: Socket, { trust }: Place) => {
    const { remoteAddress: address = "", localPort = 0 } = stream;
    const { host = hostReachedBy(stream, settings.ip), port = localPort } = settings.advertised ?? {};
    const needsLogin = settings.needsLogin || !isLoopback(address);
    onIncoming({ stream, address, advertised: { host, port }, needsLogin, trust });
    stream.on("data", ({ length }: Buffer) => {
      garbage.add(length);
      garbage.collect();
    });
  };
  const listeners: TcpListener[] = [];
  const listen = (ip: string, port: number) => {
    const listener = new TcpListener({
      ...settings,
      setting: "kafka",
      ip,
      port,
      places,
      onAccepted,
      onRefused,
      problems,
    });
    listeners.push(listener);
    return listener.listen();
  };
  const port = await listen(settings.ip, settings.port);
  // The name `localhost` also stands for ::1, and some clients give up if that address refuses them. A machine without
  // IPv6 needs no such listener, so only a taken port is worth a warning.
  if (settings.ip === "127.0.0.1" || settings.ip === "0.0.0.0")
    await listen("::1", port).catch((error) => {
      if (error instanceof MeshError && error.code === "MESH_E_PORT_TAKEN")
        problems.raise("kafka-ipv6-taken", "", error);
    });
  return {
    port,
    sizes: () => ({ kafkaConnections: places.size }),
    close: async () => {
      const closed = listeners.map((listener) => listener.close());
      places.close();
      await Promise.all(closed);
    },
  };
}
