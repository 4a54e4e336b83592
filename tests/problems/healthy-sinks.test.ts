import { VirtualMesh } from "@meshwork/events/testing";
import { webhookTarget } from "@meshwork/events/webhook";
import { expect, test } from "vitest";
import { VirtualTarget } from "../../packages/events/src/testing/virtual-target.js";
import { sinkInNode } from "./sink-in-node.js";

test.each([[["office"]], [["office", "branch"]]])(
  "sinks print no warning while the keepers %j restart in turn",
  (names) =>
    VirtualMesh.test(async (mesh) => {
      const keepers = names.map((name) => mesh.start(name, { keep: ["sales", "mesh.sites"] }));
      const [desk, table, received] = [mesh.start("desk"), new VirtualTarget(mesh), new Set<string>()];
      const post = async ({ headers }) => {
        received.add(headers["webhook-id"]);
        return { status: 204, text: "" };
      };
      const webhook = webhookTarget({
        name: "webhook-erp",
        host: "erp",
        isBatched: false,
        keys: () => [],
        connect: () => post,
      });
      const sinks = [webhook, { open: () => table.connect }].map((target) => sinkInNode(mesh, desk, target));
      for (const [at, keeper] of keepers.entries()) {
        await mesh.sleep(30_000);
        await desk.append("sales", "before");
        await keeper.close();
        await desk.append("sales", "meanwhile");
        await mesh.sleep(10_000);
        mesh.start(names[at]!);
      }
      await mesh.sleep(60_000);
      expect([received.size, table.content.ids.length]).toEqual([2 * names.length, 2 * names.length]);
      expect(sinks.flatMap(({ logged }) => logged())).toEqual([]);
    }),
);
