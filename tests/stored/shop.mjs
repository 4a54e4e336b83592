/** The two nodes whose data record.mjs stores with a released version, and which the test starts with today's. */
import { join } from "node:path";
import { freePort } from "../kit/free-port.mjs";

/**
 * The office keeps all topics and serves HTTP and MQTT. The till writes the sales and the prices.
 * @param {typeof import("meshwork").startNode} startNode
 * @param {string} directory
 */
export async function startShop(startNode, directory) {
  const [http, mqtt] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  /** @param {string} type */
  const optionsOf = (type) => ({ mesh: "shop", type, dataDir: join(directory, type), sharedProcess: true });
  const keep = ["sales", "prices", "even", "parcels"];
  const office = await startNode({ ...optionsOf("office"), keep, http, mqtt });
  const till = await startNode({ ...optionsOf("till"), seeds: [office.seed] });
  await till.joined({ type: "office" });
  const close = async () => {
    await till.close();
    await office.close();
  };
  return { office, till, httpUrl: `http://${http}`, mqttUrl: `mqtt://${mqtt}`, close };
}

/** The function of the derived topic. @param {{ json(): any }} sale */
export const onlyEven = ({ json }) => (json() % 2 === 0 ? json() : undefined);

/** The options of an MQTT client whose session outlives its connection. @param {string} password */
export const sleepingDevice = (password) => ({
  clientId: "door",
  username: "device",
  password,
  protocolVersion: /** @type {const} */ (5),
  clean: false,
  properties: { sessionExpiryInterval: 86_400 },
});

/**
 * Returns the texts that a topic has now.
 * @param {import("meshwork").MeshNode} node
 * @param {string} topic
 */
export async function readAll(node, topic, options = {}) {
  const texts = [];
  for await (const event of node.read(topic, { live: false, ...options })) texts.push(event.text());
  return texts;
}
