import { expect, test } from "vitest";
import { eventually, folderOfTopic, textsOf } from "../testing/topic-helpers.js";
import { type MachineOptions, VirtualMesh } from "../testing/virtual-mesh.js";
import type { VirtualNode } from "../testing/virtual-node.js";

const [MINUTE, HOUR, YEAR] = [60_000, 3_600_000, 365 * 86_400_000];
const UNSET = -1_767_225_000_000;
const ERRORS = { unset: UNSET, stale: -12 * HOUR, ahead: YEAR };

/** Starts a keeper, and a till that is cut off from it. Each sale holds its true time. */
function shop(mesh: VirtualMesh, errorMs: number, options: MachineOptions = {}) {
  const office = mesh.start("office", { keep: ["*"] });
  const machine = mesh.machine("till", { fileBytes: 500, ...options });
  const boot = (clockErrorMs: number) => {
    mesh.boot("till");
    machine.clockErrorMs = clockErrorMs;
    return mesh.start("till");
  };
  mesh.split("till");
  const sell = async () => {
    for (let n = 0; n < 3; n++) {
      await machine.node!.append("sales", mesh.trueMs());
      await mesh.sleep(MINUTE);
    }
  };
  /** Connects the till, and counts the sales by what has become of their times. */
  const connect = async () => {
    mesh.heal();
    await mesh.sleep(2 * MINUTE);
    const isRight = (await errorsAt(office)).map((ms) => Math.abs(ms) < 10_000);
    expect(await errorsAt(machine.node!)).toEqual(await errorsAt(office));
    const { undated = [] } = await office.events.sites.completeness("sales", { until: mesh.trueMs() - 1_000 });
    return { sales: isRight.length, right: isRight.filter(Boolean).length, undated: undated[0]?.events ?? 0 };
  };
  return { office, till: boot(errorMs), machine, boot, sell, connect };
}

async function errorsAt(node: VirtualNode): Promise<number[]> {
  const errors: number[] = [];
  for await (const event of node.read("sales", { live: false, from: "disk" }))
    errors.push(event.time - Number(event.text()));
  return errors;
}

/** A keeper of the roster believes its own clock if that clock is set. */
const WRITERS = { member: {}, leaf: { leaf: {} }, hub: { keep: ["sales"] }, "second keeper": { keep: ["*"] } };
for (const [writer, options] of Object.entries(WRITERS))
  for (const [clock, errorMs] of Object.entries(writer === "second keeper" ? { unset: UNSET } : ERRORS))
    test(`the offline sales of a ${writer} whose clock is ${clock} get their true time`, () =>
      VirtualMesh.test(async (mesh) => {
        const { office, boot, sell, connect } = shop(mesh, 0, options);
        mesh.heal();
        await mesh.sleep(MINUTE);
        mesh.split("till");
        const till = boot(errorMs);
        const since = mesh.trueMs() - MINUTE;
        await sell();
        expect(await connect()).toEqual({ sales: 3, right: 3, undated: 0 });
        for (const node of [office, till])
          expect(await textsOf(node, "sales", { since, until: mesh.trueMs(), from: "disk" })).toHaveLength(3);
      }));

test("several jumps and restarts in one boot are all corrected", () =>
  VirtualMesh.test(async (mesh) => {
    const { machine, sell, connect } = shop(mesh, UNSET);
    for (const errorMs of [YEAR, -HOUR, 0]) {
      await sell();
      machine.clockErrorMs = errorMs;
      await sell();
      machine.node!.crash();
      mesh.start("till");
    }
    expect(await connect()).toEqual({ sales: 18, right: 18, undated: 0 });
  }));

test.each([
  ["right, then right", 0, 0, 0, { right: 6, undated: 0 }],
  ["unset, then unset", UNSET, UNSET, UNSET, { right: 3, undated: 3 }],
  ["unset, then right", UNSET, UNSET, 0, { right: 3, undated: 3 }],
  ["stale, then stale", -HOUR, -HOUR, -2 * HOUR, { right: 3, undated: 3 }],
  ["unset until a time server answers, then unset", UNSET, 0, UNSET, { right: 6, undated: 0 }],
  ["stale until a time server answers, then right", -HOUR, 0, 0, { right: 3, undated: 3 }],
])("two boots without contact: %s", (_, firstMs, laterMs, secondMs, expected) =>
  VirtualMesh.test(async (mesh) => {
    const { machine, boot, sell, connect } = shop(mesh, firstMs);
    await sell();
    machine.clockErrorMs = laterMs;
    await mesh.sleep(MINUTE);
    boot(secondMs);
    await sell();
    expect(await connect()).toEqual({ sales: 6, ...expected });
  }),
);

