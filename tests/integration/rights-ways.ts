/** Implements each way of accessing a topic (a column in rights-table.test.ts) for each kind of user. */
import { startConsole } from "@meshwork/console";
import type { MeshNode } from "@meshwork/node";
import { encodeEvent, encodeTopicAppend, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { connect, type IClientOptions } from "mqtt";
import { onTestFinished } from "vitest";
import { fetchFrom, KafkaError, produceTo, succeeded, type TestClient, withKafka } from "../kit/kafka-requests.js";
import { type ClientName, FAILED, RECORDS, SECRET, type Shop, SLEEPER, textsOf, untilStored } from "./rights-mesh.js";

export interface Attempt {
  /** A name that is unique to this test case. An attempt to write puts the name into its event. */
  readonly mark: string;
  readonly shouldWork: boolean;
}

/**
 * One function for each way of accessing a topic that rights-table.test.ts tests. A function that reads resolves with
 * the text that it has received. If access is denied, the promise rejects.
 */
export type Ways = Readonly<Record<string, (attempt: Attempt) => Promise<unknown>>>;

/** Marks an error as a refusal, although its code is neither MESH_E_NOT_ADMITTED nor MESH_E_FORBIDDEN. */
export class Refusal extends Error {}

/** The topic to which each kind of write attempt writes. */
export const TARGETS: Readonly<Record<string, string>> = {
  append: "sales",
  set: "sales",
  target: "sales",
  via: "sales",
  publish: "devices",
  toFailed: FAILED,
  targetFailed: FAILED,
  viaFailed: FAILED,
  toRecords: RECORDS,
  toRetained: "devices.retained",
  toSessions: "devices.sessions",
};

/**
 * Builds the test functions that simply read a topic or append to a topic. Each function calls `read` or `append` with
 * its own topic.
 */
const plainWays = (
  read: (topic: string) => Promise<string>,
  append: (topic: string, attempt: Attempt) => Promise<unknown>,
) => {
  const ways: Record<string, Ways[string]> = {
    read: () => read("sales"),
    failed: () => read(FAILED),
    records: () => read(RECORDS),
    devices: () => read("devices"),
    retained: () => read("devices.retained"),
    sessions: () => read("devices.sessions"),
  };
  for (const way of ["append", "publish", "toFailed", "toRecords", "toRetained", "toSessions"])
    ways[way] = (attempt) => append(TARGETS[way]!, attempt);
  return ways;
};

/**
 * Sends an HTTP request, and returns the response's text. It stops reading as soon as the text contains `SECRET`, the
 * event body that the tests try to read. It cannot wait for the end, because the response to a worker of a group never
 * ends.
 */
async function ask(url: string, token: string, init: RequestInit = {}): Promise<string> {
  const answer = await fetch(url, { ...init, headers: { authorization: `Bearer ${token}` } });
  if (!answer.ok) {
    const { code, message } = (await answer.json()) as { code: string; message: string };
    throw Object.assign(new Error(message), { code });
  }
  let text = "";
  for await (const part of answer.body ?? []) {
    text += Buffer.from(part).toString();
    if (text.includes(SECRET)) break;
  }
  return text;
}

/** Turns an error whose message contains this text into a refusal. */
const refusedIf = (text: string) => (error: Error) => {
  throw error.message.includes(text) ? new Refusal(error.message) : error;
};

/**
 * Returns the options for an append that waits for a keeper. If keepers refuse the event, the append fails only when
 * its timeout expires. The timeout is therefore short if the test expects a refusal.
 */
const confirmed = (shouldWork: boolean) => ({ copies: 1, timeoutMs: shouldWork ? 60_000 : 1_500 });
const onlyForMembers = refusedIf("do not work across a link between meshes");
const unconfirmed = refusedIf("at 0 of 1 keepers");

/**
 * All test cases share one listener on `process`, because a listener for each case would exceed the listener limit of
 * Node.js.
 */
const warningListeners = new Set<(warning: Error) => void>();
process.on("warning", (warning) => {
  for (const listen of warningListeners) listen(warning);
});

/**
 * Rejects when the node warns that a keeper refuses the derived events. The warning is the only sign of the refusal,
 * because `derive` keeps retrying instead of failing.
 */
function untilRefused(node: MeshNode, to: string): Promise<never> {
  const refused = new Promise<never>((_, reject) => {
    const listen = ({ message, code }: Error & { code?: string }) => {
      if (!message.includes(`${node.name}: ${node.mesh}/${to} does not grow`)) return;
      if (code === "MESH_E_NOT_ADMITTED" || message.includes("only the mesh itself")) reject(new Refusal(message));
    };
    warningListeners.add(listen);
    onTestFinished(() => void warningListeners.delete(listen));
  });
  refused.catch(() => {});
  return refused;
}

/**
 * Returns one function for each way in which `node` can access a topic, such as reading or appending. `node` is a
 * member of the mesh `shop`, or a guest from a linked mesh.
 */
export function waysOfNode({ office, till, clerk }: Shop, node: MeshNode, name: string): Ways {
  const mesh = "shop";
  const isGuest = node.mesh !== mesh;
  // The office must append with `copies: 0`. Only other keepers count as copies, and the office is the only keeper.
  const copies = node === office ? 0 : 1;
  const append = (topic: string, { mark, shouldWork }: Attempt) =>
    isGuest
      ? node.append(topic, { mark }, { mesh, ...confirmed(shouldWork) }).catch(unconfirmed)
      : node.append(topic, { mark }, { copies, timeoutMs: 60_000 });
  const deriveTo = async (to: string, { mark, shouldWork }: Attempt) => {
    await office.append(`own.${name}`, { mark });
    const refused = shouldWork ? undefined : untilRefused(node, to);
    const derived = await node.derive({ from: `own.${name}`, to }, ({ json }) => json());
    await (refused ?? untilStored(office, to, mark)).finally(() => derived.close());
  };
  const appendVia = (topic: string, mark: string) => {
    const event = encodeEvent({ body: Buffer.from(JSON.stringify({ mark })) });
    return node.request(office.name, TOPIC_OPERATIONS.append, encodeTopicAppend({ topic, event }));
  };
  const firstOf = async (begin: (see: (text: string) => void) => Promise<{ close(): Promise<void> }>) => {
    let see: (text: string) => void = () => {};
    const seen = new Promise<string>((resolve) => {
      see = resolve;
    });
    const running = await begin(see);
    return seen.finally(() => running.close());
  };
  return {
    ...plainWays((topic) => textsOf(node, topic, { mesh }), append),
    live: async () => {
      for await (const { text } of node.read("sales", { mesh })) return text();
      return "";
    },
    table: async () => JSON.stringify([...(await node.table("sales", { mesh }))]),
    group: ({ mark }) =>
      firstOf((see) => node.work("sales", { group: mark, mesh }, ({ text }) => see(text()))).catch(onlyForMembers),
    named: ({ mark }) => textsOf(node, "sales", { mesh, reader: mark }).catch(onlyForMembers),
    source: () => {
      const to = `copy.${name}`;
      const refusals = isGuest ? [untilRefused(node, to)] : [];
      return Promise.race([
        ...refusals,
        firstOf((see) => node.derive({ from: "sales", to, mesh }, ({ text }) => see(text()))),
      ]);
    },
    console: async () => {
      const token = "a-token-for-the-console";
      const running = await startConsole({ node, port: 0, token });
      return ask(`${running.url}/api/topics/events?mesh=${mesh}&topic=sales`, token).finally(() => running.close());
    },
    keep: async ({ shouldWork }) => {
      const writer = node === till ? clerk : till;
      // First append to a topic without a rule. If that event is confirmed, the writer knows that the node under test
      // is a keeper, and can reach it.
      await writer.append(`open.${name}`, "marker", { copies: 1 });
      await writer.append(`vault.${name}`, SECRET, confirmed(shouldWork)).catch(unconfirmed);
      return SECRET;
    },
    set: async ({ mark, shouldWork }) => {
      const table = await node.table("sales", { mesh });
      // A guest's write goes to a separate topic, such as `shop/@lima/sales`, which no node keeps. The write is
      // therefore never confirmed, and the test counts the missing confirmation as a refusal.
      if (isGuest) return table.set(mark, { mark }, confirmed(shouldWork)).catch(unconfirmed);
      return table.set(mark, { mark }, { copies, timeoutMs: 60_000 });
    },
    target: (attempt) => deriveTo("sales", attempt),
    targetFailed: (attempt) => deriveTo(FAILED, attempt),
    via: ({ mark }) => appendVia("sales", mark),
    viaFailed: ({ mark }) => appendVia(FAILED, mark),
  };
}

export function waysOverHttp(url: string, token: string): Ways {
  const get = (path: string) => ask(url + path, token);
  const send = (method: string, path: string, mark: string) =>
    ask(url + path, token, { method, body: JSON.stringify({ mark }) });
  return {
    ...plainWays(
      (topic) => get(`/topics/${topic}?live=0`),
      (topic, { mark }) => send("POST", `/topics/${topic}`, mark),
    ),
    table: () => get("/tables/sales"),
    group: ({ mark }) => get(`/topics/sales?group=${mark}`),
    named: ({ mark }) => get(`/topics/sales?reader=${mark}&live=0`),
    // For a live read, the node sends the HTTP status before it starts reading. If the node itself may not read the
    // topic, the refusal therefore shows as a terminated response instead of an error status.
    live: () => get("/topics/sales").catch(refusedIf("terminated")),
    set: ({ mark }) => send("PUT", `/tables/sales/${mark}`, mark),
  };
}

const NOT_AUTHORIZED = 0x87;

export function waysOverMqtt({ office, mqttUrl, tokens }: Shop, username: ClientName): Ways {
  const logIn = async (options: IClientOptions = {}) => {
    const login = { protocolVersion: 5, reconnectPeriod: 0, username, password: tokens[username] } as const;
    const client = connect(mqttUrl, { ...login, ...options });
    onTestFinished(() => void client.end(true));
    const first = new Promise<string>((resolve) => client.once("message", (_topic, body) => resolve(String(body))));
    const hasSession = await new Promise<boolean>((resolve, reject) =>
      client.once("connect", ({ sessionPresent }) => resolve(sessionPresent)).on("error", reject),
    );
    return { client, first, hasSession };
  };
  const asRefusal = (error: Error & { code?: number; packet?: { granted?: number[] } }) => {
    throw (error.packet?.granted?.[0] ?? error.code) === NOT_AUTHORIZED ? new Refusal(error.message) : error;
  };
  const subscribe = async (filter: string) => {
    const { client, first } = await logIn();
    await client.subscribeAsync(filter, { qos: 1 }).catch(asRefusal);
    return { first };
  };
  const publish = async (mark: string, retain: boolean) =>
    (await logIn()).client.publishAsync(`home/${mark}`, mark, { qos: 1, retain }).catch(asRefusal);
  return {
    devices: async ({ mark }) => {
      const { first } = await subscribe(`home/${mark}`);
      await office.append("devices", SECRET, { key: `home/${mark}` });
      return first;
    },
    retained: async () => (await subscribe("home/safe")).first,
    sessions: async () => {
      const { first, hasSession } = await logIn(SLEEPER);
      if (!hasSession) throw new Refusal("the hub has begun a new session");
      return first;
    },
    publish: ({ mark }) => publish(mark, false),
    toRetained: ({ mark }) => publish(mark, true),
  };
}

/** Kafka's codes for a topic that the port does not serve, and for a missing right to a topic and to a group. */
const KAFKA_REFUSALS = [17, 29, 30];

export function waysOverKafka(port: number, name: ClientName, token: string): Ways {
  const use = (work: (client: TestClient) => Promise<string>) =>
    withKafka(port, name, token, work).catch((error) => {
      const isRefused = error instanceof KafkaError && KAFKA_REFUSALS.includes(error.errorCode);
      throw isRefused ? new Refusal(error.message) : error;
    });
  return {
    ...plainWays(
      (topic) => use((client) => fetchFrom(client, topic)),
      (topic, { mark }) => use(async (client) => `${await produceTo(client, topic, mark)}`),
    ),
    // The port maps a name that begins with `mesh.` to an ordinary topic. The test checks that nothing reaches `RECORDS`.
    toRecords: async ({ mark }) => {
      await use(async (client) => `${await produceTo(client, RECORDS, mark)}`);
      throw new Refusal("the record has gone to another topic");
    },
    // A Kafka group reads with Fetch like any other consumer. Only its commits need a check of their own.
    named: ({ mark }) =>
      use(async (client) => {
        const topics = [{ name: "sales", partitions: [{ committedOffset: 0 }] }];
        const answer = await client.call("OffsetCommit", { groupId: mark, generationIdOrMemberEpoch: -1, topics });
        succeeded(answer.topics[0]!.partitions[0]!);
        return SECRET;
      }),
  };
}
