/**
 * Converts the data points of an OTLP metrics request into one report per node. `GET /metrics` serves the figures of
 * these reports. If this console is a node's telemetry collector, the node pushes a report once a minute
 * (OTEL_METRIC_EXPORT_INTERVAL), whether or not anybody calls `GET /metrics`.
 *
 * Anyone with the console's telemetry token can send a report. This file therefore limits the number and length of the
 * points' attribute values, and validates the sender's id and names. Points of unknown metrics are ignored.
 */

import type { NodeStats } from "@meshwork/node";
import type { GroupReport, ReaderReport, TopicReport } from "@meshwork/protocol";
import { parseKeptName } from "@meshwork/protocol";
import { ATTR, METRIC } from "@meshwork/telemetry";
import type { IntakePoint } from "@meshwork/telemetry/intake";
import { NAME_PATTERN } from "../schemas/schema-parts.js";
import type { HistogramValue } from "../metrics/exposition.js";

export type FrameTotals = NodeStats["frames"][string];

interface NodeFigures {
  cpuUsedCores?: number;
  cpuBudgetCores?: number;
  memoryUsedBytes?: number;
  memoryBudgetBytes?: number;
  activePeers?: number;
  connections?: number;
  /**
   * How many of the node's connections have been replaced by another connection to the same peer. They stay open only
   * until their streams have finished.
   */
  replacedConnections?: number;
  /** The number of connected nodes. */
  peers?: number;
  /** How many members the node suspects, over all its meshes. */
  suspected?: number;
  /** The 99th percentile of the event loop's delay since the previous report. */
  loopDelaySeconds?: number;
  exportedSpans?: number;
  droppedSpans?: number;
  diskFreeBytes?: number;
  diskSizeBytes?: number;
  probeFailures?: number;
  relayClients?: number;
  relayBytes?: number;
  relayDropped?: number;
  relayRefused?: number;
  mqttClients?: number;
  mqttBehind?: number;
  mqttWaitingBytes?: number;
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
  readonly frames: Map<string, FrameTotals>;
  /** Opened connections, by direction. */
  readonly opened: Map<string, number>;
  /** Closed connections, by reason. */
  readonly closed: Map<string, number>;
  /** How many messages arrived at a full queue, by the queue's name. */
  readonly overflows: Map<string, number>;
  /** Connected peers by kind of path. */
  readonly paths: Map<string, number>;
  /** The durations of requests, by outcome. */
  readonly requests: Map<string, HistogramValue>;
  readonly directory: { readonly mesh: string; readonly state: string; readonly entries: number }[];
  /** The figures of each topic that the node stores on its disk, by the topic's name. */
  readonly topics: Map<string, TopicReport>;
}

/**
 * The maximum number of distinct values that one attribute of a metric may have in a node's report. Nodes of this
 * version send at most 15.
 */
const MAX_LABEL_VALUES = 32;
const MAX_LABEL_CHARS = 64;
const MAX_BUCKETS = 64;
const NODE_ID = /^[0-9a-f]{64}$/;
const ACTIVE_VIEWS = "active";
const SUSPECTED = "directorySuspected";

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
  const maps = { frames: new Map(), opened: new Map(), closed: new Map(), paths: new Map(), overflows: new Map() };
  return {
    id,
    mesh,
    type,
    startedAtMs: 0,
    madeAtMs: 0,
    ...maps,
    requests: new Map(),
    directory: [],
    topics: new Map(),
  };
}

function take(report: NodeReport, point: IntakePoint): void {
  report.madeAtMs = Math.max(report.madeAtMs, point.timeMs);
  if (point.kind !== "gauge" && point.temporality !== CUMULATIVE) return;
  if (point.histogram !== undefined) {
    takeHistogram(report, point, point.histogram);
    return;
  }
  const { value } = point;
  if (value === undefined || !(value >= 0) || value === Number.POSITIVE_INFINITY) return;
  if (point.monotonic && (report.startedAtMs === 0 || point.startMs < report.startedAtMs))
    report.startedAtMs = point.startMs;
  TAKERS.get(point.name)?.(report, value, point);
}

