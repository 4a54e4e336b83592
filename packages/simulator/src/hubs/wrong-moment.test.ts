/** Tests that a change which a wrong clock has dated a year ahead freezes nothing, at every entrance. */
import { type MachineOptions, textsOf, VirtualMesh, type VirtualNode } from "@meshwork/events/testing";
import { batchOf, VirtualPort } from "@meshwork/kafka/testing";
import { describe, expect, test } from "vitest";
import { HttpPort } from "./http-port.js";

const YEAR_MS = 365 * 86_400_000;
const KEEPER: MachineOptions = { keep: { state: { compact: true } }, fileBytes: 2_000 };
const key = "truck";

type Change = (km: number) => Promise<unknown>;

const ENTRANCES: Record<string, (node: VirtualNode, mesh: VirtualMesh) => Change | Promise<Change>> = {
  append: (node) => (km) => node.append("state", km, { key }),
  appendAll: (node) => (km) => node.appendAll("state", [...Array(20).fill(-1), km], { labels: () => ({ key }) }),
  set: async (node) => {
    const table = await node.table("state");
    return (km) => table.set(key, km);
  },
  HTTP: (node, mesh) => {
    const world = { log: () => {}, find: (verdict: string) => expect.fail(verdict), call: () => {} };
    const port = new HttpPort(world as never, mesh.random, node);
    return (km) => port.send({ method: "POST", url: `/topics/state?key=${key}`, body: `${km}` }).body();
  },
  Kafka: async (node) => {
    const client = (await VirtualPort.start(node)).connect();
    return (km) => {
      const partitionData = [{ index: 0, records: batchOf([{ key, value: `${km}` }]) }];
      return client.call("Produce", { acks: -1, timeoutMs: 8_000, topicData: [{ name: "state", partitionData }] });
    };
  },
};

async function restart(mesh: VirtualMesh, node: VirtualNode): Promise<VirtualNode> {
  node.crash();
  const next = mesh.start(node.name);
  await mesh.sleep(6_000);
  return next;
}

/** Stores a change whose time stays a year ahead, because the only keeper's clock is as wrong as its writer's. */
async function afterWrongMoment(mesh: VirtualMesh) {
  for (const name of ["office", "truck"]) mesh.machine(name).clockErrorMs = YEAR_MS;
  const nodes = [mesh.start("office", KEEPER), mesh.start("truck")];
  await nodes[1]!.append("state", 0, { key, copies: 1 });
  for (const node of nodes) await node.close();
  for (const machine of mesh.machines) machine.clockErrorMs = 0;
  const [office, truck] = [mesh.start("office"), mesh.start("truck")];
  await mesh.sleep(2_000);
  expect(await leadsOf(office)).toEqual([true]);
  return { office, truck };
}

/** Returns for each stored change whether its time is far ahead. */
async function leadsOf({ events, host }: VirtualNode, filter = key): Promise<boolean[]> {
  const leads: boolean[] = [];
  for await (const batch of events.topic("state").read({ key: filter }))
    for (const { changedAtMs } of batch) leads.push(changedAtMs > host.clock.wallMs() + YEAR_MS / 2);
  return leads;
}

describe.each(Object.entries(ENTRANCES))("%s", (_, open) => {
  test.each(["truck", "office", "member", "leaf"] as const)("changes the key at the %s", (name) =>
    VirtualMesh.test(async (mesh) => {
      const nodes = await afterWrongMoment(mesh);
      let node =
        name === "truck" || name === "office" ? nodes[name] : mesh.start(name, name === "leaf" ? { leaf: {} } : {});
      const table = await mesh.start("screen").table("state");
      await mesh.sleep(3_000);
      let km = 0;
      for (const count of [25, 2]) {
        const change = await open(node, mesh);
        for (let left = count; left > 0; left--) {
          await change(++km);
          await mesh.until(() => table.get(key) === km, 10_000);
        }
        await mesh.sleep(12_000);
        node = await restart(mesh, node);
      }
      await node.append("state", 1, { key: "other", copies: Number(name !== "office") });
      const late = mesh.start("late");
      expect([(await late.table("state")).get(key), await leadsOf(late, "other")]).toEqual([km, [false]]);
    }),
  );
});