test("undated events are deleted in due course, and are then no longer counted", () =>
  VirtualMesh.test(async (mesh) => {
    const { office, boot, sell, connect } = shop(mesh, UNSET);
    mesh.signRules([{ topic: "sales", days: 1 / 96 }], "office");
    await sell();
    const till = boot(0);
    expect((await connect()).undated).toBe(3);
    await till.close();
    const ask = () => office.events.sites.completeness("sales", { until: mesh.trueMs() - 1_000 });
    expect((await ask()).undated).toMatchObject([{ id: till.id, events: 3 }]);
    for (let n = 0; n < 5; n++) {
      await office.append("sales", mesh.trueMs());
      await mesh.sleep(9 * MINUTE);
    }
    expect([Math.min(...(await errorsAt(office))) >= 0, (await ask()).undated]).toEqual([true, undefined]);
  }));

test("the keeper goes on counting undated events that their writer has forgotten", () =>
  VirtualMesh.test(async (mesh) => {
    const { machine, boot, sell, connect } = shop(mesh, UNSET);
    for (const sales of [3, 6, 9]) {
      await sell();
      boot(0);
      expect(await connect()).toEqual({ sales, right: 0, undated: sales });
      mesh.split("till");
      if (sales === 6) machine.drive.textsAt(folderOfTopic("sales")).delete("stamps");
      boot(UNSET);
    }
  }));

test("a right clock rewrites nothing", () =>
  VirtualMesh.test(async (mesh) => {
    const { machine, sell, connect } = shop(mesh, 0);
    await sell();
    const disk = machine.drive.diskAt(folderOfTopic("sales"));
    const { writes } = disk;
    expect([await connect(), disk.writes]).toEqual([{ sales: 3, right: 3, undated: 0 }, writes]);
  }));

test("a full disk holds no sale back, and the next process still counts the sales", () =>
  VirtualMesh.test(async (mesh) => {
    const { machine, sell, connect } = shop(mesh, UNSET);
    await sell();
    machine.drive.setFull(true);
    machine.node!.host.time.onChange(() => mesh.clock.after(100, () => machine.node!.crash()));
    mesh.heal();
    await mesh.until(() => !machine.isRunning);
    mesh.start("till");
    expect(await connect()).toEqual({ sales: 3, right: 0, undated: 3 });
  }));

test("sales that a hub without the time has got keep their times everywhere", () =>
  VirtualMesh.test(async (mesh) => {
    const { sell, connect } = shop(mesh, UNSET);
    mesh.machine("hub").clockErrorMs = UNSET;
    mesh.split("till", "hub");
    const hub = mesh.start("hub", { keep: ["sales"] });
    await sell();
    hub.crash();
    await mesh.sleep(MINUTE);
    await sell();
    expect(await connect()).toEqual({ sales: 6, right: 3, undated: 3 });
  }));

test("a power failure at any step of the correction loses nothing, and corrects nothing twice", async () => {
  for (let steps = 0, hasCrashed = true; hasCrashed; steps += 3)
    await VirtualMesh.test(async (mesh) => {
      const { machine, boot, sell, connect } = shop(mesh, UNSET);
      await sell();
      await sell();
      machine.node!.host.time.onChange(() => {
        machine.drive.diskAt(folderOfTopic("sales")).crashAfter = steps;
      });
      mesh.heal();
      await mesh.sleep(20_000);
      hasCrashed = !machine.isRunning;
      boot(UNSET);
      expect(await connect(), `step ${steps}`).toEqual({ sales: 6, right: 6, undated: 0 });
    });
});

for (const isOffline of [true, false])
  test(`lengths of time move, and a given moment stays, ${isOffline ? "offline" : "in a first append at the start"}`, () =>
    VirtualMesh.test(async (mesh) => {
      const { office, till } = shop(mesh, UNSET);
      if (!isOffline) mesh.heal();
      const nowMs = mesh.trueMs();
      const append = () => till.append("mails", "a", { delayMs: HOUR, expiresMs: 2 * HOUR, idempotencyKey: "a" });
      await Promise.all([till.append("mails", "b", { notBefore: nowMs + 3 * HOUR, expiresMs: 60 * YEAR }), append()]);
      mesh.heal();
      await mesh.sleep(5 * MINUTE);
      await append();
      const minutes: number[][] = [];
      for await (const { notBefore, expires } of office.read("mails", { live: false }))
        minutes.push([notBefore!, expires!].map((ms) => Math.round((ms - nowMs) / MINUTE)));
      expect(minutes).toEqual([
        [180, (60 * YEAR) / MINUTE],
        [60, 120],
      ]);
    }));

