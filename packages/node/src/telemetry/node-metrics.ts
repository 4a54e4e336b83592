/**
 * Exports the metrics of metric-table.ts through OpenTelemetry. Most are read from existing counters at export time. No
 * label contains a node id.
 */
import type { TopicFigures } from "@meshwork/protocol";
import { ATTR, type Telemetry } from "@meshwork/telemetry";
import type { Transport } from "@meshwork/transport";
import type { Attributes, Meter } from "@opentelemetry/api";
import type { Swarm } from "../config/meshes.js";
import type { Directories } from "../directory/directories.js";
import type { NodeStatsSource } from "../stats/node-stats.js";
import type { Metric, Reading } from "./metric-row.js";
import { METRIC } from "./metric-table.js";

/**
 * A node exports only this many of its topics, and this many readers and groups of each topic. Each name becomes a
 * label, and so adds more time series.
 */
const MAX_NAMES = 32;
/**
 * At most this many operations have their own metric label, and further operations are labelled `other`. Programs
 * choose the names of operations, so their number is otherwise unlimited.
 */
const MAX_OPERATION_LABELS = 64;
/**
 * The bucket boundaries of all histograms. OpenTelemetry's defaults start at 5 s, but a round trip on one machine takes
 * 0.2 ms. All nodes use the same boundaries, so that their histograms can be added.
 */
const SECONDS_BOUNDS = [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];

const METRICS: readonly Metric[] = Object.values(METRIC);

const optionsOf = ({ unit, help, description = help }: Metric) => ({ unit, description });

/** Returns the functions that record the duration of each request and round trip. */
export function callMetrics({ meter }: Telemetry) {
  const histogram = (metric: Metric) =>
    meter.createHistogram(metric.name, { ...optionsOf(metric), advice: { explicitBucketBoundaries: SECONDS_BOUNDS } });
  const duration = histogram(METRIC.requestDuration);
  const rtt = histogram(METRIC.peerRtt);
  const operations = new Set<string>();
  /**
   * The requests that ended in this turn of the event loop. Their durations are added to the histogram later, because
   * doing so at once would make each request a tenth slower.
   */
  let ended: { readonly operation: string; readonly outcome: string; readonly durationMs: number }[] = [];
  const recordEnded = () => {
    const requests = ended;
    ended = [];
    for (const { operation, outcome, durationMs } of requests) {
      if (operations.size < MAX_OPERATION_LABELS) operations.add(operation);
      const label = operations.has(operation) ? operation : "other";
      duration.record(durationMs / 1_000, { [ATTR.operation]: label, [ATTR.outcome]: outcome });
    }
  };
  return {
    request: (operation: string, outcome: string, durationMs: number) => {
      if (ended.push({ operation, outcome, durationMs }) === 1) setImmediate(recordEnded);
    },
    rtt: (rttMs: number) => rtt.record(rttMs / 1_000),
  };
}

export function observeNode(
  { meter }: Telemetry,
  transport: Transport,
  swarms: readonly Swarm[],
  directories: Directories,
  stats: NodeStatsSource,
): void {
  const metrics = METRICS.filter((row) => row.of === "node").filter(
    (row) => (row.measure ?? row.read) && !row.exportedBy,
  );
  const zeroes = new Map(metrics.filter((row) => row.zeroesEnded).map((row) => [row, new Map<string, number>()]));
  observeAll(meter, metrics, (observe) => {
    const members = swarms.map(({ mesh }) => [mesh, directories.of(mesh)?.size ?? 0] as const);
    const node = { stats: stats.read(), transport, members, loopDelay: stats.reportedLoopDelay() };
    for (const metric of metrics) {
      const reading = metric.measure ? metric.measure(node) : metric.read?.(node.stats);
      observe(metric, withZeroes(reading, zeroes.get(metric)), metric.explain?.(node));
    }
  });
}

/** Adds the reading's labels to `zeroes`, and returns a reading that has all labels of `zeroes`. */
function withZeroes(reading: Reading, zeroes: Map<string, number> | undefined): Reading {
  if (zeroes === undefined || typeof reading !== "object") return reading;
  for (const [label] of reading) zeroes.set(label, 0);
  return [...new Map([...zeroes, ...reading])];
}

/** Exports the figures of the topics on the node's disk. A node that stores no topics sends none of these metrics. */
export function observeTopics({ meter }: Telemetry, read: () => Promise<readonly TopicFigures[]>): void {
  const metrics = METRICS.filter((row) => row.of === "topic");
  observeAll(meter, metrics, async (observe) => {
    for (const figures of (await read()).slice(0, MAX_NAMES))
      for (const metric of metrics) {
        const reading = metric.read(figures);
        observe(metric, typeof reading === "object" ? reading.slice(0, MAX_NAMES) : reading, {
          [ATTR.topic]: figures.topic,
        });
      }
  });
}

type Observe = (metric: Metric, reading: Reading, attributes: Attributes | undefined) => void;

/** Creates an instrument for each metric, and calls `measure` at each export. */
function observeAll(
  meter: Meter,
  metrics: readonly Metric[],
  measure: (observe: Observe) => void | Promise<void>,
): void {
  const instruments = new Map(
    metrics.map((metric) => {
      const create = metric.kind === "counter" ? "createObservableCounter" : "createObservableGauge";
      return [metric, meter[create](metric.name, optionsOf(metric))];
    }),
  );
  meter.addBatchObservableCallback(
    (observer) =>
      measure((metric, reading = [], more) => {
        const [instrument, attributes] = [instruments.get(metric)!, { ...more, ...metric.attributes }];
        if (typeof reading === "number") observer.observe(instrument, reading, attributes);
        else
          for (const [label, value] of reading)
            observer.observe(instrument, value, { ...attributes, [metric.label![0]]: label });
      }),
    [...instruments.values()],
  );
}
