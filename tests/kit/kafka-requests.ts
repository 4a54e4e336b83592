/** Sends single requests to a node's Kafka port on loopback, for tests that compare the port with its siblings. */
import { connect } from "node:net";
import { TestClient } from "../../packages/kafka/dist/testing/client.js";
import { batchOf, recordsIn } from "../../packages/kafka/dist/testing/records.js";

export type { TestClient };

export class KafkaError extends Error {
  readonly errorCode: number;

  constructor(errorCode: number) {
    super(`the Kafka port has answered with the error ${errorCode}`);
    this.errorCode = errorCode;
  }
}

/** Returns a part of an answer, or throws a `KafkaError` if that part reports an error. */
export function succeeded<Part extends { readonly errorCode: number }>(part: Part): Part {
  if (part.errorCode !== 0) throw new KafkaError(part.errorCode);
  return part;
}

export const connectKafka = (port: number): TestClient => new TestClient(connect(port, "127.0.0.1").setNoDelay());

/** Logs in on a new connection, and closes it after `work`. */
export async function withKafka<T>(
  port: number,
  name: string,
  token: string,
  work: (client: TestClient) => Promise<T>,
) {
  const client = connectKafka(port);
  try {
    succeeded(await client.logIn(name, token));
    return await work(client);
  } finally {
    client.close();
  }
}

/** Produces one record, and resolves with its offset. */
export async function produceTo(client: TestClient, name: string, value: string): Promise<number> {
  const topicData = [{ name, partitionData: [{ records: batchOf([{ value, time: Date.now() }]) }] }];
  const { responses } = await client.call("Produce", { acks: -1, timeoutMs: 30_000, topicData });
  return succeeded(responses[0]!.partitionResponses[0]!).baseOffset;
}

/** Resolves with the keys and values from an offset to the end of the topic. The offset 0 means the beginning. */
export async function fetchFrom(client: TestClient, topic: string, fetchOffset = 0): Promise<string> {
  const topics = [{ topic, partitions: [{ fetchOffset, partitionMaxBytes: 2 ** 20 }] }];
  const { responses } = await client.call("Fetch", { maxWaitMs: 10_000, minBytes: 1, topics });
  const partition = succeeded(responses[0]!.partitions[0]!);
  const { records, next } = recordsIn(partition.records, fetchOffset);
  const rest = next < partition.highWatermark ? await fetchFrom(client, topic, next) : "";
  return records.map(({ key, value }) => `${key} ${value}\n`).join("") + rest;
}

/** Produces a record and fetches it again. */
export const exchangeRecord = (port: number, name: string, token: string, topic: string): Promise<void> =>
  withKafka(port, name, token, async (client) => {
    const fetched = await fetchFrom(client, topic, await produceTo(client, topic, "a record"));
    if (!fetched.startsWith("null a record")) throw new Error(`the port has returned ${fetched.slice(0, 100)}`);
  });
