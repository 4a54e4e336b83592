/**
 * Converts the data points of an OTLP metrics request into one report per node, as the table of metrics describes. If
 * this console is a node's telemetry collector, the node pushes a report once a minute (OTEL_METRIC_EXPORT_INTERVAL),
 * whether or not anybody calls `GET /metrics`.
 *
 * Anyone with the console's telemetry token can send a report. This file therefore limits the number and length of the
 * points' attribute values, and validates the sender's id and names. Points of unknown metrics are ignored.
 */

import { METRIC, type Metric } from "@meshwork/node/parts";
import { parseKeptName } from "@meshwork/protocol";
import { ATTR } from "@meshwork/telemetry";
import type { IntakePoint } from "@meshwork/telemetry/intake";
import { NAME_PATTERN } from "../schemas/schema-parts.js";
import { isAmount, MAX_LABEL_VALUES, NODE_ROWS, type NodeFigures, TOPIC_ROWS, type TopicReport } from "./figures.js";

/**
 * A histogram. `bucketCounts` has one bucket for each upper bound in `bounds`, and a last bucket for larger values. The
 * counts are never reset. Unlike in Prometheus's format, a bucket's count does not include the lower buckets.
 */
export interface HistogramValue {
  readonly bounds: readonly number[];
  readonly bucketCounts: readonly number[];
  readonly sum: number;
  readonly count: number;
}

export interface NodeReport extends NodeFigures {
  readonly id: string;
  readonly mesh: string;
  readonly type: string;
  /** When the node's counters started, by its own clock. The value changes when the node restarts. */
  startedAtMs: number;
  /** When the node made the report, by its own clock. */
  madeAtMs: number;
  /**
   * Why the event loop was late: `computing`, `no-processor` or `stopped`. The type `LateBecause` explains these
   * values.
   */
  loopReason?: string | undefined;
  peerRtt?: HistogramValue;
  /** The durations of requests, by outcome. */
  readonly requests: Map<string, HistogramValue>;
  /** The figures of each topic that the node stores on its disk, by the topic's name. */
  readonly topics: Map<string, TopicReport>;
}

const MAX_LABEL_CHARS = 64;
const MAX_BUCKETS = 64;
const NODE_ID = /^[0-9a-f]{64}$/;
/** OTLP's value for cumulative counters. */
const CUMULATIVE = 2;

/**
 * The rows for each OpenTelemetry name. This is a Map because metric names are untrusted: in a plain object, the name
 * `constructor` would find an inherited property.
 */
const ROWS_BY_NAME = new Map<string, (readonly [field: string, row: Metric])[]>();
for (const [field, row] of [...NODE_ROWS, ...TOPIC_ROWS])
  if (row.name !== "") ROWS_BY_NAME.set(row.name, [...(ROWS_BY_NAME.get(row.name) ?? []), [field, row]]);

/**
 * Returns one report per node in the request. `refused` counts the senders (OTLP resources) that have no valid node
 * identity. `refusedPoints` counts the points of these senders.
 */
export function reportsOf(points: readonly IntakePoint[]): {
  readonly reports: NodeReport[];
  readonly refused: number;
  readonly refusedPoints: number;
} {
  let refusedPoints = 0;
  const byResource = new Map<IntakePoint["resource"], NodeReport | undefined>();
  for (const point of points) {
    if (!byResource.has(point.resource)) byResource.set(point.resource, emptyReport(point.resource));
    const report = byResource.get(point.resource);
    if (report === undefined) refusedPoints += 1;
    else take(report, point);
  }
  const all = [...byResource.values()];
  const reports = all.filter((report) => report !== undefined);
  return { reports, refused: all.length - reports.length, refusedPoints };
}

function emptyReport(resource: IntakePoint["resource"]): NodeReport | undefined {
  const id = resource[ATTR.nodeId];
  const mesh = resource[ATTR.meshId];
  const type = resource[ATTR.nodeType] ?? resource[ATTR.serviceName]; // older nodes send only the service name
  if (typeof id !== "string" || !NODE_ID.test(id)) return undefined;
  if (typeof mesh !== "string" || !NAME_PATTERN.test(mesh)) return undefined;
  if (typeof type !== "string" || !NAME_PATTERN.test(type)) return undefined;
  return { id, mesh, type, startedAtMs: 0, madeAtMs: 0, requests: new Map(), topics: new Map() };
}

