import { Log, writerOf } from "@meshwork/log";
import { expect, onTestFinished, test, vi } from "vitest";
import { GroupPosition } from "../state/group-position.js";
import { RecordStore } from "../state/record-store.js";
import { GroupRecords } from "../state/records.js";
import { VirtualMesh, type VirtualNode } from "../testing/index.js";

const keep = ["sales"];

async function append(node: VirtualNode, count: number, key?: string): Promise<void> {
  for (let number = 0; number < count; number++) await node.append("sales", { number }, { key });
}

test("all keepers know how many jobs a group runs, also while no job is done", () =>
  VirtualMesh.test(async (mesh) => {
    const keepers = [mesh.start("office", { keep }), mesh.start("archive", { keep })];
    let finish = () => {};
    const end = new Promise<void>((resolve) => {
      finish = resolve;
    });
    await keepers[0]!.work("sales", { group: "fraud", parallel: 2 }, () => end);
    await append(keepers[0]!, 3);
    const figures = async (keeper: VirtualNode) => (await keeper.events.figures())[0]?.groups?.[0];
    for (const keeper of keepers) {
      await mesh.until(
        async () => (await figures(keeper))?.running === 2 && (await figures(keeper))?.waiting === 1,
        20_000,
      );
      expect(await figures(keeper)).toMatchObject({ running: 2, waiting: 1, members: 1 });
    }
    finish();
    for (const keeper of keepers) {
      await mesh.until(async () => (await figures(keeper))?.done === 3, 20_000);
      expect(await figures(keeper)).toMatchObject({ done: 3, running: 0, waiting: 0 });
    }
  }));

test("the keepers know where a group last ran, also after their restart, and who writes the topic", () =>
  VirtualMesh.test(async (mesh) => {
    const [first, shop] = [mesh.start("office", { keep }), mesh.start("shop")];
    await shop.work("sales", { group: "print" }, () => {});
    await mesh.sleep(5_000);
    mesh.split("shop");
    await append(first, 1);
    await mesh.sleep(120_000);
    await first.close();
    const office = mesh.start("office", { keep });
    await mesh.sleep(120_000);
    expect((await office.events.figures())[0]).toMatchObject({
      lastWriters: [writerOf(office.id)],
      groups: [{ members: 0, waiting: 1, workerNodes: [writerOf(shop.id)] }],
    });
  }));

test("a keeper shares its reads of the log among all callers that ask how long the events of its groups have waited", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    await append(office, 30);
    for (const reader of ["one", "two", "three"])
      for await (const { done } of office.read("sales", { reader })) {
        await done();
        break;
      }
    const read = vi.spyOn(Log.prototype, "read");
    onTestFinished(() => read.mockRestore());
    // Count only the reads of `sales`, which has 30 events. Ignore the reads of the topic that stores the cursors,
    // which has three events.
    const readsOfSales = () => read.mock.contexts.filter((log) => (log as Log).seen.count === 30);
    const [figures] = await Promise.all([office.events.figures(), office.events.figures()]);
    expect(figures[0]!.groups!.map(({ waiting, oldestMs }) => [waiting, oldestMs! > 0])).toEqual(
      Array(3).fill([29, true]),
    );
    // One read searches for events that can expire, and one for the oldest events.
    expect(readsOfSales()).toHaveLength(2);
    await office.events.figures();
    expect(readsOfSales()).toHaveLength(2);
  }));

test("a keeper and a leader merge only the newest records of a group, also if each record is large", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep });
    await append(office, 1);
    const records = office.events.topic("mesh.groups.sales");
    const store = new RecordStore({ records, key: "group/fraud", clock: office.host.clock, copies: 0 });
    await store.load();
    for (let running = 1; running <= 9; running++)
      await store.saveGroup({ position: new GroupPosition(), running, pauses: " ".repeat(200_000) });
    const add = vi.spyOn(GroupRecords.prototype, "add");
    onTestFinished(() => add.mockRestore());
    expect(await office.events.groups.progress.of("shop/sales")).toMatchObject([{ name: "fraud", waiting: 1 }]);
    expect(add).toHaveBeenCalledTimes(4);
    expect(await store.load({ from: "disk" })).toMatchObject({ running: 9 });
    expect(add).toHaveBeenCalledTimes(8);
  }));
