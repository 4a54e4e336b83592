import { DecodeError, MeshError } from "@meshwork/base";
import { Position, writerOf } from "@meshwork/log";
import {
  decodeTopicStatusRequest,
  encodeTopicLosses,
  encodeTopicStatusRequest,
  TOPIC_OPERATIONS,
} from "@meshwork/protocol";
import { expect, test } from "vitest";
import { backUp, damageText, eventually, listEachOther, restore, textsOf } from "../testing/topic-helpers.js";
import { type MachineOptions, VirtualMesh } from "../testing/virtual-mesh.js";
import type { VirtualNode } from "../testing/virtual-node.js";
import { acceptTopicLoss } from "../topics/losses/accept.js";
import { encodeLossRequest, lossesText, reportOf } from "../topics/losses/messages.js";

const KEEPER = { keep: ["*"] };
const scenario = (name: string, body: (mesh: VirtualMesh) => Promise<void>) => test(name, () => VirtualMesh.test(body));
const nowOf = (node: VirtualNode) => node.host.clock.wallMs();
const check = (node: VirtualNode, until = nowOf(node) - 1) =>
  node.events.sites.completeness("sales", { until, acceptStopped: true });
const figuresOf = async (node: VirtualNode) => (await node.events.figures()).find(({ topic }) => topic === "sales");
const warningsOf = ({ notices }: VirtualNode) => notices.filter(({ kind }) => kind === "missing-events");
const accept = (node: VirtualNode, at = node) => acceptTopicLoss(node, [at], "sales");

async function sell(mesh: VirtualMesh, till: VirtualNode, texts: readonly string[], copies = 1) {
  for (const text of texts) {
    await till.append("sales", text, { copies });
    await mesh.sleep(10_000);
  }
}

/** Flips a bit of the event with this text, and lets the node find the damage. */
async function damage(mesh: VirtualMesh, node: VirtualNode, text: string) {
  await damageText(mesh, node.name, "sales", text);
  await textsOf(node, "sales", { from: "disk" }).catch(() => {});
}

async function restart(mesh: VirtualMesh, node: VirtualNode) {
  await node.close();
  const again = mesh.start(node.name);
  await mesh.sleep(40_000);
  return again;
}

/** The till delivers three sales and is switched off. Then the only keeper loses the second sale. */
async function damagedShop(mesh: VirtualMesh) {
  const [office, till] = [mesh.start("office", KEEPER), mesh.start("till")];
  const before = nowOf(office) - 1;
  await sell(mesh, till, ["monday", "tuesday", "wednesday"]);
  await till.close();
  await mesh.sleep(5_000);
  await damage(mesh, office, "tuesday");
  return { office, till, before };
}

scenario("the check names the writer that is off and may have the events, and waits for the repair", async (mesh) => {
  const { office, till, before } = await damagedShop(mesh);
  expect(await check(office)).toMatchObject({
    ...{ isComplete: false, isLost: false, missing: [{ reason: "awaiting-copy", events: 1 }] },
    losses: [{ state: "waiting", events: 1, writer: { id: till.id }, mayHave: [{ id: till.id }] }],
  });
  expect(await check(office, before)).toMatchObject({ isComplete: true, losses: [] });
  mesh.clock.after(60_000, () => mesh.start("till"));
  expect(await office.complete("sales", { until: nowOf(office) - 1 })).toMatchObject({ losses: [] });
  expect(await figuresOf(office)).toMatchObject({ damagedFiles: 0, events: 3 });
});

scenario("a keeper that hears of a loss from another keeper has a problem until it is accepted", async (mesh) => {
  const { office } = await damagedShop(mesh);
  const depot = mesh.start("depot", KEEPER);
  const kindsAt = ({ host }: VirtualNode) => host.problems.list().map(({ kind }) => kind);
  await mesh.sleep(40_000);
  expect([office, depot].map(kindsAt)).toEqual([["damaged-file"], ["missing-events"]]);
  await accept(office);
  await eventually(mesh, async () => expect([office, depot].flatMap(kindsAt)).toEqual([]));
});

