import { VirtualMesh } from "@meshwork/events/testing";
import { describe, expect, test } from "vitest";
import { VirtualPort } from "../testing/virtual-port.js";

const [MINUTE, YEAR] = [60_000, 365 * 86_400_000];

async function seek(port: VirtualPort, timestamp: number) {
  const topics = [{ name: "sales", partitions: [{ partitionIndex: 0, timestamp }] }];
  return (await port.connect().call("ListOffsets", { replicaId: -1, topics })).topics[0]!.partitions[0]!;
}

describe.each(["runs", "is off", "crashes later"])("the writer's own port %s", (how) => {
  test.each([-1_767_225_000_000, -YEAR, YEAR])("a search finds the times that were corrected by %i ms", (errorMs) =>
    VirtualMesh.test(async (mesh) => {
      mesh.start("office", { keep: ["*"] });
      mesh.start("hub", { keep: ["sales"] });
      await mesh.sleep(MINUTE);
      mesh.split("hub");
      mesh.boot("hub");
      mesh.machine("hub").clockErrorMs = errorMs;
      let hub = mesh.start("hub");
      let port = await VirtualPort.start(hub, { isTestMode: true });
      const times: number[] = [];
      for (let n = 0; n < 3; n++) {
        times.push(mesh.trueMs() - 10_000);
        await hub.append("sales", n);
        expect((await seek(port, 0)).offset).toBe(0);
        await mesh.sleep(MINUTE);
      }
      if (how === "is off") hub = await hub.close().then(() => mesh.start("hub"));
      mesh.heal();
      await mesh.sleep(20_000);
      if (how === "crashes later") {
        hub.crash();
        hub = mesh.start("hub");
      }
      if (how !== "runs") port = await VirtualPort.start(hub, { isTestMode: true });
      const offsets: number[] = [];
      for (const ms of [...times, mesh.trueMs()]) offsets.push((await seek(port, ms)).offset);
      expect(offsets).toEqual([0, 1, 2, -1]);
    }),
  );
});

test("after a start a year ahead, the epoch still grows, and a search skips no record", () =>
  VirtualMesh.test(async (mesh) => {
    let epoch = 0;
    for (const errorMs of [YEAR, 0, 0]) {
      mesh.machine("office", { keep: ["*"] }).clockErrorMs = errorMs;
      const port = await VirtualPort.start(mesh.start("office"), { isTestMode: true });
      await port.node.append("sales", errorMs);
      const { leaderEpoch } = await seek(port, -1);
      expect([leaderEpoch > epoch, (await seek(port, mesh.trueMs())).offset]).toEqual([true, 0]);
      epoch = leaderEpoch;
      await port.node.close();
    }
  }));
