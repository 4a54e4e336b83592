/** Opens a demo site's ports and its till on loopback, and writes the lines that a visitor can paste. */
import type { MeshNode } from "@meshwork/node";
import { runtimeOf } from "@meshwork/node/parts";
import { CLI_PROBLEMS } from "../../problem-table.js";
import { PRICES_TOPIC, SALES_TOPIC, type StorySite } from "./sites.js";

const HOST = "127.0.0.1";
/** The demo avoids the protocols' usual ports, which the visitor's own broker or node may need while the demo runs. */
const USUAL_PORTS = { http: 17_400, mqtt: 11_883, kafka: 17_092, till: 17_480 } as const;

export interface PasteLine {
  readonly protocol: string;
  readonly command: string;
}

export interface OpenPorts {
  readonly mqttPort: number | undefined;
  /** The address of the till's page, with its token. */
  readonly till: string | undefined;
  readonly lines: readonly PasteLine[];
}

/** Never rejects. If a protocol cannot be served, the process warns, and that protocol's line is missing. */
export async function openPorts(node: MeshNode, { key, label }: StorySite): Promise<OpenPorts> {
  const lines: PasteLine[] = [];
  const open = async (
    protocol: string,
    usualPort: number,
    serve: (address: string) => Promise<number | undefined>,
    commandOf?: (port: number) => string | Promise<string>,
  ) => {
    try {
      const port = await serve(`${HOST}:${usualPort}`).catch(() => serve(`${HOST}:0`));
      if (commandOf) lines.push({ protocol, command: await commandOf(port!) });
      return port;
    } catch (error) {
      runtimeOf(node).host.problems.raise(
        CLI_PROBLEMS["demo-port-closed"],
        protocol,
        `${label} cannot serve ${protocol}: ${(error as Error).message}`,
      );
      return undefined;
    }
  };
  const httpPort = await open(
    "HTTP",
    USUAL_PORTS.http,
    async (http) => (await import("@meshwork/clients")).serveClients(node, { http }),
    async (port) => {
      const { addClient } = await import("@meshwork/clients");
      // The node stores only a digest of the token, so each start needs a new token.
      const token = addClient(
        node.dataDir,
        "visitor",
        { append: [SALES_TOPIC], read: [SALES_TOPIC] },
        { renews: true },
      );
      const url = `http://${HOST}:${port}/topics/${SALES_TOPIC}?key=${key}/curl`;
      return `curl '${url}' -d '{"item":"tea","price":350}' -u visitor:${token}`;
    },
  );
  const mqttPort = await open(
    "MQTT",
    USUAL_PORTS.mqtt,
    async (mqtt) => (await import("@meshwork/mqtt")).serveMqtt(node, { mqtt }),
    (port) => `mosquitto_pub -h ${HOST} -p ${port} -q 1 -t ${key}/door -m '{"open":true}'`,
  );
  await open(
    "Kafka",
    USUAL_PORTS.kafka,
    async (kafka) => (await import("@meshwork/kafka")).serveKafka(node, { kafka }),
    (port) => `echo '{"item":"cake","price":420}' | kcat -b ${HOST}:${port} -P -t ${SALES_TOPIC} -k ${key}/kcat`,
  );
  let till: string | undefined;
  if (httpPort !== undefined)
    await open("the till", USUAL_PORTS.till, async (address) => {
      const [{ serveTill }, { addClient }] = await Promise.all([import("./till-page.js"), import("@meshwork/clients")]);
      const SHOP = key[0]!.toUpperCase() + key.slice(1);
      const port = await serveTill(node, address, { NODE: `http://${HOST}:${httpPort}`, SHOP });
      const origin = `http://${HOST}:${port}`;
      const rights = { append: [SALES_TOPIC], read: [SALES_TOPIC, PRICES_TOPIC], origins: [origin] };
      till = `${origin}/#token=${addClient(node.dataDir, "tablet", rights, { renews: true })}`;
      return port;
    });
  return { mqttPort, till, lines };
}