scenario("a loss stays certain and alerts after restarts, until it is accepted for later keepers too", async (mesh) => {
  let { office } = await damagedShop(mesh);
  await restore(mesh, "till", "sales", new Map());
  const till = mesh.start("till");
  const until = nowOf(office) - 1;
  await expect(office.complete("sales", { until })).rejects.toMatchObject({
    code: "MESH_E_EVENTS_LOST",
    lost: { count: 1 },
  });
  await till.close();
  office = await restart(mesh, office);
  expect(warningsOf(office)).toMatchObject([{ count: 1 }]);
  expect(await figuresOf(office)).toMatchObject({ damagedFiles: 1, missing: 1, isTroubled: true });
  expect(await check(office)).toMatchObject({ isComplete: false, isLost: true, missing: [{ reason: "lost" }] });

  expect(await accept(office)).toMatchObject({ accepted: [{ events: 1, mayBeAtWriter: false }], repairing: 0 });
  office = await restart(mesh, office);
  expect([warningsOf(office), (await figuresOf(office))?.damagedFiles]).toEqual([[], 0]);
  const successor = mesh.start("successor", KEEPER);
  await mesh.sleep(40_000);
  await office.close();
  await mesh.sleep(5_000);
  expect(await check(successor, until)).toMatchObject({ isComplete: true, losses: [{ state: "accepted", events: 1 }] });
  expect(await textsOf(successor, "sales")).toEqual(["monday", "wednesday"]);
});

scenario("events are lost when their writer is retired, unless a keeper that is off may have them", async (mesh) => {
  const spare = mesh.start("spare", KEEPER);
  const [office, till] = [mesh.start("office", KEEPER), mesh.start("till")];
  await sell(mesh, till, ["monday", "tuesday", "wednesday"]);
  await Promise.all([till.close(), spare.close()]);
  await mesh.sleep(5_000);
  await damage(mesh, office, "tuesday");
  await office.events.sites.retire(till.id);
  expect(await check(office)).toMatchObject({ isComplete: false, losses: [{ mayHave: [{ id: spare.id }] }] });
  await office.events.sites.retire(spare.id);
  expect(await check(office)).toMatchObject({ isLost: true });
});

test.each<[string, MachineOptions]>([
  ["member", {}],
  ["leaf", { leaf: {} }],
])("a %s reports what it has lost before delivery, also to a roster that is kept apart", (_, options) =>
  VirtualMesh.test(async (mesh) => {
    let till = mesh.start("till", options);
    await sell(mesh, till, ["monday", "tuesday", "wednesday"], 0);
    await damage(mesh, till, "tuesday");
    till = await restart(mesh, till);
    expect([warningsOf(till).length, (await figuresOf(till))?.missing]).toEqual([1, 1]);
    const [office, desk] = [mesh.start("office", { keep: ["sales"] }), mesh.start("desk", { keep: ["mesh.sites"] })];
    await eventually(mesh, async () => expect((await figuresOf(office))?.missing).toBe(1));
    await mesh.sleep(20_000);
    await till.close();
    await mesh.sleep(5_000);
    expect(await check(desk)).toMatchObject({ isLost: true, losses: [{ events: 1, writer: { id: till.id } }] });
    await accept(desk, office);
    expect((await check(desk)).isComplete).toBe(true);
    till = mesh.start("till");
    await eventually(mesh, async () => expect((await figuresOf(till))?.damagedFiles).toBe(0));
  }),
);

scenario("events behind a read error that may pass are not called lost", async (mesh) => {
  const office = mesh.start("office", KEEPER);
  await sell(mesh, office, ["monday", "tuesday"], 0);
  mesh.machine("office").drive.setFailingReads((path) => /sales\/.*\.log$/.test(path));
  await textsOf(office, "sales").catch(() => {});
  expect(await check(office)).toMatchObject({ isComplete: false, isLost: false });
  expect(await accept(office)).toMatchObject({ accepted: [] });
  mesh.machine("office").drive.setFailingReads(false);
  expect(await office.complete("sales", { until: nowOf(office) - 1 })).toMatchObject({ losses: [] });
});

