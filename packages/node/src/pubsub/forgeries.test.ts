/**
 * Tests that subscribers reject published messages that another node has altered or forged. In these tests, a member
 * sends the messages directly to a subscriber. A real publisher does the same if it does not subscribe to the topic
 * itself.
 */
import { sign } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { encodePublished } from "@meshwork/protocol";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { MeshNode } from "../api/types.js";
import { createHash } from "../config/meshes.js";
import { privateKeyOf } from "../identity/secret-key.js";
import { MemoryNodes } from "../testing/memory-nodes.js";

const TOPIC = "news";
const nodes = new MemoryNodes();
const got: string[] = [];
let subscriber: MeshNode;
let member: MeshNode;
beforeAll(async () => {
  [subscriber, member] = await nodes.pair();
  subscriber.subscribe(TOPIC, (message) => void got.push(message.text()));
});
afterAll(() => nodes.close());

/**
 * Builds a signed message as `publisher` would publish it. `number` identifies the data directory that holds the
 * signing key.
 */
async function published(number: number, publisher: MeshNode, body: string): Promise<Uint8Array> {
  const stored = JSON.parse(readFileSync(join(nodes.directory, String(number), "identity.json"), "utf8"));
  const key = privateKeyOf(Buffer.from(stored.secretKey, "hex"));
  const topic = (await createHash())(Buffer.from(`m/${TOPIC}`));
  const message = { publisher: publisher.id, nonce: "0123456789abcdef", body: Buffer.from(body) };
  return encodePublished(message, topic, (bytes) => sign(null, bytes, key));
}

const handOver = (content: Uint8Array) =>
  member.request(
    subscriber.id,
    "mesh.publish",
    Buffer.concat([Uint8Array.of(TOPIC.length), Buffer.from(TOPIC), content]),
  );

test("a changed copy that arrives first does not silence the genuine message", async () => {
  const genuine = await published(1, member, "genuine");
  const forged = Buffer.from(genuine);
  forged.set(Buffer.from("invented".slice(0, 7)), forged.indexOf("genuine"));
  for (const content of [forged, genuine, genuine]) await handOver(content);
  expect(got).toEqual(["genuine"]);
});

test("nobody can publish in the name of the subscriber itself", async () => {
  got.length = 0;
  await handOver(await published(1, subscriber, "invented"));
  await subscriber.publish(TOPIC, "own");
  await expect.poll(() => got).toEqual(["own"]);
});
