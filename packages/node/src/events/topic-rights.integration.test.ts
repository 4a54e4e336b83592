/** Tests that a keeper in a closed mesh can restrict which node types may write and read a topic. */
import { encodeEvent, encodeTopicAppend, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ClosedMesh, listEachOther } from "../admission/testing/closed-mesh.js";
import type { MeshNode, NodeOptions } from "../api/types.js";
import { keptTopics } from "../config/kept-topics.js";
import { MemoryNodes } from "../testing/memory-nodes.js";
import { textsOf } from "../testing/topic-texts.js";

let mesh: ClosedMesh;
let warned: ReturnType<typeof vi.spyOn>;
beforeEach(() => {
  mesh = new ClosedMesh();
  warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
});
afterEach(async () => {
  await mesh.close();
  vi.restoreAllMocks();
});

const keep = { sales: { writers: ["till"], readers: ["office"] } };
const refused = (text = "") => ({ code: "MESH_E_NOT_ADMITTED", message: expect.stringContaining(text) });

/** Starts a node whose pass names its type. */
async function join(issuer: MeshNode, type: string, options: NodeOptions = {}): Promise<MeshNode> {
  const node = await mesh.nodes.start(type, { ticket: issuer.admission.invite({ type }), seeds: [], ...options });
  await listEachOther([issuer, node]);
  return node;
}

test("only the named types write and read", async () => {
  const keeper = await mesh.issuer({ keep });
  const [till, office] = [await join(keeper, "till"), await join(keeper, "office")];
  await till.append("sales", "tea", { copies: 1 });
  await keeper.append("sales", "milk");
  expect(await textsOf(office, "sales")).toEqual(["tea", "milk"]);
  await expect(office.append("sales", "x")).rejects.toMatchObject(refused("writers of m/sales"));
  await expect(textsOf(till, "sales")).rejects.toMatchObject(refused("this node has the type till"));
  await expect(textsOf(till, "sales", { live: true })).rejects.toMatchObject(refused("readers of m/sales"));
  await expect(till.table("sales")).rejects.toMatchObject(refused());
  expect(await textsOf(keeper, "sales")).toEqual(["tea", "milk"]);
  expect(await textsOf(keeper, "sales")).toEqual(["tea", "milk"]);
  // A member without a disk can ask the keeper to append for it. That request must not bypass the restriction on
  // writers.
  const event = encodeTopicAppend({ topic: "sales", event: encodeEvent({ body: Buffer.from("x") }) });
  await expect(office.request(keeper.id, TOPIC_OPERATIONS.append, event)).rejects.toMatchObject(refused("writers"));
  await till.request(keeper.id, TOPIC_OPERATIONS.append, event);
});

test("only readers get work of a group, and have a cursor that the mesh remembers", { timeout: 30_000 }, async () => {
  const keeper = await mesh.issuer({ keep });
  const [till, office] = [await join(keeper, "till"), await join(keeper, "office")];
  await till.append("sales", "tea", { copies: 1 });
  const got: string[] = [];
  await office.work("sales", { group: "count" }, async ({ text }) => void got.push(text()));
  await expect.poll(() => got, { timeout: 10_000 }).toEqual(["tea"]);
  for await (const event of office.read("sales", { reader: "billing" })) {
    await event.done?.();
    break;
  }
  await expect(till.work("sales", { group: "count" }, async () => {})).rejects.toMatchObject(refused("type till"));
});

test("a pass for any type proves no type", async () => {
  const keeper = await mesh.issuer({ keep });
  const office = await mesh.nodes.start("office", { ticket: keeper.admission.invite(), seeds: [] });
  await listEachOther([keeper, office]);
  await expect(textsOf(office, "sales")).rejects.toMatchObject(refused("names no type"));
});

test("a writer that could not know the rule learns it, and the event arrives once it may write", async () => {
  const first = await mesh.issuer();
  const dataDir = `${mesh.nodes.directory}/keeper`;
  const desk = await join(first, "desk");
  expect(await desk.append("sales", "early")).toBe(1);
  const keeper = await join(first, "office", { keep, dataDir });
  await expect.poll(() => desk.append("sales", "late").then(String, ({ code }) => code)).toBe("MESH_E_NOT_ADMITTED");
  await expect(desk.append("sales", "late", { copies: 1 })).rejects.toMatchObject(refused("the type desk"));
  expect(warned.mock.calls.filter(([text]) => String(text).includes("writers of m/sales"))).toHaveLength(1);
  expect(await textsOf(keeper, "sales")).toEqual([]);
  await keeper.close();
  const again = await mesh.nodes.start("office", { seeds: [], dataDir, keep: { sales: { writers: ["desk"] } } });
  await expect.poll(() => textsOf(again, "sales"), { timeout: 20_000 }).toContain("early");
  expect(await desk.append("sales", "now", { copies: 1 })).toBeGreaterThan(1);
});

