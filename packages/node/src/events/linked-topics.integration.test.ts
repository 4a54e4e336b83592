/** Tests that a closed mesh can offer topics to a linked mesh, which may then read them. */
import { join } from "node:path";
import { nodeIdToBytes } from "@meshwork/base";
import { encodePosition, Position } from "@meshwork/log";
import { encodeTopicGive, encodeTopicRead, parseSeed, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Authority } from "../admission/authority.js";
import { LinksFile } from "../admission/links-file.js";
import { listEachOther } from "../admission/testing/closed-mesh.js";
import type { MeshNode, NodeOptions } from "../api/types.js";
import { MemoryNodes } from "../testing/memory-nodes.js";
import { textsOf } from "../testing/topic-texts.js";

let nodes: MemoryNodes;
let chain: MeshNode;
let till: MeshNode;
let partner: MeshNode;
const inChain = { mesh: "chain" };
const refused = (text = "") => ({ code: "MESH_E_NOT_ADMITTED", message: expect.stringContaining(text) });

beforeEach(async () => {
  nodes = new MemoryNodes();
  chain = await start("chain", { keep: { toys: { writers: ["till"], readers: [] }, secrets: {}, "@partner/*": {} } });
  till = await nodes.start("till", { mesh: "chain", ticket: chain.admission.invite({ type: "till" }), seeds: [] });
  partner = await start("partner");
  await listEachOther([chain, till]);
  await link(partner, chain, []);
});
afterEach(() => nodes.close());

function start(mesh: string, options: NodeOptions = {}): Promise<MeshNode> {
  const authority = Authority.create(join(nodes.directory, `${mesh}.authority`), mesh, "closed").path;
  return nodes.start("office", { mesh, authority, seeds: [], ...options });
}

async function link(node: MeshNode, { mesh, seed }: MeshNode, offers: readonly string[]): Promise<void> {
  const fileOf = (of: string) => Authority.open(join(nodes.directory, `${of}.authority`));
  const links = [{ mesh, name: mesh, root: fileOf(mesh).root, seeds: [parseSeed(seed)], offers }];
  const document = new LinksFile(fileOf(node.mesh)).change(links);
  node.admission.publish(document.bytes);
  await vi.waitFor(() => expect(node.admission.linksOf()?.serial).toBe(document.serial));
}

test("a linked mesh reads the offered topic, live, as a table and to the end, and nothing else", async () => {
  await link(chain, partner, ["topic:toys"]);
  await till.append("toys", { price: 3 }, { key: "bear", copies: 1 });
  await till.append("secrets", "hidden", { copies: 1 });
  expect(await textsOf(partner, "toys", inChain)).toEqual(['{"price":3}']);
  const table = await partner.table("toys", inChain);
  expect(table.get("bear")).toEqual({ price: 3 });
  const live = partner.read("toys", inChain);
  expect((await live.next()).value).toMatchObject({ topic: "toys", from: { id: till.id }, key: "bear" });
  await till.append("toys", "new", { copies: 1 });
  expect((await live.next()).value?.text()).toBe("new");
  await live.return?.();
  await expect(textsOf(partner, "secrets", { ...inChain, timeoutMs: 500 })).rejects.toMatchObject(
    refused("--offer topic:toys,topic:secrets"),
  );
  await expect(partner.append("toys", "x", inChain)).rejects.toMatchObject(refused("only read"));
  await expect(table.set("bear", 1)).rejects.toMatchObject(refused("only read"));
});

test("a guest can do nothing else with an offered topic", async () => {
  await link(chain, partner, ["topic:toys"]);
  await till.append("toys", "bear", { copies: 1 });
  expect(await textsOf(partner, "toys", inChain)).toEqual(["bear"]);
  const { give, read, pass, ...others } = TOPIC_OPERATIONS;
  const ask = (operation: string, topic: string, position = new Uint8Array(0)) =>
    partner.request(chain.id, operation, encodeTopicGive({ topic, position })).then(
      () => "ok",
      ({ code, handlerCode }) => handlerCode ?? code,
    );
  const open = async (operation: string, body: Uint8Array) => {
    const stream = await partner.openStream(chain.id, operation, { body });
    return stream.end().toArray();
  };
  for (const topic of ["secrets", "@chain/secrets", "@partner/toys", "toys"]) {
    const body = encodeTopicRead({ topic, after: new Uint8Array(0), live: false, isKeeper: true });
    await expect(open(read, body), topic).rejects.toThrow();
  }
  const body = encodeTopicGive({ topic: "@chain/toys", position: encodePosition(new Position()) });
  await expect(open(give, body)).rejects.toMatchObject(refused());
  for (const operation of [others.append, others.status, others.figures, others.activity, others.compare])
    expect(await ask(operation, "@chain/toys"), operation).toBe("MESH_E_NOT_ADMITTED");
  // The guest may fetch the pass of a node that wrote to the offered topic, but not the pass of any other member.
  expect(await ask(pass, "@chain/toys", nodeIdToBytes(till.id))).toBe("ok");
  expect(await ask(pass, "@chain/toys", nodeIdToBytes(chain.id))).toBe("MESH_E_NOT_ADMITTED");
  const found = await partner.request(chain.id, "mesh.directory", {});
  expect(found.json()).toEqual([]);
});