/** OTLP's value for cumulative counters. */
const CUMULATIVE = 2;

/**
 * Nodes report the sizes of their internal collections. The size of each collection in this list is stored in the
 * `NodeReport` field of the same name.
 */
const COLLECTIONS = [
  "connections",
  "replacedConnections",
  "peers",
  "mqttClients",
  "mqttBehind",
  "mqttWaitingBytes",
] as const;

type Taker = (report: NodeReport, value: number, point: IntakePoint) => void;

/**
 * For each metric name, the function that stores a data point of that metric in a node's report. This is a Map because
 * metric names are untrusted: in a plain object, the name `constructor` would find an inherited property.
 */
const TAKERS: ReadonlyMap<string, Taker> = new Map<string, Taker>(
  Object.entries({
    [METRIC.framesSent.name]: frames("sent"),
    [METRIC.framesReceived.name]: frames("received"),
    [METRIC.bytesSent.name]: frames("sentBytes"),
    [METRIC.bytesReceived.name]: frames("receivedBytes"),
    [METRIC.connectionsOpened.name]: (report, value, point) => sum(report.opened, point, ATTR.direction, value),
    [METRIC.connectionsClosed.name]: (report, value, point) => sum(report.closed, point, ATTR.reason, value),
    [METRIC.connections.name]: (report, value, point) => sum(report.paths, point, ATTR.path, value),
    [METRIC.queueOverflows.name]: (report, value, point) => sum(report.overflows, point, ATTR.collection, value),
    [METRIC.diskFree.name]: set("diskFreeBytes"),
    [METRIC.diskSize.name]: set("diskSizeBytes"),
    [METRIC.topicEvents.name]: topic("events"),
    [METRIC.topicBytes.name]: topic("bytes"),
    [METRIC.topicWaiting.name]: topic("waiting"),
    [METRIC.topicWaitingAge.name]: topic("waitingSeconds"),
    [METRIC.topicOwnShare.name]: topic("ownShare"),
    [METRIC.topicLateReaders.name]: topic("lateReaders"),
    [METRIC.topicDamagedFiles.name]: topic("damagedFiles"),
    [METRIC.topicMissing.name]: topic("missing"),
    [METRIC.scrubAge.name]: topic("scrubAgeSeconds"),
    [METRIC.scrubFindings.name]: topic("scrubFindings"),
    [METRIC.archiveScrubAge.name]: topic("archiveScrubAgeSeconds"),
    [METRIC.archiveObjects.name]: topic("archiveObjects"),
    [METRIC.archiveBytes.name]: topic("archiveBytes"),
    [METRIC.archiveWaiting.name]: topic("archiveWaiting"),
    [METRIC.archiveDamagedObjects.name]: topic("archiveDamagedObjects"),
    [METRIC.archiveFailingSeconds.name]: topic("archiveFailingSeconds"),
    [METRIC.archiveOtherOwner.name]: topic("archiveOtherOwner"),
    [METRIC.topicReaderBehind.name]: reader("behind"),
    [METRIC.topicReaderDelay.name]: reader("delaySeconds"),
    [METRIC.groupDone.name]: group("done"),
    [METRIC.groupRunning.name]: group("running"),
    [METRIC.groupWaiting.name]: group("waiting"),
    [METRIC.groupFailed.name]: group("failed"),
    [METRIC.groupPrograms.name]: group("programs"),
    [METRIC.groupStandstill.name]: group("standstillSeconds"),
    [METRIC.relayClients.name]: set("relayClients"),
    [METRIC.relayBytes.name]: set("relayBytes"),
    [METRIC.relayDropped.name]: set("relayDropped"),
    [METRIC.relayRefused.name]: set("relayRefused"),
    [METRIC.eventLoopDelay.name]: (report, value, point) => {
      report.loopDelaySeconds = value;
      report.loopReason = labelOf(point, ATTR.reason);
    },
    [METRIC.cpuUsed.name]: set("cpuUsedCores"),
    [METRIC.cpuBudget.name]: set("cpuBudgetCores"),
    [METRIC.memoryUsed.name]: set("memoryUsedBytes"),
    [METRIC.memoryBudget.name]: set("memoryBudgetBytes"),
    [METRIC.spansExported.name]: add("exportedSpans"),
    [METRIC.spansDropped.name]: add("droppedSpans"),
    [METRIC.probeFailures.name]: add("probeFailures"),
    [METRIC.collectionSize.name]: (report, value, point) => {
      const collection = point.attributes[ATTR.collection];
      if (collection === ACTIVE_VIEWS) report.activePeers = value;
      if (collection === SUSPECTED) report.suspected = value;
      const known = COLLECTIONS.find((name) => name === collection);
      if (known !== undefined) report[known] = value;
    },
    [METRIC.directoryNodes.name]: (report, value, point) => {
      const [mesh, state] = [labelOf(point, ATTR.meshId), labelOf(point, ATTR.nodeState)];
      if (mesh === undefined || state === undefined || report.directory.length >= MAX_LABEL_VALUES) return;
      if (report.directory.some((row) => row.mesh === mesh && row.state === state)) return;
      report.directory.push({ mesh, state, entries: value });
    },
  }),
);