for (const [clock, errorMs] of Object.entries(ERRORS))
  for (const restarts of [false, true])
    test(`all copies of a table follow the true order after a clock was ${clock}${restarts ? ", with a restart" : ""}`, () =>
      VirtualMesh.test(async (mesh) => {
        const { office, machine } = shop(mesh, errorMs, { followsStored: false });
        const open = () => machine.node!.table("prices", { from: "disk" });
        let [central, local] = [await office.table("prices"), await open()];
        await Promise.all([central.set("tea", "early"), local.set("milk", "early")]);
        await mesh.sleep(MINUTE);
        await Promise.all([local.set("tea", "late"), central.set("milk", "late")]);
        if (restarts) {
          await machine.node!.close();
          mesh.start("till");
          await (await open()).close();
        }
        mesh.heal();
        await mesh.sleep(MINUTE);
        if (restarts) local = await open();
        await eventually(mesh, () => {
          for (const table of [central, local]) expect([table.get("tea"), table.get("milk")]).toEqual(["late", "late"]);
        });
      }));

test("a backup with corrected files and the earlier record of their times is not corrected again", () =>
  VirtualMesh.test(async (mesh) => {
    const { machine, sell, connect } = shop(mesh, -HOUR);
    await sell();
    const folder = () => machine.node!.host.diskAt(folderOfTopic("sales"));
    const earlier = folder().readTextSync("stamps")!;
    await connect();
    folder().replaceTextSync("stamps", earlier);
    machine.node!.crash();
    mesh.start("till");
    expect(await connect()).toMatchObject({ sales: 3, right: 3 });
  }));

test.each([
  ["shows a time before its last contact", [0], -12 * HOUR, 3],
  ["has booted shortly before its last contact", [0], -12.5 * MINUTE, 3],
  ["has booted with an old time before", [-HOUR, 0], -5 * MINUTE, 3],
  ["is healthy", [0, 0], 0, 0],
  ["has got a new battery", [-HOUR, ...Array(10).fill(0)], 0, 0],
])("a boot without contact, and then a right boot, of a box that %s", (_, earlier, errorMs, undated) =>
  VirtualMesh.test(async (mesh) => {
    const { machine, boot, sell, connect } = shop(mesh, 0);
    for (const ms of earlier) {
      boot(ms);
      await mesh.sleep(2 * MINUTE);
      mesh.heal();
      await mesh.sleep(2 * MINUTE);
    }
    machine.node!.crash({ losesPower: true });
    mesh.split("till");
    await mesh.sleep(10 * MINUTE);
    boot(errorMs);
    await sell();
    boot(0);
    expect(await connect()).toEqual({ sales: 3, right: 3 - undated, undated });
  }),
);

async function bootOffice(mesh: VirtualMesh, errorMs: number): Promise<VirtualNode> {
  await mesh.sleep(2 * MINUTE);
  mesh.boot("office");
  mesh.machine("office").clockErrorMs = errorMs;
  return mesh.start("office");
}

test.each([
  ["stale, and is set", -12 * HOUR, 0, { hours: 0, undated: 0 }],
  ["stale, and boots again", -12 * HOUR, undefined, { hours: 12, undated: 1 }],
  ["stale, and jumps far ahead", -12 * HOUR, YEAR, { hours: 12, undated: 1 }],
  ["right, and jumps ahead", 0, 12 * HOUR, { hours: 0, undated: 0 }],
])("the own sale of a keeper that boots %s", (_, errorMs, laterMs, expected) =>
  VirtualMesh.test(async (mesh) => {
    mesh.start("office", { keep: ["*"] });
    let office = await bootOffice(mesh, errorMs);
    await office.append("sales", mesh.trueMs());
    if (laterMs === undefined) office = await bootOffice(mesh, 0);
    else mesh.machine("office").clockErrorMs = laterMs;
    await mesh.sleep(MINUTE);
    const { undated = [] } = await office.events.sites.completeness("sales", { until: mesh.trueMs() - 1_000 });
    const hours = Math.round(Math.abs((await errorsAt(office))[0]!) / HOUR);
    expect({ hours, undated: undated[0]?.events ?? 0 }).toEqual(expected);
  }),
);

test("a keeper whose clock has gone back does not move the right times of its first site", () =>
  VirtualMesh.test(async (mesh) => {
    await shop(mesh, 0).sell();
    const office = await bootOffice(mesh, -12 * HOUR);
    mesh.heal();
    await mesh.sleep(2 * MINUTE);
    expect((await errorsAt(office)).map((ms) => Math.abs(ms) < 10_000)).toEqual([true, true, true]);
  }));

test("a change that waits for its log still replaces the old value if the time steps back meanwhile", () =>
  VirtualMesh.test(async (mesh) => {
    const [office, till] = [mesh.start("office", { keep: ["prices"] }), mesh.start("till")];
    const central = await office.table("prices");
    await central.set("tea", "old");
    await mesh.sleep(MINUTE);
    const local = await till.table("prices");
    const changing = local.set("tea", "new", { copies: 1 });
    till.host.time.set(-HOUR);
    await changing;
    await mesh.sleep(MINUTE);
    expect([central.get("tea"), local.get("tea")]).toEqual(["new", "new"]);
  }));
