import { damageText, textsOf, VirtualMesh } from "@meshwork/events/testing";
import { sourceInForeground } from "../../../packages/cli/src/sink/source.js";
import { VirtualTarget } from "../../../packages/events/src/testing/virtual-target.js";
import { ParquetTarget } from "../../../packages/parquet/src/parquet-target.js";
import { sinkInNode } from "../sink-in-node.js";
import type { Fault, Scenario } from "../trial.js";

const keep = ["sales"];

const virtual =
  (setUp: (mesh: VirtualMesh, table: VirtualTarget) => Promise<Fault>): Scenario =>
  (run) =>
    VirtualMesh.test(async (mesh) => run(await setUp(mesh, new VirtualTarget(mesh))));

export const SCENARIOS: Record<string, Scenario> = {
  "sink-fails": virtual(async (mesh, table) => ({
    ...sinkInNode(mesh, mesh.start("office", { keep }), { open: () => table.connect }),
    begin: () => (table.isDown = true),
    end: () => (table.isDown = false),
  })),

  "sink-stalled": virtual(async (mesh, table) => {
    const empty = table.content;
    await mesh.start("office", { keep }).append("sales", 1);
    return {
      ...sinkInNode(mesh, mesh.start("desk"), { open: () => table.connect }),
      begin: async () => {
        await mesh.until(() => table.content !== empty);
        await mesh.machine("office").node!.close();
        table.content = empty;
      },
      end: () => mesh.start("office"),
    };
  }),

  "sink-lacks-events": virtual(async (mesh, table) => {
    const [office, empty] = [mesh.start("office", { keep }), table.content];
    let round = 0;
    mesh.start("till");
    return {
      ...sinkInNode(mesh, mesh.start("desk"), { open: () => table.connect }),
      begin: async () => {
        const till = mesh.machine("till").node!;
        for (const text of [`vanishes ${++round}`, "stays"]) await till.append("sales", text, { copies: 1 });
        await till.close();
        await mesh.sleep(10_000);
        await damageText(mesh, "office", "sales", `vanishes ${round}`);
        await textsOf(office, "sales").catch(() => {});
        table.content = empty;
      },
      end: () => mesh.start("till"),
    };
  }),

  "sink-lacks-roster": virtual(async (mesh, table) => {
    const connect = async (signal: AbortSignal) => ({ ...(await table.connect(signal)), markComplete: async () => {} });
    mesh.start("roster", { keep: ["mesh.sites"] });
    return {
      ...sinkInNode(mesh, mesh.start("office", { keep }), { open: () => connect }),
      begin: () => mesh.machine("roster").node!.close(),
      end: () => mesh.start("roster"),
    };
  }),

  "sink-target-needs-change": virtual(async (mesh) => {
    const [office, { objects }] = [mesh.start("office", { keep }), mesh.bucket];
    const [bucket, { signal }] = [mesh.bucket.clientOf(office.life), new AbortController()];
    let ids = 0;
    await office.append("sales", 1);
    const sink = sinkInNode(mesh, office, {
      open: (host) => {
        const target = new ParquetTarget({
          ...host,
          topic: host.topic.key,
          newId: () => String(ids++).padStart(12, "0"),
        });
        return async (closed) => target.connect(bucket, closed);
      },
    });
    const firstFile = () => [...objects.keys()].find((path) => path.endsWith(".parquet"));
    await mesh.until(firstFile);
    const folder = firstFile()!.replace(/\/[^/]*$/, "");
    return {
      ...sink,
      begin: async () => {
        await office.append("sales", 2);
        await mesh.sleep(10_000);
        await bucket.put(folder, "foreign.parquet", Buffer.from("no table"), signal);
        await office.append("sales", 3);
      },
      end: () => bucket.delete(folder, "foreign.parquet", signal),
    };
  }),

  "source-fails": virtual(async (mesh) => {
    const [office, lines] = [mesh.start("office", { keep }), [] as string[]];
    let isDown = false;
    async function* read() {
      for (; !isDown; await mesh.sleep(1_000)) yield [];
      throw new Error("the server is down");
    }
    const io = { out: (line: string) => lines.push(JSON.parse(line).message), err: () => {} };
    const options = { topic: "sales", mesh: "shop", signal: new AbortController().signal, isJson: true };
    void sourceInForeground({ io }, office, { name: "orders", label: "orders", read }, options).catch(() => {});
    return {
      open: () => office.host.problems.list(),
      logged: () => lines,
      until: (condition) => mesh.until(condition),
      begin: () => (isDown = true),
      end: () => (isDown = false),
    };
  }),
};