test("writers that do not see each other's changes keep their order, after compaction has removed the wrong time", () =>
  VirtualMesh.test(async (mesh) => {
    let { office, truck } = await afterWrongMoment(mesh);
    for (let km = 1; km <= 200; km++) await truck.append("state", km, { key, copies: 1 });
    await mesh.sleep(60_000);
    expect(await textsOf(office, "state")).not.toContain("0");
    office = await restart(mesh, office);
    const [van, table] = [mesh.start("van"), await mesh.start("screen").table("state")];
    await van.append("state", 201, { key, copies: 1 });
    await mesh.until(() => table.get(key) === 201);
    mesh.split("office");
    for (let km = 300; km < 350; km++) await truck.append("state", km, { key });
    await mesh.sleep(120_000);
    await van.append("state", 400, { key });
    mesh.heal();
    await mesh.sleep(60_000);
    expect(table.get(key)).toBe(400);
  }));

test("a keeper that catches up does not warn of the changes before the wrong time", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", KEEPER);
    await office.append("state", 1, { key });
    mesh.machine("office").clockErrorMs = YEAR_MS;
    await mesh.sleep(15_000);
    await office.append("state", 2, { key });
    mesh.machine("office").clockErrorMs = 0;
    await mesh.sleep(15_000);
    await office.append("state", 3, { key });
    const branch = mesh.start("branch", KEEPER);
    await mesh.sleep(15_000);
    expect(await textsOf(branch, "state", { from: "disk" })).toEqual(["1", "2", "3"]);
    expect(branch.notices.map(({ kind }) => kind)).not.toContain("change-overruled");
  }));

test("the keeper warns of a change by a writer that had not heard of the wrong time, whose next change wins", () =>
  VirtualMesh.test(async (mesh) => {
    const { office } = await afterWrongMoment(mesh);
    const kinds: string[] = [];
    office.onLogged(({ kind }) => kinds.push(kind.name));
    mesh.machine("van");
    mesh.split("van");
    const van = mesh.start("van");
    await van.append("state", 1, { key });
    mesh.heal();
    await mesh.until(() => kinds.includes("change-overruled"));
    await van.append("state", 2, { key, copies: 1 });
    expect((await office.table("state")).get(key)).toBe(2);
  }));

test.each([1_000, 30_000, 600_000])(
  "a node's last change wins after its clock is set back by %i ms, and its key recovers",
  (ms) =>
    VirtualMesh.test(async (mesh) => {
      mesh.machine("office").clockErrorMs = ms;
      const office = mesh.start("office", KEEPER);
      await office.append("state", 1, { key });
      mesh.machine("office").clockErrorMs = 0;
      await office.append("state", 2, { key });
      expect((await office.table("state")).get(key)).toBe(2);
      await mesh.sleep(3_700_000);
      expect(office.events.sizes().topicFutureKeys).toBe(0);
    }),
);

test("a keeper's figures have no time in the future", () =>
  VirtualMesh.test(async (mesh) => {
    const { office } = await afterWrongMoment(mesh);
    await office.append("state", 1, { key });
    await mesh.sleep(120_000);
    const [figures] = await office.events.figures();
    expect(figures!.eventsPerMinute).toBeGreaterThan(0);
  }));

test("a read by time finds the events behind files that were written under an unset clock", () =>
  VirtualMesh.test(async (mesh) => {
    let office = mesh.start("office", { keep: ["sales"], fileBytes: 500 });
    const since = office.host.clock.wallMs();
    await office.append("sales", "today");
    mesh.machine("office").clockErrorMs = -since;
    office = await restart(mesh, office);
    for (let n = 0; n < 10; n++) await office.append("sales", n);
    expect(await textsOf(office, "sales", { since })).toEqual(["today"]);
  }));

test("after a keeper's own wrong moment, retention measures from the newest event again", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: { sales: { days: 1 / 48 } }, fileBytes: 500 });
    for (let n = 0; n < 10; n++) await office.append("sales", n);
    mesh.machine("office").clockErrorMs = YEAR_MS;
    await office.append("sales", "ahead");
    mesh.machine("office").clockErrorMs = 0;
    await mesh.sleep(7_500_000);
    expect(await textsOf(office, "sales")).toHaveLength(11);
    await office.append("sales", "late");
    await mesh.sleep(3_700_000);
    expect(await textsOf(office, "sales")).not.toContain("0");
  }));
