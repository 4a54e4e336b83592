import { Log } from "@meshwork/log";
import { SITES_TOPIC } from "@meshwork/protocol";
import { expect, test, vi } from "vitest";
import { eventually, listEachOther, restore, textsOf } from "../testing/topic-helpers.js";
import { bytesOf, type Message, recordTraffic } from "../testing/traffic.js";
import { VirtualMesh } from "../testing/virtual-mesh.js";
import type { VirtualNode } from "../testing/virtual-node.js";

const onDisk = (node: VirtualNode) => textsOf(node, "trips", { from: "disk" });
const peersIn = (traffic: readonly Message[]) => [...new Set(traffic.map(({ peer }) => peer))];
const countOf = (traffic: readonly Message[], kind: Message["kind"]) =>
  traffic.filter((each) => each.kind === kind).length;

/** Starts two keepers and a leaf, whose event "first" has reached both keepers. */
async function fleet(mesh: VirtualMesh, sendEveryMs = 0) {
  mesh.compression = "auto";
  const keepers = [
    mesh.start("north", { keep: ["trips", "prices", SITES_TOPIC] }),
    mesh.start("south", { keep: ["*"] }),
  ];
  await listEachOther(mesh, ...keepers);
  const truck = mesh.start("truck", { leaf: { sendEveryMs } });
  const traffic = recordTraffic(truck);
  await truck.append("trips", "first", { copies: 1 });
  await mesh.sleep(15_000);
  const home = mesh.machine("truck").leaf!.home!;
  expect(peersIn(traffic.splice(0))).toEqual([home.id]);
  return { truck, traffic, home, other: keepers.find((keeper) => keeper !== home)! };
}

test.each([
  [0, 60],
  [60_000, 10],
])("with sendEveryMs %i, ten minutes of readings take %i messages and a confirmation a minute", (sendEveryMs, most) =>
  VirtualMesh.test(async (mesh) => {
    const { truck, traffic, home, other } = await fleet(mesh, sendEveryMs);
    await home.table("trips");
    for (let n = 0; n < 60; n++) {
      await truck.append("trips", `${n}`);
      await mesh.sleep(10_000);
    }
    expect(countOf(traffic, "call")).toBe(0);
    expect(countOf(traffic, "sent")).toBeLessThanOrEqual(most);
    expect(countOf(traffic, "received")).toBeOneOf([9, 10]);
    await eventually(mesh, async () => expect(await onDisk(other)).toHaveLength(61));
  }),
);

test("a lone event is confirmed within 90 s, and then a leaf that follows a table is silent", () =>
  VirtualMesh.test(async (mesh) => {
    const { truck, traffic, home, other } = await fleet(mesh);
    const prices = await truck.table("prices");
    await truck.append("trips", "last");
    await mesh.sleep(90_000);
    expect(await truck.events.figures()).toMatchObject([{ topic: "trips", waiting: 0 }]);
    traffic.length = 0;
    await home.table("trips");
    await other.close();
    await mesh.sleep(1_800_000);
    expect(traffic).toEqual([]);
    await (await home.table("prices")).set("tea", 3);
    await mesh.until(() => prices.get("tea") === 3, 1_000);
    mesh.split("truck");
    await mesh.until(() => !prices.isCurrent);
  }));

test("a wait for copies, a backlog and closing do not wait for sendEveryMs", () =>
  VirtualMesh.test(async (mesh) => {
    const { truck, home } = await fleet(mesh, 3_600_000);
    await truck.append("trips", "gathered");
    await truck.append("trips", "awaited", { copies: 1, timeoutMs: 500 });
    mesh.forgetPort("truck");
    await truck.append("trips", "offline");
    await eventually(mesh, async () => expect(await onDisk(home)).toHaveLength(4));
    await truck.append("trips", "last");
    await mesh.sleep(600_000);
    expect(await textsOf(home, "trips")).toHaveLength(4);
    expect(await truck.close()).toEqual({ timers: 0, files: 0, streams: 0 });
    expect(await textsOf(home, "trips")).toHaveLength(5);
  }));

test("two copies add a second keeper for a while", () =>
  VirtualMesh.test(async (mesh) => {
    const { truck, other } = await fleet(mesh, 60_000);
    await truck.append("trips", "twice", { copies: 2, timeoutMs: 1_000 });
    expect(await onDisk(other)).toContain("twice");
    expect(truck.network.openStreams).toBe(2);
    await mesh.sleep(301_000);
    expect(truck.network.openStreams).toBe(1);
  }));

test("a leaf uses the next keeper while the disk of its home is full", () =>
  VirtualMesh.test(async (mesh) => {
    const { truck, traffic, home } = await fleet(mesh);
    mesh.machine(home.name).drive.setFull(true);
    await truck.append("trips", "elsewhere", { copies: 1 });
    expect(await textsOf(truck, "trips")).toEqual(["first", "elsewhere"]);
    mesh.machine(home.name).drive.setFull(false);
    await mesh.sleep(300_000);
    traffic.length = 0;
    await truck.append("trips", "back", { copies: 1 });
    expect(peersIn(traffic)).toEqual([home.id]);
  }));

test("a leaf's read gets from its home what only another keeper had", () =>
  VirtualMesh.test(async (mesh) => {
    const { truck, traffic, home, other } = await fleet(mesh);
    mesh.split(other.name, mesh.machine("van", { leaf: {} }).name);
    const van = mesh.start("van");
    await van.append("trips", "second", { copies: 1, timeoutMs: 60_000 });
    mesh.heal();
    await mesh.sleep(30_000);
    await van.append("trips", "third", { copies: 1 });
    expect(await onDisk(home)).not.toContain("third");
    expect(await textsOf(truck, "trips")).toEqual(["first", "second", "third"]);
    expect(peersIn(traffic)).toEqual([home.id]);
  }));