function set(figure: keyof NodeFigures): Taker {
  return (report, value) => {
    report[figure] = value;
  };
}

function topic(figure: Exclude<keyof TopicReport, "readers" | "groups">): Taker {
  return (report, value, point) => changeTopic(report, point, () => ({ [figure]: value }));
}

function reader(figure: keyof ReaderReport): Taker {
  return (report, value, point) =>
    changeTopic(report, point, ({ readers }) => {
      return { readers: withFigure<ReaderReport>(readers, labelOf(point, ATTR.reader), { [figure]: value }) };
    });
}

function group(figure: keyof GroupReport): Taker {
  return (report, value, point) =>
    changeTopic(report, point, ({ groups }) => {
      return { groups: withFigure<GroupReport>(groups, labelOf(point, ATTR.group), { [figure]: value }) };
    });
}

function withFigure<T>(known: ReadonlyMap<string, T> = new Map(), name: string | undefined, figure: T) {
  if (name === undefined || (!known.has(name) && known.size >= MAX_LABEL_VALUES)) return known;
  return new Map([...known, [name, { ...known.get(name), ...figure }]]);
}

function changeTopic(report: NodeReport, point: IntakePoint, change: (topic: TopicReport) => TopicReport): void {
  const name = point.attributes[ATTR.topic];
  if (typeof name !== "string" || parseKeptName(name) === undefined) return;
  if (!report.topics.has(name) && report.topics.size >= MAX_LABEL_VALUES) return;
  const known = report.topics.get(name) ?? {};
  report.topics.set(name, { ...known, ...change(known) });
}

/**
 * Returns a function that adds the value of a counter's data point to `report[figure]`. The figure thus becomes the sum
 * of all the counter's points, whatever their attributes.
 */
function add(figure: keyof NodeFigures): Taker {
  return (report, value) => {
    report[figure] = (report[figure] ?? 0) + value;
  };
}

function frames(field: keyof FrameTotals) {
  return (report: NodeReport, value: number, point: IntakePoint): void => {
    const kind = labelOf(point, ATTR.operation);
    if (kind === undefined) return;
    let totals = report.frames.get(kind);
    if (totals === undefined) {
      if (report.frames.size >= MAX_LABEL_VALUES) return;
      totals = { sent: 0, received: 0, sentBytes: 0, receivedBytes: 0 };
      report.frames.set(kind, totals);
    }
    totals[field] = value;
  };
}

function sum(into: Map<string, number>, point: IntakePoint, key: string, value: number): void {
  const label = labelOf(point, key);
  if (label === undefined || (!into.has(label) && into.size >= MAX_LABEL_VALUES)) return;
  into.set(label, (into.get(label) ?? 0) + value);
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

export function sumOf(values: Iterable<number>): number {
  let sum = 0;
  for (const value of values) sum += value;
  return sum;
}
