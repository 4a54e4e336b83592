/** Tests that every node enforces the signed rules of its mesh, even while the rules change. */
import { changeConsumer } from "@meshwork/events";
import { encodeEvent, encodeTopicAppend, type Rule, TOPIC_OPERATIONS } from "@meshwork/protocol";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { RulesFile } from "../admission/rules-file.js";
import { ClosedMesh, listEachOther } from "../admission/testing/closed-mesh.js";
import type { MeshNode, NodeOptions } from "../api/types.js";
import { runtimeOf } from "../runtime/part.js";
import { textsOf } from "../testing/topic-texts.js";

vi.setConfig({ testTimeout: 30_000 });

let mesh: ClosedMesh;
let issuer: MeshNode;
let members: MeshNode[];
let warned: ReturnType<typeof vi.spyOn>;
beforeEach(async () => {
  mesh = new ClosedMesh();
  warned = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  issuer = await mesh.issuer();
  members = [issuer];
});
afterEach(async () => {
  await mesh.close();
  vi.restoreAllMocks();
});

const SALES: Rule = { topic: "sales", writers: ["till"], readers: ["billing"], keepers: ["office"] };
const SLOW = { timeout: 15_000 };
const refused = (text = "") => ({ code: "MESH_E_NOT_ADMITTED", message: expect.stringContaining(text) });
const warnings = () => warned.mock.calls.map(([text]) => String(text)).join("\n");

async function join(type: string, options: NodeOptions = {}): Promise<MeshNode> {
  const node = await mesh.nodes.start(type, { ticket: issuer.admission.invite({ type }), seeds: [], ...options });
  members.push(node);
  await listEachOther(members);
  return node;
}

async function sign(...rules: Rule[]): Promise<void> {
  const { bytes, serial } = new RulesFile(mesh.authority).change(rules);
  issuer.admission.publish(bytes);
  for (const node of members) await expect.poll(() => node.admission.rulesOf()?.serial, SLOW).toBe(serial);
}

/**
 * Appends an event as a node of an earlier version does: without the flag `isOfProgram`, which distinguishes a
 * program's events from meshwork's internal events.
 */
const appendUnlabelled = (node: MeshNode, topic: string, event: Parameters<typeof encodeEvent>[0], timeoutMs = 5_000) =>
  new Promise((resolve) =>
    runtimeOf(node)
      .events.topic(topic)
      .append(encodeEvent(event), { copies: 1, timeoutMs }, (error) => resolve(error)),
  );

const changeFraud = (node: MeshNode, action: "retry" | "forget") =>
  changeConsumer(
    node,
    node.directory.entries(),
    { topic: "sales", group: "fraud", copies: 1 },
    { action, kind: "group" },
  );

/**
 * Starts a group whose handler throws the first time that it sees each event body. Returns the bodies that the handler
 * received.
 */
async function failingGroup(worker: MeshNode): Promise<string[]> {
  const got: string[] = [];
  await worker.work("sales", { group: "fraud", retries: 0 }, ({ text }) => {
    const isNew = !got.includes(text());
    got.push(text());
    if (isNew) throw new Error("no");
  });
  return got;
}

test("a writer refuses a forbidden append without any keeper", async () => {
  const [kiosk, till] = [await join("kiosk"), await join("till")];
  await sign(SALES);
  await expect(kiosk.append("sales", "x")).rejects.toMatchObject(refused("this node has the type kiosk"));
  await expect(kiosk.appendAll("sales", ["x"])).rejects.toMatchObject(refused());
  await expect(textsOf(till, "sales")).rejects.toMatchObject(refused("readers of m/sales"));
  expect(await till.append("sales", "tea")).toBe(1);
});

test("readers leave out what a keeper has written without the right, even if any type may keep", async () => {
  const kiosk = await join("kiosk", { keep: ["sales"] });
  await kiosk.append("sales", "forged");
  await sign({ topic: "sales", writers: ["till"] });
  const [till, reader] = [await join("till"), await join("billing")];
  await sign({ topic: "sales", writers: ["till"] });
  await till.append("sales", "tea", { copies: 1 });
  expect(await textsOf(reader, "sales")).toEqual(["tea"]);
});

