/** Tests how leaves work with their homes and with other members, on an in-process network. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { MeshError } from "@meshwork/base";
import { NodeFolder } from "@meshwork/log";
import { encodeRecord, LEAF_OPERATIONS, LEAF_STATUS, LEAF_VISIT, LEAF_WELCOME } from "@meshwork/protocol";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { RulesFile } from "../admission/rules-file.js";
import { ClosedMesh, listEachOther } from "../admission/testing/closed-mesh.js";
import type { MeshNode, NodeOptions } from "../api/types.js";
import { textsOf } from "../testing/topic-texts.js";
import { Leaf } from "./leaf.js";

vi.setConfig({ testTimeout: 90_000 });

const SLOW = { timeout: 45_000 };
const WITH_COPY = { copies: 1, timeoutMs: 45_000 };
const PATIENT = { timeoutMs: 30_000 };

let mesh: ClosedMesh;
let issuer: MeshNode;
beforeEach(async () => {
  vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  mesh = new ClosedMesh();
  issuer = await mesh.issuer();
});
afterEach(async () => {
  await mesh.close();
  vi.restoreAllMocks();
});

const start = (type: string, options: NodeOptions) =>
  mesh.nodes.start(type, { ticket: issuer.admission.invite({ type }), seeds: [], ...options });
const restart = ({ type, dataDir }: MeshNode, options: NodeOptions = {}) =>
  mesh.nodes.start(type, { dataDir, seeds: [], leaf: true, ...options });
const homeOf = (leaf: MeshNode) => leaf.stats().leaf?.home;
const siteOf = async ({ id }: MeshNode) => (await issuer.sites.list()).sites.find((site) => site.id === id);

async function member(type: string, options: NodeOptions = {}): Promise<MeshNode> {
  const node = await start(type, options);
  await listEachOther([issuer, node]);
  return node;
}

/**
 * Starts a leaf and appends one event to `readings`, which makes the leaf choose a keeper of that topic as its home.
 */
async function truckAt(home: MeshNode, options: NodeOptions = {}): Promise<MeshNode> {
  const truck = await start("truck", { leaf: true, ...options });
  await truck.append("readings", "first", WITH_COPY);
  await expect.poll(() => homeOf(truck), SLOW).toBe(home.name);
  return truck;
}

test("a leaf appends, reads and follows a table at a keeper of its topics, and is in no directory", async () => {
  const depot = await member("depot", { keep: { readings: {}, routes: { compact: true } } });
  const truck = await truckAt(depot);
  const routes = await truck.table("routes");
  await (await issuer.table("routes")).set("next", "Paris");
  await expect.poll(() => routes.get("next"), SLOW).toBe("Paris");
  expect(await textsOf(truck, "readings")).toEqual(["first"]);
  expect(await textsOf(issuer, "readings")).toEqual(["first"]);
  for (const node of [issuer, depot]) expect(node.directory.byId(truck.id)).toBeUndefined();
  expect(truck.neighbors()).toEqual([]);
});

test("the roster marks a leaf whose disk fills up, even if another keeper is its home", async () => {
  let freeBytes = 5e9;
  vi.spyOn(NodeFolder.prototype, "space").mockImplementation(async () => ({ freeBytes, sizeBytes: 8e9 }));
  const truck = await truckAt(await member("depot", { keep: ["readings"] }));
  await expect.poll(() => siteOf(truck), SLOW).toMatchObject({ state: "present" });
  expect(await siteOf(truck)).not.toHaveProperty("isDiskLow");
  freeBytes = 1e9;
  await expect.poll(() => siteOf(truck), SLOW).toMatchObject({ isDiskLow: true });
});

