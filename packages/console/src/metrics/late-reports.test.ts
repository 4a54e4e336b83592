import { METRIC } from "@meshwork/node/parts";
import { ATTR } from "@meshwork/telemetry";
import type { IntakePoint } from "@meshwork/telemetry/intake";
import { expect, test } from "vitest";
import { idOf } from "../../test/fake-node.js";
import { NodeStatuses } from "../status/node-statuses.js";
import { Exposition } from "./exposition.js";
import { ReportIntake } from "./report-intake.js";

test("a report that arrives after a newer one does not count again", () => {
  const reports = new ReportIntake(new NodeStatuses());
  const point = (value: number, timeMs: number): IntakePoint => ({
    name: METRIC.framesSent.name,
    unit: "",
    kind: "sum",
    temporality: 2,
    monotonic: true,
    startMs: 1,
    timeMs,
    attributes: { [ATTR.operation]: "gossip" },
    value,
    histogram: undefined,
    resource: { [ATTR.nodeId]: idOf(1), [ATTR.meshId]: "mesh1", [ATTR.serviceName]: "broker" },
  });
  reports.take([point(1_000_000, 120_000)], 0); // over HTTP
  reports.take([point(999_000, 60_000)], 5_000); // from the node's queue, over the mesh
  reports.take([point(1_001_000, 180_000)], 60_000);
  const out = new Exposition();
  reports.totals.write(out);
  expect(out.toString()).toContain('meshwork_mesh_frames_total{mesh="mesh1",kind="gossip",direction="sent"} 1000\n');
});

test("a node whose clock was set back still reports", () => {
  const statuses = new NodeStatuses();
  const reports = new ReportIntake(statuses);
  const id = idOf(1);
  const point = (value: number, timeMs: number): IntakePoint => ({
    name: METRIC.framesSent.name,
    unit: "",
    kind: "sum",
    temporality: 2,
    monotonic: true,
    startMs: 1,
    timeMs,
    attributes: { [ATTR.operation]: "gossip" },
    value,
    histogram: undefined,
    resource: { [ATTR.nodeId]: id, [ATTR.meshId]: "mesh1", [ATTR.serviceName]: "broker" },
  });
  // The node's clock is two hours ahead in the first report, and is then corrected. Ten more reports follow, one a
  // minute.
  reports.take([point(1_000, 7_260_000)], 0);
  for (let minute = 1; minute <= 10; minute++)
    reports.take([point(1_000 + minute, 60_000 + minute * 60_000)], minute * 60_000);
  expect(statuses.get(id)?.last("framesSent")?.get("gossip")).toBe(1_010);
});
