/** MQTT 5 clients with a persistent session, which subscribe with QoS 1 either directly or through `$share`. */
import type { VirtualNode } from "@meshwork/events/testing";
import { Broker, hubProblems, Server, USUAL_LIMITS } from "@meshwork/mqtt/hub";
import { generate, type IPublishPacket, type Packet, parser } from "mqtt-packet";
import { streamPair } from "../../../packages/kafka/dist/testing/virtual-port.js";
import { valueTopicsOf } from "../../../packages/mqtt/dist/options.js";
import { type Consumer, type Got, type Job, NAME, oncePerNode, TOPIC } from "../consumer.js";

const V5 = { protocolVersion: 5 } as const;
const EVERYTHING = { user: "", rights: (): object => EVERYTHING, mayPublish: () => true, maySubscribe: () => true };
const LOGINS = { size: 0, prepare: () => undefined, accessOf: () => EVERYTHING };
const ignore = () => {};

const serverOf = oncePerNode(async (node) => {
  const { clock, random } = node.host;
  const broker = await Broker.start({
    ...{ events: node.events, clock, random, self: node.id, name: node.name, directory: node.members },
    ...{
      topic: TOPIC,
      limits: USUAL_LIMITS,
      copies: 0,
      expire: [],
      mayPublish: () => true,
      problems: hubProblems(node.host.problems, node.name),
    },
  });
  const server = new Server({ broker, logins: LOGINS });
  const served = node.events.topic(TOPIC);
  const count = node.events.backlogCounter(served);
  node.events.addStatus(async (key) => (key === served.key ? { mqtt: await server.figures(count) } : {}));
  node.attach({
    drain: (drainMs) => broker.sessions.drain(drainMs),
    close: () => server.close(),
    flush: () => broker.end(),
  });
  return server;
});

async function connect(node: VirtualNode, clientId: string, onPublish: (packet: IPublishPacket) => void = ignore) {
  const [near, stream] = streamPair(() => node.life.isAlive);
  void node.ended.then(() => near.destroy());
  (await serverOf(node)).accept({
    stream,
    address: "127.0.0.1",
    isLocal: true,
    isOpenTo: () => true,
    trust: () => true,
  });
  let onAnswer = (_: Packet) => {};
  const packets = parser(V5).on("packet", (packet) =>
    packet.cmd === "publish" ? onPublish(packet) : onAnswer(packet),
  );
  near.on("data", (bytes) => packets.parse(bytes));
  const send = (packet: Packet) => near.write(generate(packet, V5));
  const ask = (packet: Packet) =>
    new Promise<Packet>((resolve, reject) => {
      onAnswer = (answer) => {
        const { reasonCode = 0, granted = [] } = answer as { reasonCode?: number; granted?: number[] };
        if (Math.max(reasonCode, ...granted) < 0x80) resolve(answer);
        else reject(new Error(`${packet.cmd} is refused: ${JSON.stringify(answer)}`));
      };
      send(packet);
    });
  const properties = { sessionExpiryInterval: clientId === NAME ? 86_400 : 0, receiveMaximum: 3 };
  const answer = await ask({ cmd: "connect", ...V5, clientId, clean: false, keepalive: 0, properties });
  const goodbye = async () => {
    send({ cmd: "disconnect" });
    near.end();
  };
  return {
    send,
    ask,
    goodbye,
    isOpen: () => near.writable,
    isResumed: answer.cmd === "connack" && answer.sessionPresent,
  };
}

function eventIn({ topic, payload, properties = {} }: IPublishPacket, wallMs: number): Got {
  const { userProperties, messageExpiryInterval: seconds } = properties;
  const expires = seconds === undefined ? undefined : wallMs + 1_000 * seconds;
  return { text: payload.toString(), key: topic, headers: userProperties && { ...userProperties }, expires };
}

async function start(prefix: string, { node, handle, key = "#" }: Job) {
  let handled: Promise<unknown> = Promise.resolve();
  const connecting = connect(node, NAME, (packet) => {
    const event = eventIn(packet, node.host.clock.wallMs());
    handled = handled.then(async () => {
      const { isOpen, send } = await connecting;
      if (isOpen()) await handle(event);
      if (isOpen()) send({ cmd: "puback", messageId: packet.messageId! });
    });
  });
  const { ask, goodbye, isResumed } = await connecting;
  if (!isResumed) await ask({ cmd: "subscribe", messageId: 1, subscriptions: [{ topic: prefix + key, qos: 1 }] });
  return { goodbye };
}

const atHub = {
  machine: {
    mqttTopic: TOPIC,
    keep: { [TOPIC]: {}, ...Object.fromEntries(valueTopicsOf(TOPIC).map((name) => [name, { compact: true }])) },
  },
  notOnLeaf: "A hub keeps its topic, and a leaf cannot be a keeper.",
  staysAtNode: true,
  hasFilter: true,
  fields: ["key", "headers", "expires"],
  async produce(_, node, payload) {
    const { ask, goodbye } = await connect(node, "till");
    await ask({ cmd: "publish", topic: "berlin", payload, qos: 1, messageId: 1, dup: false, retain: false }).finally(
      goodbye,
    );
  },
} satisfies Partial<Consumer>;

export const mqttSession: Consumer = { ...atHub, name: "MQTT session", start: (job) => start("", job) };
export const mqttShare: Consumer = { ...atHub, name: "`$share`", start: (job) => start(`$share/${NAME}/`, job) };
