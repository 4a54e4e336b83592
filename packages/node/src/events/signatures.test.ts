/**
 * Tests that signatures prove who wrote an event, and that a writer with invalid signatures does not affect other
 * writers.
 */
import { sign as signWith } from "node:crypto";
import { once } from "node:events";
import { join } from "node:path";
import type { Duplex } from "node:stream";
import { type Batch, encodeBatch, encodePosition, NO_HASH, Position, QUESTION } from "@meshwork/log";
import { encodeTopicGive, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import type { MeshNode } from "../api/types.js";
import { createSecretKeyFile, privateKeyOf, readSecretKey } from "../identity/secret-key.js";
import { MemoryNodes } from "../testing/memory-nodes.js";
import { provenTextsOf, textsOf } from "../testing/topic-texts.js";

const keep = ["sales"];
let nodes: MemoryNodes;
let office: MeshNode;
let till: MeshNode;
let sign: (message: Uint8Array) => Uint8Array;

beforeEach(async () => {
  nodes = new MemoryNodes();
  office = await nodes.start("office", { keep });
  const secretKeyFile = join(nodes.directory, "key");
  createSecretKeyFile(secretKeyFile);
  till = await nodes.start("till", { secretKeyFile });
  await till.joined({ type: "office" });
  const key = privateKeyOf(readSecretKey(secretKeyFile));
  sign = (message) => signWith(null, message, key);
});
afterEach(() => nodes.close());

/** Builds a batch with the first event of one incarnation of the writer `till`. */
function batchOf(text: string, { incarnation = "a1", signer = sign, id = till.id } = {}): Batch {
  const origin = { from: 1, previous: undefined };
  const events = [Buffer.from(text)];
  return encodeBatch(
    "m/sales",
    { id, incarnation: incarnation.repeat(6), origin, first: 1, timeMs: 0, before: NO_HASH, events },
    signer,
  );
}

const wrong = () => new Uint8Array(64);

/** Opens a stream on which the till pushes its events. */
async function openPush(): Promise<Duplex> {
  const body = encodeTopicGive({ topic: "sales", position: encodePosition(new Position()) });
  const stream = await till.openStream(office.id, TOPIC_OPERATIONS.give, { body });
  await once(stream, "data");
  return stream;
}

/** Resolves when the keeper has confirmed the batches. */
async function push(stream: Duplex, ...batches: readonly Batch[]): Promise<void> {
  stream.write(Buffer.concat([...batches.map(({ bytes }) => bytes), QUESTION]));
  await once(stream, "data");
}

test.each([
  ["with a wrong signature", () => batchOf("x", { signer: wrong })],
  ["of another incarnation with a wrong signature", () => batchOf("x", { incarnation: "b2", signer: wrong })],
])("a keeper refuses events %s", async (name, refused) => {
  const stream = await openPush();
  if (!name.startsWith("with")) await push(stream, batchOf("a"));
  await expect(push(stream, refused())).rejects.toThrow("wrong signature");
});

test("a keeper leaves out events of other writers with a wrong signature", async () => {
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  await push(await openPush(), batchOf("a"), batchOf("x", { id: office.id }));
  expect(await textsOf(office, "sales")).toEqual(["a"]);
  expect(warned).toHaveBeenCalledOnce();
  warned.mockRestore();
});

test("events that their writer stops signing are left out elsewhere, and hide no other events", async () => {
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const stream = await openPush();
  await push(stream, batchOf("a"));
  const { id } = till;
  const next = { id, incarnation: "a1".repeat(6), origin: { from: 1, previous: undefined }, first: 2, timeMs: 0 };
  await push(stream, encodeBatch("m/sales", { ...next, before: NO_HASH, events: [Buffer.from("b")] }, wrong));
  await office.append("sales", "c");
  const page = await nodes.start("page");
  expect(await provenTextsOf(page, "sales")).toEqual(["a", "c"]);
  const second = await nodes.start("branch", { keep });
  // Sort the events, because their order is not fixed: `office` pushes its own event while `second` pulls the till's
  // event.
  await expect.poll(async () => (await provenTextsOf(second, "sales")).sort()).toEqual(["a", "c"]);
  expect(warned.mock.calls.some(([message]) => message.includes(`${till.id} and no signature`))).toBe(true);
  warned.mockRestore();
});
