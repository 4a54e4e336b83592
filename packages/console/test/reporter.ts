/** Sends a node's metrics to the console through the real exporter, with the same instruments as a node. */
import type { RelayStats } from "@meshwork/node";
import { METRIC, type Metric } from "@meshwork/node/parts";
import { ATTR, createTelemetry } from "@meshwork/telemetry";
import { type Harness, TOKEN } from "./harness.js";

export interface Figures {
  readonly frames?: Readonly<
    Record<string, readonly [sent: number, received: number, sentBytes: number, receivedBytes: number]>
  >;
  readonly opened?: Readonly<Record<string, number>>;
  readonly closed?: Readonly<Record<string, number>>;
  /** The number of connected peers for each kind of network path, such as direct or through a relay. */
  readonly paths?: Readonly<Record<string, number>>;
  readonly relay?: RelayStats;
  readonly directory?: Readonly<Record<string, number>>;
  readonly activePeers?: number;
  readonly suspected?: number;
  readonly cpuUsedCores?: number;
  readonly ramUsedBytes?: number;
  /** If true, all other gauges and counters of the table of metrics are reported too, with the value of `sampleOf`. */
  readonly hasAllOthers?: true;
}

const BOUNDS = [0.001, 0.01, 0.1];

const ROWS: readonly Metric[] = Object.values(METRIC);

/** Returns a value that no other row has. */
export const sampleOf = (row: Metric): number => 1_000 + ROWS.indexOf(row);

type Point = readonly [value: number, attributes: Record<string, string>];

function pointsOf(row: Metric, figures: Figures): Point[] {
  const { frames = {}, relay } = figures;
  const perKind = (index: number) =>
    Object.fromEntries(Object.entries(frames).map(([kind, counts]) => [kind, counts[index]!]));
  const given = new Map<Metric, number | Readonly<Record<string, number>> | undefined>([
    [METRIC.framesSent, figures.frames && perKind(0)],
    [METRIC.framesReceived, figures.frames && perKind(1)],
    [METRIC.bytesSent, figures.frames && perKind(2)],
    [METRIC.bytesReceived, figures.frames && perKind(3)],
    [METRIC.connectionsOpened, figures.opened],
    [METRIC.connectionsClosed, figures.closed],
    [METRIC.paths, figures.paths],
    [METRIC.relayClients, relay?.clients],
    [METRIC.relayBytes, relay?.bytes],
    [METRIC.relayDropped, relay?.droppedDatagrams],
    [METRIC.relayRefused, relay?.refusedClients],
    [METRIC.directoryEntries, figures.directory],
    [METRIC.activePeers, figures.activePeers],
    [METRIC.suspected, figures.suspected],
    [METRIC.cpuUsedCores, figures.cpuUsedCores],
    [METRIC.ramUsedBytes, figures.ramUsedBytes],
  ]).get(row);
  const figure = given ?? (figures.hasAllOthers && (row.label ? { any: sampleOf(row) } : sampleOf(row))) ?? {};
  const attributes = { ...(row.of === "topic" && { [ATTR.topic]: "sales" }), ...row.attributes };
  if (typeof figure === "number") return [[figure, attributes]];
  return Object.entries(figure).map(([label, value]) => [value, { ...attributes, [row.label![0]]: label }]);
}

export function startReporter(
  harness: Harness,
  node: { readonly id: string; readonly mesh: string; readonly type: string },
) {
  const telemetry = createTelemetry({
    serviceName: node.type,
    serviceVersion: "0.1.0",
    meshId: node.mesh,
    nodeId: node.id,
    nodeName: `${node.mesh}.${node.type}.${node.id.slice(0, 6)}`,
    metricsIntervalMs: 3_600_000,
    sinks: [{ name: "console", url: harness.console.url, headers: { authorization: `Bearer ${TOKEN}` } }],
  });
  const { meter } = telemetry;
  let figures: Figures = {};
  for (const row of ROWS) {
    if (row.name === "" || row.kind === "histogram" || row === METRIC.probeFailures) continue;
    if (row.of === "node" && row.exportedBy === "telemetry") continue;
    const make = row.kind === "counter" ? "createObservableCounter" : "createObservableGauge";
    meter[make](row.name, { unit: row.unit }).addCallback((result) => {
      for (const [value, attributes] of pointsOf(row, figures)) result.observe(value, attributes);
    });
  }
  const advice = { explicitBucketBoundaries: BOUNDS };
  const rtt = meter.createHistogram(METRIC.peerRtt.name, { ...METRIC.peerRtt, advice });
  const requests = meter.createHistogram(METRIC.requestDuration.name, { ...METRIC.requestDuration, advice });
  const failures = meter.createCounter(METRIC.probeFailures.name, METRIC.probeFailures);
  return {
    rtt: (seconds: number) => rtt.record(seconds),
    request: (operation: string, outcome: string, seconds: number) =>
      requests.record(seconds, { [ATTR.operation]: operation, [ATTR.outcome]: outcome }),
    probeFailed: () => failures.add(1),
    /** Sends the figures in `next` to the console as metrics, and resolves when the console has them. */
    async report(next: Figures): Promise<void> {
      figures = next;
      await telemetry.flush(5_000);
    },
    stop: () => telemetry.shutdown(1_000),
  };
}