function take(report: NodeReport, point: IntakePoint): void {
  report.madeAtMs = Math.max(report.madeAtMs, point.timeMs);
  if (point.kind !== "gauge" && point.temporality !== CUMULATIVE) return;
  if (point.histogram !== undefined) {
    takeHistogram(report, point, point.histogram);
    return;
  }
  const { value } = point;
  if (!isAmount(value)) return;
  if (point.monotonic && (report.startedAtMs === 0 || point.startMs < report.startedAtMs))
    report.startedAtMs = point.startMs;
  if (point.name === METRIC.loopDelaySeconds.name) report.loopReason = labelOf(point, ATTR.reason);
  for (const [field, row] of ROWS_BY_NAME.get(point.name) ?? []) {
    if (row.attributes && Object.entries(row.attributes).some(([key, text]) => point.attributes[key] !== text))
      continue;
    const figures = row.of === "node" ? report : topicOf(report, point);
    if (figures !== undefined) store(figures as Record<string, Stored>, field, row, point, value);
  }
}

function topicOf({ topics }: NodeReport, point: IntakePoint): TopicReport | undefined {
  const name = point.attributes[ATTR.topic];
  if (typeof name !== "string" || parseKeptName(name) === undefined) return undefined;
  if (!topics.has(name) && topics.size < MAX_LABEL_VALUES) topics.set(name, {});
  return topics.get(name);
}

type Stored = number | Map<string, number>;

/** Stores a point's value. The points of a counter are added up if they differ only in attributes that the row lacks. */
function store(figures: Record<string, Stored>, field: string, row: Metric, point: IntakePoint, value: number): void {
  const plus = (before = 0) => (row.kind === "counter" ? before + value : value);
  if (row.label === undefined) {
    figures[field] = plus(figures[field] as number | undefined);
    return;
  }
  const label = labelOf(point, row.label[0]);
  const values = (figures[field] as Map<string, number> | undefined) ?? new Map<string, number>();
  if (label !== undefined && (values.has(label) || values.size < MAX_LABEL_VALUES))
    figures[field] = values.set(label, plus(values.get(label)));
}

function labelOf(point: IntakePoint, key: string): string | undefined {
  const label = point.attributes[key];
  return typeof label === "string" && label !== "" && label.length <= MAX_LABEL_CHARS ? label : undefined;
}

function takeHistogram(report: NodeReport, point: IntakePoint, from: NonNullable<IntakePoint["histogram"]>): void {
  const { bounds, bucketCounts, count, sum = 0 } = from;
  const sound =
    bounds.length <= MAX_BUCKETS &&
    bucketCounts.length === bounds.length + 1 &&
    bounds.every((bound, index) => Number.isFinite(bound) && (index === 0 || bound > bounds[index - 1]!)) &&
    bucketCounts.reduce((total, bucket) => total + bucket, 0) === count &&
    sum >= 0 &&
    Number.isFinite(sum);
  if (!sound) return;
  const value = { bounds, bucketCounts, count, sum };
  if (point.name === METRIC.peerRtt.name) report.peerRtt = value;
  if (point.name !== METRIC.requestDuration.name) return;
  const outcome = labelOf(point, ATTR.outcome);
  if (outcome === undefined) return;
  const before = report.requests.get(outcome);
  if (before === undefined) {
    if (report.requests.size < MAX_LABEL_VALUES) report.requests.set(outcome, value);
  } else if (sameBounds(before, value)) report.requests.set(outcome, added(before, value));
}

export function sameBounds(a: HistogramValue, b: HistogramValue): boolean {
  return a.bounds.length === b.bounds.length && a.bounds.every((bound, index) => bound === b.bounds[index]);
}

/** Adds two histograms with the same bounds. */
export function added(a: HistogramValue, b: HistogramValue): HistogramValue {
  return {
    bounds: a.bounds,
    bucketCounts: a.bucketCounts.map((count, index) => count + (b.bucketCounts[index] ?? 0)),
    sum: a.sum + b.sum,
    count: a.count + b.count,
  };
}
