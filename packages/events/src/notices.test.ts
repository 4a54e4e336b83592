import { MeshError } from "@meshwork/base";
import { expect, test } from "vitest";
import type { Notice } from "./notices.js";
import { VirtualMesh } from "./testing/virtual-mesh.js";

const topic = "shop/sales";
const error = new MeshError("MESH_E_OVERLOADED", "40 MiB are free in /data");

test.each<[Notice, string]>([
  [{ kind: "disk-full", error }, "40 MiB are free in /data"],
  [{ kind: "tenant-full", realm: "shop/@acme", error }, "40 MiB are free in /data"],
  [{ kind: "damaged-file", topic, file: "/data/1.log" }, "stored events are damaged: /data/1.log is damaged"],
  [{ kind: "missing-events", topic, count: 3 }, "misses 3 events of shop/sales"],
  [{ kind: "short-history", topic, mainWriter: "till" }, "push out all earlier ones; most are by till"],
  [{ kind: "table-missed-events", topic, keeper: "office" }, "keep the topic with { compact: true }"],
  [{ kind: "copies-not-passed-on", topic, keeper: "branch", reason: "full" }, "branch may lack events of shop/sales"],
  [{ kind: "false-keeper", topic, keeper: "spy" }, "spy says that it keeps shop/sales"],
  [{ kind: "unproven-events", topic, keeper: "office", writer: "till", lacks: "signature" }, "till and no signature"],
  [{ kind: "unproven-events", topic, keeper: "office", writer: "till", lacks: "pass" }, "till and no pass"],
])("the notice $kind becomes one warning that names the cause", (notice, text) =>
  VirtualMesh.test(async (mesh) => {
    const { host, logged } = mesh.start("office");
    for (const _ of [1, 2]) host.report(notice);
    expect(logged.map((line) => line.text)).toEqual([expect.stringContaining(text)]);
  }),
);