test("a leaf calls members, and members call it by name or id", async () => {
  const [depot, desk] = [await member("depot", { keep: ["readings"] }), await member("desk")];
  await listEachOther([depot, desk]);
  const [truck, other] = [await truckAt(depot), await truckAt(depot)];
  for (const node of [desk, truck, other]) node.handle("who", ({ from }) => `${from.type} ${from.id}`);
  truck.handleStream("log", async (stream) => void stream.write("all lines"));
  for (const caller of [desk, depot, issuer])
    for (const target of [truck.name, truck.id, { id: truck.id }])
      expect((await caller.request(target, "who", "", PATIENT)).text()).toContain(caller.id);
  expect(await text((await desk.openStream(truck.name, "log", PATIENT)).end())).toBe("all lines");
  for (const target of [{ type: "desk" }, desk.name])
    expect((await other.request(target, "who", "", PATIENT)).text()).toBe(`truck ${other.id}`);
  await expect(truck.request(other.name, "who")).rejects.toThrow("no other leaves");
  await expect(truck.request({ type: "truck", includeSelf: true, pick: "others" }, "who")).rejects.toThrow("no other");
  await expect(desk.request("m.truck.000000", "who")).rejects.toMatchObject({ code: "MESH_E_UNKNOWN_NAME" });
});

test("a home refuses a question that its leaf cannot answer, instead of failing itself", async () => {
  const depot = await member("depot", { keep: ["readings"] });
  const question = LEAF_STATUS.encode({ id: (await truckAt(depot)).id, nonce: Buffer.alloc(16), body: Buffer.of(255) });
  await expect(issuer.request(depot.id, LEAF_OPERATIONS.status, question, PATIENT)).rejects.toMatchObject({
    code: "MESH_E_REFUSED",
  });
});

test("a leaf prefers its tags, moves when its home stops, and remembers the keepers without its seed", async () => {
  const far = await member("depot", { keep: ["readings"] });
  const near = await member("depot", { keep: ["readings"], tags: { region: "south" } });
  await listEachOther([far, near]);
  const truck = await truckAt(near, { homeTags: { region: "south" } });
  await near.close();
  await truck.append("readings", "second", WITH_COPY);
  await truck.close();
  await issuer.close();
  await (await restart(truck)).append("readings", "third", WITH_COPY);
  expect(await textsOf(far, "readings")).toEqual(["first", "second", "third"]);
});

test("a leaf hears of a keeper that starts later, and does without its file of keepers", async () => {
  let truck = await start("truck", { leaf: true });
  expect((await truck.joined()).map(({ id }) => id)).toEqual([issuer.id]);
  await truck.append("readings", "early");
  const depot = await member("depot", { keep: ["readings"] });
  await expect.poll(() => textsOf(depot, "readings"), SLOW).toEqual(["early"]);
  for (const damage of [rmSync, (path: string) => writeFileSync(path, "\0\0")]) {
    await truck.close();
    damage(join(truck.dataDir, "homes.json"));
    truck = await restart(truck);
    await truck.append("readings", "again", WITH_COPY);
  }
});

test("the roster lists a leaf and asks for its watermark, although its home does not keep the roster", async () => {
  const truck = await truckAt(await member("depot", { keep: ["readings"] }));
  truck.setTags({ label: "Truck 7" });
  await expect.poll(() => siteOf(truck), SLOW).toMatchObject({ state: "present", label: "Truck 7" });
  const { connectionsOpened } = truck.stats();
  await truck.append("readings", "second");
  await issuer.complete("readings", { until: new Date() });
  expect(await textsOf(issuer, "readings")).toEqual(["first", "second"]);
  expect(truck.stats().connectionsOpened).toBe(connectionsOpened);
  await truck.close();
  await expect.poll(() => siteOf(truck), SLOW).toMatchObject({ state: "stopped" });
  await issuer.complete("readings", { until: new Date(), acceptStopped: true });
});