test("no node gives its events to a keeper that the rule does not name", async () => {
  await sign(SALES);
  const [kiosk, till] = [await join("kiosk", { keep: ["sales"] }), await join("till")];
  await sign(SALES);
  await expect(till.append("sales", "tea", { copies: 1, timeoutMs: 500 })).rejects.toThrow("at 0 of 1 keepers");
  await expect(textsOf(kiosk, "sales")).rejects.toMatchObject(refused());
  expect(warnings()).toContain("names only office as keepers");
  // The event "tea" is still at the till. It reaches the kiosk as soon as the rule allows the kiosk as a keeper.
  await sign({ ...SALES, keepers: ["kiosk"] });
  await expect.poll(() => textsOf(kiosk, "sales"), SLOW).toEqual(["tea"]);
});

test("a new rule ends the reads and the writes that it forbids, and the history stays readable", async () => {
  const office = await join("office", { keep: ["sales"] });
  const [kiosk, billing] = [await join("kiosk"), await join("billing")];
  await kiosk.append("sales", "old", { copies: 1 });
  const events = kiosk.read("sales")[Symbol.asyncIterator]();
  await events.next();
  const ended = expect(events.next()).rejects.toMatchObject(refused());
  for (const pattern of ["sales", "*"])
    expect((await billing.request(office.id, TOPIC_OPERATIONS.writers, pattern)).json()).toEqual(["kiosk"]);
  await sign({ ...SALES, formerWriters: ["kiosk"] });
  await ended;
  await expect(kiosk.append("sales", "new")).rejects.toMatchObject(refused());
  expect(await textsOf(billing, "sales")).toEqual(["old"]);
  await sign();
  await kiosk.append("sales", "again", { copies: 1 });
  expect(await textsOf(kiosk, "sales")).toEqual(["old", "again"]);
});

test("a rule closes the companions, but not a name whose group does not exist", async () => {
  const office = await join("office", { keep: ["sales"] });
  const [till, billing] = [await join("till"), await join("billing")];
  await sign(SALES);
  const got = await failingGroup(billing);
  await till.append("sales", "tea");
  await expect.poll(() => textsOf(billing, "sales.fraud.failed"), SLOW).toEqual(["tea"]);
  const only = refused("only the mesh itself writes there");
  await expect(billing.append("mesh.groups.sales", "x")).rejects.toMatchObject(only);
  await expect(office.append("sales.fraud.failed", "x")).rejects.toMatchObject(only);
  await expect(till.append("sales.fraud.failed", "x", { copies: 1 })).rejects.toMatchObject(only);
  const given = encodeTopicAppend({ topic: "sales.fraud.failed", event: Buffer.from("x") });
  await expect(till.request(office.id, TOPIC_OPERATIONS.append, given)).rejects.toMatchObject(only);
  await till.append("sales.payment.failed", "declined", { copies: 1 });
  expect(await textsOf(billing, "sales.payment.failed")).toEqual(["declined"]);

  await expect(changeFraud(billing, "retry")).rejects.toMatchObject(refused("only its keepers and the authority"));
  expect(await changeFraud(issuer, "retry")).toBe(1);
  await expect.poll(() => got, SLOW).toEqual(["tea", "tea"]);
  expect(await changeFraud(office, "retry")).toBe(0);
});

test("under a rule, a keeper takes only the records of named readers from a reader", async () => {
  const office = await join("office", { keep: ["sales"] });
  const billing = await join("billing");
  await sign(SALES);
  const body = Buffer.from('{"done":""}');
  expect(await appendUnlabelled(billing, "mesh.groups.sales", { key: "reader/billing", body })).toBeUndefined();
  expect(await appendUnlabelled(billing, "mesh.groups.sales", { key: "group/fraud", body }, 1_000)).toBeDefined();
  expect(await textsOf(office, "mesh.groups.sales")).toHaveLength(1);
  expect(warnings()).toContain("that only keepers may write");
});

test("without a rule, what a program appends to a companion is stored, but is not a record", async () => {
  await join("office", { keep: ["sales"] });
  const [till, billing] = [await join("till"), await join("billing")];
  const got = await failingGroup(billing);
  await till.append("sales.fraud.failed", "forged", { copies: 1, headers: { "failed-event": `${issuer.id}/0/1` } });
  await till.append("sales", "tea");
  await expect.poll(() => textsOf(billing, "sales.fraud.failed"), SLOW).toEqual(["forged", "tea"]);
  await (await till.table("mesh.groups.sales")).delete("group/fraud", { copies: 1 });
  expect(await changeFraud(till, "retry")).toBe(1);
  await till.append("sales", "milk");
  await expect.poll(() => [...got].sort(), SLOW).toEqual(["milk", "tea", "tea"]);
});