test("a leaf does not upload its history to a home that catches up, although a program waits", () =>
  VirtualMesh.test(async (mesh) => {
    const { truck, home, other } = await fleet(mesh);
    await truck.append("trips", mesh.random.bytes(20_000), { copies: 2 });
    await Promise.all([truck.close(), home.close()]);
    await restore(mesh, home.name, "trips", new Map());
    const empty = mesh.start(home.name);
    const open = empty.network.open.bind(empty.network);
    empty.network.open = (...call) => mesh.sleep(15_000).then(() => open(...call));
    await listEachOther(mesh, empty, other);
    const again = mesh.start("truck");
    mesh.machine("truck").leaf!.choice.prefer(home.id);
    const traffic = recordTraffic(again);
    await again.append("trips", "new", { copies: 1 });
    await eventually(mesh, async () => expect(await onDisk(empty)).toHaveLength(3));
    expect(peersIn(traffic)).toEqual([home.id, other.id]);
    expect(bytesOf(traffic, "sent")).toBeLessThan(1_000);
  }));

test("a leaf sends again what its keeper has left out", () =>
  VirtualMesh.test(async (mesh) => {
    const { truck, home } = await fleet(mesh);
    const take = vi.spyOn(Log.prototype, "take").mockResolvedValue(undefined);
    await truck.append("trips", "left out");
    await mesh.sleep(1_000);
    take.mockRestore();
    expect(await onDisk(home)).toEqual(["first"]);
    await mesh.sleep(610_000);
    expect(await onDisk(home)).toEqual(["first", "left out"]);
  }));

test("groups, derived topics and other meshes fail at once", () =>
  VirtualMesh.test(async (mesh) => {
    const truck = mesh.start("truck", { leaf: {} });
    const refusal = { code: "MESH_E_LEAF" };
    await expect(truck.work("trips", { group: "checks" }, () => {})).rejects.toMatchObject(refusal);
    await expect(truck.derive({ from: "trips", to: "sums" }, () => 1)).rejects.toMatchObject(refusal);
    await expect(truck.append("trips", 1, { mesh: "peru" })).rejects.toMatchObject(refusal);
  }));

test("a leaf that closes before it has a home waits for the home, but only for the hand-over time", () =>
  VirtualMesh.test(async (mesh) => {
    const { truck, home, other } = await fleet(mesh);
    await truck.close();
    const trip = async (dialMs: number) => {
      const again = mesh.start("truck");
      const connect = again.network.connect.bind(again.network);
      again.network.connect = (id) =>
        mesh.sleep(again.members.entries().length > 1 ? 0 : dialMs).then(() => connect(id));
      await again.append("trips", `${dialMs}`);
      const startedAtMs = mesh.clock.nowMs();
      await again.close();
      expect(mesh.clock.nowMs() - startedAtMs).toBeLessThan(2_500);
    };
    await trip(300);
    await trip(10_000);
    for (const keeper of [home, other]) expect(await textsOf(keeper, "trips")).toEqual(["first", "300"]);
  }));

test("a leaf does not upload its backlog again and again to an only keeper whose disk is full", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["trips"] });
    const truck = mesh.start("truck", { leaf: {} });
    const traffic = recordTraffic(truck);
    await truck.append("trips", "first", { copies: 1 });
    mesh.machine("office").drive.setFull(true);
    for (let n = 0; n < 100; n++) await truck.append("trips", mesh.random.bytes(1_000));
    await mesh.sleep(900_000);
    traffic.length = 0;
    await mesh.sleep(900_000);
    expect(bytesOf(traffic, "sent")).toBeLessThan(10_000);
    mesh.machine("office").drive.setFull(false);
    await truck.append("trips", "last", { copies: 1 });
    expect(await onDisk(office)).toHaveLength(102);
  }));

test("a leaf's read turns to the next keeper, also after a wait for two copies", () =>
  VirtualMesh.test(async (mesh) => {
    const { truck, home, other } = await fleet(mesh);
    await truck.append("trips", "twice", { copies: 2 });
    mesh.machine(home.name).drive.setFull(true);
    await other.append("trips", "elsewhere");
    expect(await textsOf(truck, "trips")).toEqual(["first", "twice", "elsewhere"]);
  }));

test("a leaf's table retries rarely while its keepers fail, and at once when they change", () =>
  VirtualMesh.test(async (mesh) => {
    const { truck, traffic, home, other } = await fleet(mesh);
    const prices = await truck.table("prices");
    mesh.split("truck");
    await mesh.sleep(30_000);
    for (const { network } of [home, other]) network.request = () => Promise.reject(new Error("the pull fails"));
    mesh.heal();
    await mesh.sleep(900_000);
    traffic.length = 0;
    await mesh.sleep(900_000);
    expect(prices.isCurrent).toBe(false);
    expect(countOf(traffic, "call")).toBeLessThan(40);
    await (mesh.machine("truck").leaf!.home === home ? other : home).close();
    await mesh.until(() => prices.isCurrent, 15_000);
  }));

test("a leaf that reaches no keeper of a topic does not claim that there is none", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: ["prices"] });
    const depot = mesh.start("depot", { keep: ["trips"] });
    await listEachOther(mesh, office, depot);
    const truck = mesh.start("truck", { leaf: {} });
    await truck.append("prices", "1", { copies: 1 });
    await mesh.sleep(15_000);
    mesh.machine("truck").leaf!.choice.failed(depot.id, mesh.clock.nowMs(), 300_000);
    await mesh.sleep(1_000);
    await expect(textsOf(truck, "trips")).rejects.toThrow("no keeper of shop/trips can be reached");
  }));
