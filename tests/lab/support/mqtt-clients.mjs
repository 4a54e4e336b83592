/**
 * The MQTT clients of one site, in one process: devices that publish now and then, and lasting subscribers, some of which sleep. The test controls the process over IPC, with
 * the name of an action and its argument.
 *
 *   node mqtt-clients.mjs SITE DEVICES
 */
import { setTimeout as sleep } from "node:timers/promises";
import mqtt from "mqtt";

const [site, devices] = process.argv.slice(2);
const URL = "mqtt://127.0.0.1:1883";
const MEAN_PAUSE_MS = 6_000;
const RETAINED_SHARE = 0.3;
/**
 * The probability of two rare actions: a device deletes its retained message, or drops its connection after publishing.
 */
const RARE = 0.05;
const MAX_SLEEP_MS = 40_000;
const AGAIN_MS = 1_000;

/** What each device has sent: id, topic, and when it was sent and confirmed. */
const sent = new Map();
/** The payload of the newest retained message of each MQTT topic. */
const newest = {};
const subscribers = new Map();
const sleepers = [];
const history = [];
let isSending = true;
let isSleepy = true;

const note = (what) => history.push({ atMs: Date.now(), what: `${site}: ${what}` });

function connect(clientId, options) {
  const client = mqtt.connect(URL, { clientId, reconnectPeriod: 1_000, connectTimeout: 10_000, ...options });
  // Ignore errors, because the client reconnects by itself.
  client.on("error", () => {});
  return client;
}

/**
 * Publishes a message, and retries until the hub confirms it. After a reconnect, the `mqtt` package first resends its
 * unconfirmed messages, and queues new ones. If the connection breaks again during that phase, the package rejects the
 * queued messages, so they need a retry. A message that never gets an answer makes the test fail.
 */
async function publish(client, message, payload, retain) {
  const { id, topic } = message;
  while (message.confirmedMs === undefined) {
    try {
      // Set `retain` only if this is still the topic's newest payload, so that a retry cannot replace a newer retained
      // value.
      await client.publishAsync(topic, payload, { qos: 1, retain: retain && newest[topic] === payload });
      message.confirmedMs = Date.now();
    } catch (error) {
      note(`${id} failed, and is published again: ${error.message}`);
      await sleep(AGAIN_MS);
    }
  }
}

async function runDevice(name, protocolVersion) {
  const client = connect(name, { protocolVersion });
  for (let number = 1; isSending; number++) {
    await sleep(2 * MEAN_PAUSE_MS * Math.random());
    if (!isSending) break;
    const id = `${name}-${number}`;
    const retain = Math.random() < RETAINED_SHARE;
    const topic = `${site}/${name}/${retain ? "state" : "event"}`;
    const isDeleted = retain && Math.random() < RARE;
    const message = { id, topic, isDeleted, sentMs: Date.now(), confirmedMs: undefined };
    sent.set(id, message);
    const payload = isDeleted ? "" : id;
    if (retain) newest[topic] = payload;
    void publish(client, message, payload, retain);
    if (Math.random() < RARE) client.stream.destroy();
  }
}

/**
 * Runs an MQTT subscriber. If `sleeps` is set, the subscriber goes offline now and then. With "politely", it sends
 * DISCONNECT first. With "suddenly", it just drops the connection.
 */
async function runSubscriber(kind, protocolVersion, sleeps) {
  const name = `${site}/${kind}`;
  const got = new Map();
  const own = { got, count: 0 };
  const lasting = protocolVersion === 5 ? { properties: { sessionExpiryInterval: 86_400 } } : {};
  const client = connect(kind, { protocolVersion, clean: false, resubscribe: false, ...lasting });
  let isSubscribed = false;
  client.on("message", (_topic, payload) => {
    const id = payload.toString();
    own.count++;
    got.set(id, (got.get(id) ?? 0) + 1);
  });
  client.on("connect", ({ sessionPresent }) => {
    if (isSubscribed) note(`${kind} is connected${sessionPresent ? "" : ", and its session is lost"}`);
  });
  client.on("close", () => note(`${kind} is disconnected`));
  await client.subscribeAsync("#", { qos: 1 });
  isSubscribed = true;
  subscribers.set(name, own);
  if (sleeps !== undefined) sleepers.push(sleepNowAndThen(client, kind, sleeps));
}

async function sleepNowAndThen(client, kind, sleeps) {
  for (;;) {
    await sleep(MAX_SLEEP_MS * Math.random());
    if (!isSleepy) return;
    note(`${kind} falls asleep ${sleeps}`);
    await client.endAsync(sleeps === "suddenly");
    await sleep(MAX_SLEEP_MS * Math.random());
    client.reconnect();
    await new Promise((resolve) => client.once("connect", resolve));
  }
}

const actions = {
  subscribe: async () => {
    await Promise.all([
      runSubscriber("awake", 5),
      runSubscriber("sleeper", 4, "politely"),
      runSubscriber("dropper", 5, "suddenly"),
    ]);
  },
  publish: () => {
    for (let index = 0; index < Number(devices); index++) void runDevice(`${site}${index}`, index % 2 === 0 ? 5 : 4);
  },
  /** Stops publishing, and resolves when all subscribers that were simulating sleep have woken up. */
  stop: async () => {
    isSending = false;
    isSleepy = false;
    await Promise.all(sleepers);
  },
  sent: () => [...sent.values()],
  newest: () => newest,
  history: () => history,
  /** Which of these messages each subscriber lacks. */
  lacking: (ids) =>
    Object.fromEntries([...subscribers].map(([name, { got }]) => [name, ids.filter((id) => !got.has(id))])),
  /** Returns how many messages each subscriber has received, and how many of them were duplicates. */
  received: () =>
    Object.fromEntries(
      [...subscribers].map(([name, { got, count }]) => [
        name,
        { count, doubles: [...got].reduce((sum, [id, times]) => sum + (id === "" ? 0 : times - 1), 0) },
      ]),
    ),
  /** Returns the retained messages that a new client receives. */
  retained: async () => {
    const client = await mqtt.connectAsync(URL, { protocolVersion: 5 });
    const values = {};
    client.on("message", (topic, payload) => {
      values[topic] = payload.toString();
    });
    await client.subscribeAsync("#", { qos: 1 });
    for (let before = -1; before < Object.keys(values).length; await sleep(1_000)) before = Object.keys(values).length;
    await client.endAsync();
    return values;
  },
};

process.on("message", async ({ number, action, argument }) => {
  try {
    process.send({ number, value: await actions[action](argument) });
  } catch (error) {
    process.send({ number, error: String(error) });
  }
});