test("a reader stores only its share beside a topic, and other readers go on", async () => {
  await join("office", { keep: { sales: { bytes: 8 * 2 ** 20 } } });
  const [desk, billing] = [await join("desk"), await join("billing")];
  const append = (key: string) =>
    desk.append("mesh.groups.sales", Buffer.alloc(1e6), { key, copies: 1, timeoutMs: 2_000 });
  for (const key of ["a", "b", "a", "b", "a"]) await append(key);
  await expect(append("c")).rejects.toThrow("at 0 of 1 keepers");
  await billing.append("sales", "tea");
  for await (const event of billing.read("sales", { reader: "billing", live: false })) await event.done();
});

test("an event says for whom a keeper has appended it", async () => {
  const office = await join("office", { keep: ["sales"] });
  const kiosk = await join("kiosk");
  const event = encodeEvent({ body: Buffer.from("x"), appendedFor: issuer.id, headers: { "appended-for": "boss" } });
  await kiosk.request(office.id, TOPIC_OPERATIONS.append, encodeTopicAppend({ topic: "sales", event }));
  const { value } = await kiosk.read("sales", { live: false })[Symbol.asyncIterator]().next();
  expect(value.headers).toEqual({ "appended-for": kiosk.id });
});

test("a keeper with lists but without a rule prints the command that signs them", async () => {
  await join("office", { keep: { sales: { writers: ["till", "boss"] } } });
  await expect.poll(warnings, SLOW).toContain("mesh rules sales --writers till,boss --keepers office");
});

test("a table opens again when its node has got the right back", async () => {
  const office = await join("office", { keep: ["sales"] });
  const kiosk = await join("kiosk");
  await (await office.table("sales")).set("tea", 3);
  const before = await kiosk.table("sales");
  await sign(SALES);
  await expect.poll(() => before.isCurrent, SLOW).toBe(false);
  await sign();
  expect((await kiosk.table("sales")).get("tea")).toBe(3);
});

test("the events of a node stay readable after it has got another type", async () => {
  await sign(SALES, { ...SALES, topic: "snacks", writers: ["kiosk"] });
  await join("office", { keep: ["sales", "snacks"] });
  const dataDir = `${mesh.nodes.directory}/box`;
  const till = await join("till", { dataDir });
  await till.append("sales", "tea", { copies: 1 });
  await members.pop()!.close();
  const kiosk = await join("kiosk", { dataDir });
  expect(kiosk.id).toBe(till.id);
  await kiosk.append("snacks", "nuts", { copies: 1 });
  const billing = await join("billing");
  for (const _ of [1, 2])
    expect([await textsOf(billing, "snacks"), await textsOf(billing, "sales")]).toEqual([["nuts"], ["tea"]]);
});

test("a live reader leaves a keeper that the rule no longer names", async () => {
  await sign({ ...SALES, keepers: ["office", "vault"] });
  await join("office", { keep: ["sales"] });
  const [till, billing] = [await join("till"), await join("billing")];
  await till.append("sales", "tea", { copies: 1 });
  const events = billing.read("sales")[Symbol.asyncIterator]();
  expect((await events.next()).value.text()).toBe("tea");
  const next = events.next();
  const vault = await join("vault", { keep: ["sales"] });
  expect(await textsOf(vault, "sales")).toEqual(["tea"]);
  await sign({ ...SALES, keepers: ["vault"] });
  await till.append("sales", "milk", { copies: 1 });
  expect((await next).value.text()).toBe("milk");
  await events.return?.();
});

test("a pattern that covers the name of failed events stops no group, and lets no keeper's program write", async () => {
  const pattern = { topic: "sales.*", writers: ["till"] };
  await sign(pattern);
  const office = await join("office", { keep: ["sales"] });
  const billing = await join("billing");
  const got = await failingGroup(billing);
  await billing.append("sales", "tea");
  await expect.poll(() => textsOf(billing, "sales.fraud.failed"), SLOW).toEqual(["tea"]);
  expect(got).toEqual(["tea"]);
  for (const others of [[], [{ topic: "*", days: 30 }]]) {
    await sign(pattern, ...others);
    await expect(office.append("sales.payment.failed", "x")).rejects.toMatchObject(refused("the type office"));
  }
});

test("a compacted topic that is only named like failed events has no share", async () => {
  await join("office", { keep: { jobs: { bytes: 8 * 2 ** 20 }, "jobs.import.failed": { compact: true } } });
  const till = await join("till");
  for (const key of ["a", "b", "c", "d"])
    expect(await till.append("jobs.import.failed", Buffer.alloc(1e6), { key, copies: 1 })).toBeGreaterThan(0);
});