test("with copies, append fails as soon as the keeper has refused the event", async () => {
  const first = await mesh.issuer();
  const desk = await join(first, "desk");
  await desk.append("sales", "early");
  const appended = desk.append("sales", "x", { copies: 1, timeoutMs: 60_000 });
  const failed = expect(appended).rejects.toMatchObject(refused("stays on this disk"));
  await join(first, "office", { keep });
  await failed;
});

test("an open table fails once its node may not read the topic any more", async () => {
  const first = await mesh.issuer();
  const dataDir = `${mesh.nodes.directory}/keeper`;
  const keeper = await join(first, "office", { keep: ["prices"], dataDir });
  const desk = await join(first, "desk");
  const prices = await desk.table("prices");
  await prices.set("tea", 3, { copies: 1 });
  await keeper.close();
  await mesh.nodes.start("office", { seeds: [], dataDir, keep: { prices: { readers: [] } } });
  await expect
    .poll(() => String(attempt(() => prices.get("tea"))), { timeout: 20_000 })
    .toContain("readers of m/prices");
});

function attempt(work: () => unknown): unknown {
  try {
    return work();
  } catch (error) {
    return error;
  }
}

test("keepers copy from each other what the writers' passes allow", async () => {
  const open = await mesh.issuer({ keep: ["sales"] });
  const [till, desk] = [await join(open, "till"), await join(open, "desk")];
  await till.append("sales", "tea", { copies: 1 });
  await desk.append("sales", "not allowed", { copies: 1 });
  const archive = await join(open, "archive", { keep: { sales: { writers: ["till"], readers: ["issuer"] } } });
  await expect.poll(() => textsOf(archive, "sales", { from: "disk" })).toEqual(["tea"]);
  // A node of a forbidden type cannot obtain the events by claiming to keep the topic.
  const spy = await join(open, "spy", { keep: ["sales"] });
  await open.close();
  await expect(textsOf(spy, "sales")).rejects.toMatchObject(refused("the type spy"));
});

test("a node of another type gets no event by saying that it keeps the topic", async () => {
  const keeper = await mesh.issuer({ keep });
  const till = await join(keeper, "till", { keeperTypes: ["issuer"] });
  const spy = await join(keeper, "spy", { keep: ["sales"] });
  await listEachOther([till, spy]);
  for (const writer of [till, keeper]) await writer.append("sales", "secret", { copies: writer === till ? 1 : 0 });
  await till.close();
  await keeper.close();
  expect(await textsOf(spy, "sales", { from: "disk" })).toEqual([]);
  expect(warned.mock.calls.some(([message]) => message.includes(`${spy.name} says that it keeps`))).toBe(true);
});

test("in an open mesh, the keeper refuses all other nodes, and says why", async () => {
  const nodes = new MemoryNodes();
  const keeper = await nodes.start("office", { keep });
  expect(warned.mock.calls.some(([text]) => String(text).includes("its mesh is open"))).toBe(true);
  const office = await nodes.start("office");
  await listEachOther([keeper, office]);
  await keeper.append("sales", "own");
  await expect(textsOf(office, "sales")).rejects.toMatchObject(refused("its mesh is open"));
  await expect(office.append("sales", "x")).rejects.toMatchObject(refused("its mesh is open"));
  expect(await textsOf(keeper, "sales")).toEqual(["own"]);
  await nodes.close();
});

test("a string can name types, and wrong lists are refused", () => {
  const lists = keptTopics("sales=30d,sales=writers:till,sales=writers:Desk,sales=readers:office");
  expect(lists.get("sales")).toEqual({ days: 30, writers: ["till", "desk"], readers: ["office"] });
  for (const writers of ["till", ["a b"], [1], null])
    expect(() => keptTopics({ sales: { writers } as never })).toThrow("must be a list of types");
  expect(() => keptTopics({ "@acme/*": { readers: ["office"] } })).toThrow("own mesh");
  expect(() => keptTopics("sales=writers:")).toThrow("must be a list of types");
});