test("a leaf gets new rules and charters from its home, and a revoked leaf stays out", async () => {
  const depot = await member("depot", { keep: ["readings"] });
  const refusals: string[] = [];
  const onRefused = ({ code }: { code: string }) => void refusals.push(code);
  const [truck, online, offline] = [await truckAt(depot), await truckAt(depot, { onRefused }), await truckAt(depot)];
  await offline.close();
  issuer.admission.publish(new RulesFile(mesh.authority).change([{ topic: "prices", writers: ["depot"] }]).bytes);
  for (const { id } of [online, offline]) issuer.admission.publish(mesh.authority.revoke(id).bytes);
  await expect.poll(() => truck.admission.isRevoked(offline.id) && truck.admission.rulesOf()?.serial, SLOW).toBe(1);
  await expect(truck.append("prices", "1")).rejects.toMatchObject({ code: "MESH_E_NOT_ADMITTED" });
  const returned = await restart(offline, { onRefused });
  await expect.poll(() => refusals, SLOW).toEqual(["MESH_E_PASS_REVOKED", "MESH_E_PASS_REVOKED"]);
  expect([online, returned].map(homeOf)).toEqual([undefined, undefined]);
  expect(depot.stats().sizes.leaves).toBe(1);
});

test("a home repeats news that its leaf has refused", async () => {
  const depot = await member("depot", { keep: ["readings"] });
  const truck = await truckAt(depot);
  vi.spyOn(Leaf.prototype, "visitAgain").mockImplementationOnce(() => {
    throw new MeshError("MESH_E_OVERLOADED", "too many requests are running");
  });
  issuer.admission.publish(new RulesFile(mesh.authority).change([{ topic: "prices", writers: ["depot"] }]).bytes);
  await expect.poll(() => truck.admission.rulesOf()?.serial, SLOW).toBe(1);
});

test("a home takes no visit that its leaf has not signed", async () => {
  const desk = await member("desk");
  const visit = (more = {}) => desk.request(issuer.id, LEAF_OPERATIONS.visit, LEAF_VISIT.encode(more));
  expect(LEAF_WELCOME.decode((await visit()).body)).toMatchObject({ isHome: false, keepers: [{ id: issuer.id }] });
  const presence = { record: encodeRecord(desk.directory.resolve(desk.id).record), signature: new Uint8Array(64) };
  await expect(visit({ presence })).rejects.toThrow("is not a leaf");
});

test("what a leaf cannot do fails at once, and says why", async () => {
  const refused = (why: string) => ({ code: "MESH_E_LEAF", message: expect.stringContaining(why) });
  await expect(start("truck", { leaf: true, keep: ["readings"] })).rejects.toMatchObject(refused("keeps no topics"));
  await expect(start("truck", { leaf: true, observe: ["other"] })).rejects.toMatchObject(refused("own mesh"));
  await expect(mesh.nodes.start("truck", { leaf: true })).rejects.toMatchObject(refused("needs a pass"));
  await expect(start("truck", { sendEveryMs: 1_000 })).rejects.toThrow("only for leaves");
  const truck = await start("truck", { leaf: true });
  await expect(truck.publish("news", "")).rejects.toMatchObject(refused("use append"));
  expect(() => truck.subscribe("news", () => {})).toThrow("use a live read");
  await expect(truck.request({ mesh: "other" }, "who")).rejects.toMatchObject(refused("own mesh"));
});

test("a leaf makes an overdue cross-check at its start, and stores the time", async () => {
  let truck = await truckAt(await member("depot", { keep: ["readings"] }));
  const path = join(truck.dataDir, "homes.json");
  const stored = () => JSON.parse(readFileSync(path, "utf8"));
  for (const crossCheckedAtMs of [undefined, Date.now() - 25 * 3_600_000]) {
    await truck.close();
    writeFileSync(path, JSON.stringify({ ...stored(), crossCheckedAtMs, checksum: undefined }));
    const startedAtMs = Date.now();
    truck = await restart(truck);
    await expect.poll(() => stored().crossCheckedAtMs, SLOW).toBeGreaterThanOrEqual(startedAtMs);
  }
});