scenario("a writer does not miss the lost events that a keeper has", async (mesh) => {
  const [office, till] = [mesh.start("office", KEEPER), mesh.start("till")];
  await sell(mesh, till, ["monday", "tuesday", "wednesday"]);
  await damage(mesh, till, "tuesday");
  expect(await check(office)).toMatchObject({ isComplete: true, losses: [] });
  await eventually(mesh, async () => expect((await figuresOf(till))?.damagedFiles).toBe(0));
});

test.each(["this version", "an earlier version"])(
  "events are lost if a writer of %s has deleted them, and their keeper is restored from a backup",
  (version) =>
    VirtualMesh.test(async (mesh) => {
      mesh.isClosed = true;
      let office = mesh.start("office", KEEPER);
      const till = mesh.start("till", { fileBytes: 1 });
      await sell(mesh, till, ["monday"]);
      const backup = await backUp(mesh, "office", "sales");
      await sell(mesh, till, ["tuesday"]);
      mesh.signRules([{ topic: "sales", days: 0.0001 }], "office");
      while ((await textsOf(till, "sales", { from: "disk" })).includes("tuesday")) await sell(mesh, till, ["later"]);
      mesh.signRules([], "office");
      await office.close();
      await restore(mesh, "office", "sales", backup);
      if (version === "an earlier version") withoutReports(till);
      office = mesh.start("office");
      await sell(mesh, till, ["wednesday"]);
      const waiting = office.complete("sales", { until: nowOf(office) - 1 });
      await expect(waiting).rejects.toMatchObject({ code: "MESH_E_EVENTS_LOST" });
      await accept(office);
      expect(await office.complete("sales", { until: nowOf(office) - 1 })).toMatchObject({ isLost: false });
    }),
);

test.each(["office", "till"])("a roster at the %s does not miss the events that a former rule has deleted", (at) =>
  VirtualMesh.test(async (mesh) => {
    mesh.isClosed = true;
    const office = mesh.start("office", { keep: at === "office" ? ["*"] : ["sales"], fileBytes: 1 });
    const till = mesh.start("till", { keep: at === "office" ? [] : ["mesh.sites"], fileBytes: 1 });
    mesh.signRules([{ topic: "sales", days: 0.0001 }], "office");
    await sell(mesh, till, ["monday", "a", "b", "c", "d", "e", "f"]);
    expect(await textsOf(till, "sales")).not.toContain("monday");
    mesh.signRules([], "office");
    await restart(mesh, office);
    expect(await check(till)).toMatchObject({ isComplete: true, losses: [] });
  }),
);

/** Makes a writer behave like a version that says nothing about its lost or deleted events. */
function withoutReports({ events, network }: VirtualNode) {
  const requests = events.peerHandlers.requests as Record<string, (typeof events.peerHandlers.requests)[string]>;
  const status = requests[TOPIC_OPERATIONS.status]!;
  requests[TOPIC_OPERATIONS.status] = (call) => {
    const { topic, logEnd } = decodeTopicStatusRequest(call.body);
    return status({ ...call, body: encodeTopicStatusRequest({ topic, logEnd: logEnd && 1 }) });
  };
  const request = network.request.bind(network);
  network.request = async (id, operation, ...rest) =>
    operation === TOPIC_OPERATIONS.losses ? Buffer.from("{}") : request(id, operation, ...rest);
}

scenario("under a rule only a keeper accepts a loss, and never one that a running node can repair", async (mesh) => {
  mesh.isClosed = true;
  const { office } = await damagedShop(mesh);
  mesh.signRules([{ topic: "sales", days: 365 }], "office");
  const till = mesh.start("till");
  till.network.open = () => Promise.reject(new MeshError("MESH_E_UNREACHABLE", "no streams"));
  await listEachOther(mesh, office, till);
  expect(await accept(till, office)).toMatchObject({ accepted: [], failures: [{ name: "office" }] });
  expect(await accept(office)).toMatchObject({ accepted: [], repairing: 1, failures: [] });
  expect((await check(office)).losses).toMatchObject([{ state: "repairing" }]);
});

