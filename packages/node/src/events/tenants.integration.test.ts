/** Tests tenants, which are linked meshes that store their own topics at the keepers of another mesh. */
import { sign as signWith } from "node:crypto";
import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { MeshError } from "@meshwork/base";
import { encodeBatch, encodePosition, NO_HASH, Position, QUESTION } from "@meshwork/log";
import { encodeTopicGive, encodeTopicRead, parseSeed, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { Authority } from "../admission/authority.js";
import { LinksFile } from "../admission/links-file.js";
import { listEachOther } from "../admission/testing/closed-mesh.js";
import type { MeshNode, NodeOptions } from "../api/types.js";
import { createSecretKeyFile, privateKeyOf, readSecretKey } from "../identity/secret-key.js";
import { MemoryNodes } from "../testing/memory-nodes.js";
import { textsOf } from "../testing/topic-texts.js";

const nodes = new MemoryNodes();
const authorities = new Map<string, Authority>();
let keeper: MeshNode;
let second: MeshNode;
let acme: MeshNode;
let rome: MeshNode;

beforeAll(async () => {
  const keep = { "@acme/*": { topics: 3 }, "@rome/*": {}, orders: {} };
  keeper = await start("shop", { keep });
  const ticket = keeper.admission.invite({ type: "office" });
  second = await nodes.start("office", { mesh: "shop", ticket, seeds: [], keep });
  acme = await start("acme");
  rome = await start("rome");
  await listEachOther([keeper, second]);
  await link(keeper, [acme, rome], ["office"]);
  for (const tenant of [acme, rome]) await link(tenant, [keeper], []);
});
afterAll(() => nodes.close());

function start(mesh: string, options: NodeOptions = {}): Promise<MeshNode> {
  const authority = Authority.create(join(nodes.directory, `${mesh}.authority`), mesh, "closed");
  authorities.set(mesh, authority);
  return nodes.start("office", { mesh, authority: authority.path, seeds: [], ...options });
}

async function link(node: MeshNode, others: readonly MeshNode[], offers: readonly string[]): Promise<void> {
  const links = others.map(({ mesh, seed }) => {
    return { mesh, name: mesh, root: authorities.get(mesh)!.root, seeds: [parseSeed(seed)], offers };
  });
  const document = new LinksFile(Authority.open(authorities.get(node.mesh)!.path)).change(links);
  node.admission.publish(document.bytes);
  await vi.waitFor(() => expect(node.admission.linksOf()?.serial).toBe(document.serial));
}

const shop = { mesh: "shop" };

test("a linked mesh has topics of its own, which members of the keeper's mesh can read", async () => {
  await keeper.append("orders", "of the shop");
  expect(await acme.append("orders", "tea", { ...shop, copies: 1 })).toBe(1);
  await rome.append("orders", "wine", { ...shop, copies: 1 });
  expect(await textsOf(acme, "orders", shop)).toEqual(["tea"]);
  expect(await textsOf(rome, "orders", shop)).toEqual(["wine"]);
  expect(await textsOf(keeper, "@acme/orders")).toEqual(["tea"]);
  expect(await textsOf(keeper, "orders")).toEqual(["of the shop"]);
  await expect.poll(() => textsOf(second, "@acme/orders")).toEqual(["tea"]);
});

/** Sends a raw topic operation from the mesh `acme`, and returns the answer or the error code. */
async function attempt(operation: string, topic: string): Promise<string> {
  const nothing = new Uint8Array(0);
  const isRead = operation === TOPIC_OPERATIONS.read;
  const request = { topic, after: nothing, live: false, isKeeper: true };
  const body = isRead ? encodeTopicRead(request) : encodeTopicGive({ topic, position: nothing });
  const call = { body, timeoutMs: 60_000 };
  try {
    if (!isRead && operation !== TOPIC_OPERATIONS.give)
      return (await acme.request(keeper.id, operation, body, { timeoutMs: 60_000 })).text();
    const stream = await acme.openStream(keeper.id, operation, call);
    stream.end();
    return Buffer.concat(await stream.toArray()).toString();
  } catch (error) {
    return (error as MeshError).code;
  }
}

test("a linked mesh can neither read, write nor guess topics of others", async () => {
  await rome.append("secrets", "wine", { ...shop, copies: 1 });
  const { give, read, starts, pass, compare, status } = TOPIC_OPERATIONS;
  for (const topic of ["@rome/secrets", "@rome/nothing", "@shop/orders", "@acme/orders"]) {
    for (const operation of [give, read, starts, pass])
      expect(await attempt(operation, topic), `${operation} ${topic}`).toMatch(
        /^MESH_E_(REFUSED|HANDLER_FAILED|PEER_LOST)$/,
      );
    for (const operation of [compare, status]) expect(await attempt(operation, topic)).toBe("MESH_E_NOT_ADMITTED");
  }
  // When the tenant acme reads `secrets`, it gets its own topic of that name, and not the topic of the tenant rome.
  // Acme's topic is empty, and looks like a topic that does not exist.
  expect(await attempt(read, "secrets")).not.toContain("wine");
  expect(await textsOf(acme, "secrets", shop)).toEqual([]);
  expect(await textsOf(rome, "secrets", shop)).toEqual(["wine"]);
});

test("only the linked mesh itself writes to its topics", async () => {
  await expect(keeper.append("@acme/orders", "invented")).rejects.toMatchObject({ code: "MESH_E_REFUSED" });
  await expect(acme.append("@rome/orders", "invented", shop)).rejects.toMatchObject({ code: "MESH_E_BAD_OPERATION" });
});

test("a keeper takes no event of its own mesh into the topic of a linked mesh", async () => {
  const secretKeyFile = join(nodes.directory, "key");
  createSecretKeyFile(secretKeyFile);
  const warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  const ticket = keeper.admission.invite();
  const till = await nodes.start("till", { mesh: "shop", ticket, seeds: [], secretKeyFile });
  await listEachOther([keeper, till]);
  const key = privateKeyOf(readSecretKey(secretKeyFile));
  const head = { id: till.id, incarnation: "a1".repeat(6), origin: { from: 1, previous: undefined }, timeMs: 0 };
  const body = encodeTopicGive({ topic: "@acme/orders", position: encodePosition(new Position()) });
  const stream = await till.openStream(keeper.id, TOPIC_OPERATIONS.give, { body });
  await once(stream, "data");
  for (const first of [1, 2, 3]) {
    const batch = { ...head, first, before: NO_HASH, events: [Buffer.from(`${first}`)] };
    const topic = `@${authorities.get("shop")!.root}/orders`;
    stream.write(Buffer.concat([encodeBatch(topic, batch, (message) => signWith(null, message, key)).bytes, QUESTION]));
    await once(stream, "data");
  }
  stream.destroy();
  expect(await textsOf(keeper, "@acme/orders")).toEqual(["tea"]);
  warned.mockRestore();
});

test("topics that a linked mesh only queries leave no trace at its keepers", async () => {
  expect(await textsOf(acme, "ordres", shop)).toEqual([]);
  const { give, read, starts } = TOPIC_OPERATIONS;
  for (const operation of [give, read, starts]) await attempt(operation, "0rders");
  for (const node of [keeper, second])
    for (const topic of ["ordres", "0rders"])
      expect(existsSync(join(node.dataDir!, "topics/shop/@acme", topic)), topic).toBe(false);
});

test("a linked mesh does not learn the paths of a keeper whose disk fails", async () => {
  // Make the log fail to open, by creating a file at the path of its directory.
  writeFileSync(join(keeper.dataDir!, "topics/shop/@acme/broken"), "");
  const body = encodeTopicRead({ topic: "broken", after: new Uint8Array(0), live: false, isKeeper: false });
  const stream = await acme.openStream(keeper.id, TOPIC_OPERATIONS.read, { body });
  const error: MeshError = await stream.toArray().catch((error) => error);
  expect(error).toMatchObject({ code: "MESH_E_HANDLER_FAILED", handlerCode: "MESH_E_DATA_DIR" });
  expect(error.message).not.toContain(keeper.dataDir);
});

test("a linked mesh has at most as many topics as its limit says", async () => {
  // Each keeper limits the number of acme's topics. Six topics are more than both keepers together accept, so at least
  // one append must time out.
  const topics = ["a", "b", "c", "d", "e", "f"];
  const copies = { ...shop, copies: 1, timeoutMs: 3_000 };
  const outcomes = await Promise.all(topics.map((topic) => acme.append(topic, "x", copies).catch(({ code }) => code)));
  expect(outcomes.filter((outcome) => outcome === "MESH_E_TIMEOUT").length).toBeGreaterThan(0);
  expect(await rome.append("d", "x", { ...shop, copies: 1 })).toBe(1);
});

test("a writer goes on with another keeper", async () => {
  await keeper.close();
  expect(await rome.append("orders", "bread", { ...shop, copies: 1, timeoutMs: 60_000 })).toBe(2);
  expect(await textsOf(rome, "orders", shop)).toEqual(["wine", "bread"]);
});
