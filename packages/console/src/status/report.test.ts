import { METRIC } from "@meshwork/node/parts";
import { ATTR } from "@meshwork/telemetry";
import type { IntakePoint } from "@meshwork/telemetry/intake";
import { expect, test } from "vitest";
import { idOf } from "../../test/fake-node.js";
import { NodeStatuses } from "./node-statuses.js";
import { reportsOf } from "./report.js";

const resource = (id: number) => ({ [ATTR.nodeId]: idOf(id), [ATTR.meshId]: "mesh1", [ATTR.serviceName]: "broker" });
const pointOf = (extra: Partial<IntakePoint>): IntakePoint => ({
  name: METRIC.framesSent.name,
  unit: "",
  kind: "sum",
  temporality: 2,
  monotonic: true,
  startMs: 1,
  timeMs: 2,
  attributes: {},
  value: 1,
  histogram: undefined,
  resource: resource(1),
  ...extra,
});

test("labels are bounded in number and length, and invalid values are ignored", () => {
  const shared = resource(1);
  const kinds = Array.from({ length: 100 }, (_, i) =>
    pointOf({ resource: shared, attributes: { [ATTR.operation]: `k${i}` } }),
  );
  const bad = [Number.NaN, -1, Number.POSITIVE_INFINITY, undefined].map((value) =>
    pointOf({ resource: shared, name: METRIC.cpuUsedCores.name, kind: "gauge", value }),
  );
  const long = pointOf({
    resource: shared,
    name: METRIC.connectionsClosed.name,
    attributes: { [ATTR.reason]: "x".repeat(65) },
  });
  const delta = pointOf({
    resource: shared,
    name: METRIC.connectionsOpened.name,
    temporality: 1,
    attributes: { [ATTR.direction]: "inbound" },
  });
  const odd = pointOf({
    resource: shared,
    name: METRIC.peerRtt.name,
    kind: "histogram",
    value: undefined,
    histogram: { count: 1, sum: 1, min: 1, max: 1, bounds: [1], bucketCounts: [1] },
  });
  const { reports } = reportsOf([...kinds, ...bad, long, delta, odd]);
  const [report] = reports;
  expect([report!.framesSent?.size, report!.connectionsClosed, report!.connectionsOpened]).toEqual([
    32,
    undefined,
    undefined,
  ]);
  expect([report!.cpuUsedCores, report!.peerRtt]).toEqual([undefined, undefined]);
});

test("names such as `constructor` are no metrics, and contradictory histograms are ignored", () => {
  const shared = resource(1);
  const names = ["constructor", "toString", "__proto__", "hasOwnProperty"].map((name) =>
    pointOf({ resource: shared, name }),
  );
  const sound = { count: 3, sum: 1, min: 0, max: 1, bounds: [1, 2], bucketCounts: [1, 1, 1] };
  const odd = [
    { ...sound, sum: Number.NaN },
    { ...sound, sum: -1 },
    { ...sound, bounds: [2, 2] },
    { ...sound, bounds: [1, Number.POSITIVE_INFINITY] },
    { ...sound, count: 4 },
    { ...sound, bucketCounts: [1, 2] },
  ];
  const histogramOf = (histogram: typeof sound) =>
    pointOf({ resource: shared, name: METRIC.peerRtt.name, kind: "histogram", value: undefined, histogram });
  const [report] = reportsOf([...names, ...odd.map(histogramOf)]).reports;
  expect([report!.framesSent, report!.peerRtt]).toEqual([undefined, undefined]);
  expect(reportsOf([histogramOf(sound)]).reports[0]!.peerRtt).toMatchObject({ count: 3, sum: 1 });
});

test("only the newest reports are kept, and those of departed nodes leave after ten minutes", () => {
  const statuses = new NodeStatuses();
  for (let i = 0; i < 3_000; i += 1)
    statuses.takeReport(reportsOf([pointOf({ resource: resource(i) })]).reports[0]!, i);
  expect(statuses.reporting.size).toBe(2_048);
  expect([statuses.get(idOf(0)), statuses.get(idOf(2_999))?.report?.atMs]).toEqual([undefined, 2_999]);
  statuses.sweep((id) => id === idOf(2_000), 2_999 + 600_001);
  expect(statuses.reporting.size).toBe(1);
});
