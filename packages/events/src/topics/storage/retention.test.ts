/** Tests which events a keeper's retention limits delete, and when the keeper warns about that. */
import { Log } from "@meshwork/log";
import { SimulatedDisk, testId, testSign, VirtualClock } from "@meshwork/log/testing";
import { Random } from "@meshwork/protocol/testing";
import { expect, test, vi } from "vitest";
import { eventually, listEachOther, textsOf } from "../../testing/topic-helpers.js";
import { VirtualMesh } from "../../testing/virtual-mesh.js";
import type { VirtualNode } from "../../testing/virtual-node.js";
import { Retention } from "./retention.js";
import { TopicSpace } from "./topic-space.js";

test("a keeper reports when new events push out all earlier events within a day", async () => {
  const [clock, id, fileBytes] = [new VirtualClock(), testId(1), 10_000];
  const disk = new SimulatedDisk(new Random(1));
  const options = { disk, clock, now: clock.nowMs, topic: "shop/sales", id, sign: testSign(id) };
  const run = async () => {
    const log = await Log.open({ ...options, maxFileBytes: fileBytes });
    const onShortHistory = vi.fn();
    const folder = { path: "sales", space: async () => undefined };
    const space = new TopicSpace({ folder, clock, freedBytes: () => 0, onShort: () => {} });
    const hooks = { onShortHistory, onDeletedForRoom: () => {}, onDelayed: () => {} };
    const retention = new Retention({ log, limits: { bytes: 80_000 }, fileBytes, clock, space, ...hooks });
    const fill = async (files: number) => {
      for (let file = 0; file < files; file++) {
        await log.append(Buffer.alloc(fileBytes));
        retention.apply();
        await retention.idle();
      }
    };
    await fill(14);
    expect(onShortHistory).not.toHaveBeenCalled();
    await fill(4);
    expect(onShortHistory).toHaveBeenCalled();
    expect(log.bytes).toBeLessThan(90_000);
    await log.close();
  };
  await clock.runUntil(run(), 60_000);
});

const FILE_BYTES = 64 * 1024;
/** A keeper compacts a log only once it has two files. This many changes of 2 KiB fill more than two files. */
const CHANGES = 90;
const valuesOn = async (node: VirtualNode) =>
  (await textsOf(node, "prices", { from: "disk" })).map((text) => text.trimEnd());

test("a compacting keeper forgets old values, and a keeper without limits gets every event after an absence", () =>
  VirtualMesh.test(async (mesh) => {
    const office = mesh.start("office", { keep: { prices: { compact: true } }, fileBytes: FILE_BYTES });
    const first = mesh.start("archive", { keep: ["prices"] });
    await listEachOther(mesh, office, first);
    await first.close();
    const till = mesh.start("till");
    await till.append("prices", "opened");
    const all = ["opened"];
    for (let n = 1; n <= CHANGES; n++) {
      all.push(`${n}`);
      const key = ["tea", "milk", "bread"][n % 3]!;
      await till.append("prices", `${n}`.padEnd(2 * 1024), { key, copies: n === CHANGES ? 1 : 0 });
    }
    await eventually(mesh, async () => expect((await valuesOn(office)).length).toBeLessThan(0.8 * CHANGES));
    const left = await valuesOn(office);
    expect(left).toContain("opened");
    expect(left.slice(-3)).toEqual(all.slice(-3));
    const archive = mesh.start("archive");
    await eventually(mesh, async () => expect((await valuesOn(archive)).length).toBe(all.length));
    expect((await valuesOn(archive)).sort()).toEqual([...all].sort());
  }));