test("an offer that is taken back ends open reads", async () => {
  await link(chain, partner, ["topic:toys", "topic:games"]);
  await till.append("toys", "bear", { copies: 1 });
  const live = partner.read("toys", inChain);
  expect((await live.next()).value?.text()).toBe("bear");
  const ended = expect(live.next()).rejects.toMatchObject(refused("--offer topic:games,topic:toys"));
  await link(chain, partner, ["topic:games"]);
  await ended;
  await expect(textsOf(partner, "toys", { ...inChain, timeoutMs: 500 })).rejects.toMatchObject(refused("topic:toys"));
});

test("open reads also end when the last offer is taken back", { timeout: 60_000 }, async () => {
  await link(chain, partner, ["topic:toys"]);
  await till.append("toys", "bear", { copies: 1 });
  const live = partner.read("toys", inChain);
  expect((await live.next()).value?.text()).toBe("bear");
  const ended = expect(live.next()).rejects.toMatchObject(refused());
  await link(chain, partner, []);
  await ended;
});

test("a read goes on with another keeper, and after that keeper's restart", { timeout: 60_000 }, async () => {
  await link(chain, partner, ["topic:toys"]);
  const dataDir = join(nodes.directory, "archive");
  const keep = { toys: { writers: ["till", "office"], readers: ["office"] } };
  const ticket = chain.admission.invite({ type: "archive" });
  const archive = await nodes.start("archive", { mesh: "chain", ticket, seeds: [], dataDir, keep });
  await listEachOther([chain, till, archive]);
  const live = partner.read("toys", inChain);
  const next = async () => (await live.next()).value?.text();
  await till.append("toys", "bear", { copies: 1 });
  expect(await next()).toBe("bear");
  await chain.close();
  await till.append("toys", "car", { copies: 1, timeoutMs: 30_000 });
  expect(await next()).toBe("car");
  await archive.close();
  const again = await nodes.start("archive", { mesh: "chain", seeds: [till.seed], dataDir, keep });
  await listEachOther([till, again]);
  await till.append("toys", "train", { copies: 1, timeoutMs: 30_000 });
  expect(await next()).toBe("train");
  await live.return?.();
});

test("a name that the linked mesh already uses for events of its own keeps its meaning", async () => {
  await link(chain, partner, ["office"]);
  await partner.append("toys", "own", { ...inChain, copies: 1 });
  await link(chain, partner, ["office", "topic:toys", "topic:games"]);
  const other = await nodes.start("desk", { mesh: "partner", ticket: partner.admission.invite(), seeds: [] });
  await listEachOther([partner, other]);
  for (const node of [partner, other]) expect(await textsOf(node, "toys", inChain)).toEqual(["own"]);
  // The mesh `chain` does not offer its own topic `orders`. `other` therefore reads the topic `orders` that its mesh,
  // as a tenant, stores at chain's keepers. That topic is empty.
  expect(await textsOf(other, "orders", inChain)).toEqual([]);
});

test("a reader notices that the keeper in the linked mesh was killed", async () => {
  await link(chain, partner, ["topic:toys"]);
  await till.append("toys", "bear", { copies: 1 });
  const events = partner.read("toys", inChain);
  await events.next();
  const next = events.next();
  const watched = () => partner.stats().sizes.leavers;
  expect(watched()).toBe(1);
  nodes.network.kill(chain.id);
  // The reader must notice within 20 s that the keeper was killed. QUIC's own idle timeout would take 30 s.
  await vi.waitFor(() => expect(watched()).toBe(0), 20_000);
  await partner.close();
  await next;
});