scenario("the events of a damaged archive object count as missing, also after a restart", async (mesh) => {
  const keep = { sales: { archive: true, bytes: 2_000 }, "mesh.sites": {} };
  let office = mesh.start("office", { keep, fileBytes: 500, archiveEveryMs: 60_000 });
  const till = mesh.start("till");
  await sell(mesh, till, Array.from({ length: 30 }, String));
  await till.close();
  const until = nowOf(office) - 10_000;
  const [, name] = mesh.bucket.namesIn("shop/sales").filter((each) => /^\d/.test(each));
  mesh.bucket.damage(`shop/sales/${name}`);
  await textsOf(office, "sales").catch(() => {});
  office = await restart(mesh, office);
  expect((await figuresOf(office))?.archive?.damagedObjects).toBe(1);
  expect(await check(office, until)).toMatchObject({ isComplete: false, losses: [{ state: "waiting", events: 3 }] });
  await office.events.sites.retire(till.id);
  expect(await check(office, until)).toMatchObject({ isComplete: false, isLost: true });
  expect(await accept(office)).toMatchObject({ accepted: [], isArchiveDamaged: true });
  mesh.bucket.objects.set("shop/sales/lost-0000000002", mesh.bucket.objects.get(`shop/sales/${name}`)!);
  mesh.start("till");
  await eventually(mesh, async () => expect((await check(office, until)).isComplete).toBe(true));
});

scenario("a loss in the roster does not block the check, and can be accepted", async (mesh) => {
  let office = mesh.start("office", KEEPER);
  await sell(mesh, mesh.start("till"), ["monday"]);
  await damageText(mesh, "office", "mesh.sites", "till");
  office = await restart(mesh, office);
  expect((await check(office)).isComplete).toBe(true);
  await acceptTopicLoss(office, [office], "mesh.sites");
  expect(await office.events.figures()).toMatchObject([{ topic: "sales" }]);
});

test("damaged messages about losses are refused with an error", () =>
  VirtualMesh.test(async (mesh) => {
    const { office } = await damagedShop(mesh);
    const answer = office.events.peerHandlers.requests[TOPIC_OPERATIONS.losses]!;
    const call = (request: Uint8Array) =>
      answer({
        from: office,
        body: encodeTopicLosses({ topic: "sales", request }),
        signal: new AbortController().signal,
      });
    const { atWriter } = JSON.parse(Buffer.from(await call(Buffer.from('{"ask":"inquire","writers":[]}'))).toString());
    const { position } = await check(office);
    const valid = JSON.stringify({ ask: "report", report: { held: position, deleted: position, losses: atWriter } });
    for (let round = 0; round < 300; round++) {
      const bytes = Buffer.from(valid);
      bytes[mesh.random.int(bytes.length)] = 48 + mesh.random.int(75);
      await call(bytes).catch((error) => expect(error instanceof MeshError || error instanceof DecodeError).toBe(true));
    }
    expect((await figuresOf(office))?.missing).toBe(1);
  }));

scenario("a writer's reports cannot make a keeper store ever more branches", async (mesh) => {
  const [office, till] = [mesh.start("office", KEEPER), mesh.start("till")];
  await sell(mesh, till, ["monday"]);
  const writer = writerOf(till.id);
  for (let round = 0; round < 10; round++) {
    const [events, incarnation] = [new Position(), `${round}`.repeat(12)];
    events.incarnations.learn(writer, incarnation, { from: 1, previous: undefined });
    events.add(writer, incarnation, 1);
    const report = { ...reportOf(undefined, writer), losses: lossesText([{ events, fromMs: 0, toMs: 1 }]) };
    const body = encodeLossRequest("sales", { ask: "report", report });
    await till.network.request(office.id, TOPIC_OPERATIONS.losses, body, 8_000);
  }
  expect((await figuresOf(office))?.missing).toBe(5);
});
