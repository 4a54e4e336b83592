/** The node's OpenTelemetry metrics. Most are read from existing counters at export time. No label contains a node id. */
import { ATTR, METRIC, type Telemetry } from "@meshwork/telemetry";
import type { Transport } from "@meshwork/transport";
import type { Attributes, Observable } from "@opentelemetry/api";
import type { NodeStats } from "../api/types.js";
import type { Swarm } from "../config/meshes.js";
import type { Directories } from "../directory/directories.js";
import type { NodeStatsSource } from "../stats/node-stats.js";

interface Definition {
  readonly name: string;
  readonly unit: string;
  readonly description: string;
}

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

/** Each of these counters exports one field of `NodeStats`. If the field is undefined, the counter is not exported. */
const COUNTERS: readonly (readonly [Definition, (figures: NodeStats) => number | undefined])[] = [
  [METRIC.relayBytes, ({ relay }) => relay?.bytes],
  [METRIC.relayDropped, ({ relay }) => relay?.droppedDatagrams],
  [METRIC.relayRefused, ({ relay }) => relay?.refusedClients],
];
const GAUGES: typeof COUNTERS = [
  [METRIC.relayClients, ({ relay }) => relay?.clients],
  [METRIC.diskFree, ({ disk }) => disk?.freeBytes],
  [METRIC.diskSize, ({ disk }) => disk?.sizeBytes],
  [METRIC.cpuBudget, ({ cpuBudgetCores }) => cpuBudgetCores],
  [METRIC.memoryBudget, ({ ramBudgetBytes }) => ramBudgetBytes],
  [METRIC.cpuUsed, ({ cpuUsedCores }) => cpuUsedCores],
  [METRIC.memoryUsed, ({ ramUsedBytes }) => ramUsedBytes],
];

/** Returns the functions that record the duration of each request and round trip. */
export function callMetrics({ meter }: Telemetry) {
  const histogram = (definition: Definition) =>
    meter.createHistogram(definition.name, { ...definition, advice: { explicitBucketBoundaries: SECONDS_BOUNDS } });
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
  const counter = (definition: Definition) => meter.createObservableCounter(definition.name, definition);
  const gauge = (definition: Definition) => meter.createObservableGauge(definition.name, definition);
  const instruments = {
    framesSent: counter(METRIC.framesSent),
    framesReceived: counter(METRIC.framesReceived),
    bytesSent: counter(METRIC.bytesSent),
    bytesReceived: counter(METRIC.bytesReceived),
    opened: counter(METRIC.connectionsOpened),
    closed: counter(METRIC.connectionsClosed),
    probeFailures: counter(METRIC.probeFailures),
    connections: gauge(METRIC.connections),
    directory: gauge(METRIC.directoryNodes),
    collection: gauge(METRIC.collectionSize),
    overflows: counter(METRIC.queueOverflows),
    loopDelay: gauge(METRIC.eventLoopDelay),
  };
  const single = [
    ...COUNTERS.map(([definition, read]) => [counter(definition), read] as const),
    ...GAUGES.map(([definition, read]) => [gauge(definition), read] as const),
  ];
  const observed = [...Object.values(instruments), ...single.map(([instrument]) => instrument)];
  meter.addBatchObservableCallback((observer) => {
    const observe = (instrument: Observable, value: number, attributes: Attributes = {}) =>
      observer.observe(instrument, value, attributes);
    const figures = stats.read();
    for (const [instrument, read] of single) {
      const value = read(figures);
      if (value !== undefined) observe(instrument, value);
    }
    for (const [kind, frames] of Object.entries(figures.frames)) {
      const attributes = { [ATTR.operation]: kind };
      observe(instruments.framesSent, frames.sent, attributes);
      observe(instruments.framesReceived, frames.received, attributes);
      observe(instruments.bytesSent, frames.sentBytes, attributes);
      observe(instruments.bytesReceived, frames.receivedBytes, attributes);
    }
    for (const [direction, opened] of Object.entries(transport.counters.connectionsOpened)) {
      observe(instruments.opened, opened, { [ATTR.direction]: direction });
    }
    for (const [reason, closed] of Object.entries(transport.counters.connectionsClosed)) {
      observe(instruments.closed, closed, { [ATTR.reason]: reason });
    }
    observe(instruments.probeFailures, transport.counters.pingsUnanswered);
    // Looking up whether a connection is direct or relayed takes 12 µs. That is cheap enough to do for every peer,
    // because metrics are exported only once a minute.
    const paths = transport.peers().map(({ path }) => path?.kind);
    for (const kind of ["direct", "relay"])
      observe(instruments.connections, paths.filter((path) => path === kind).length, { [ATTR.path]: kind });
    for (const { mesh } of swarms)
      observe(instruments.directory, directories.of(mesh)?.size ?? 0, {
        [ATTR.meshId]: mesh,
        [ATTR.nodeState]: "alive",
      });
    for (const [name, size] of Object.entries(figures.sizes))
      observe(instruments.collection, size, { [ATTR.collection]: name });
    for (const [name, count] of Object.entries(figures.overflows ?? {}))
      observe(instruments.overflows, count, { [ATTR.collection]: name });
    const delay = stats.reportedLoopDelay();
    if (delay !== undefined)
      observe(instruments.loopDelay, delay.p99Ms / 1_000, delay.because && { [ATTR.reason]: delay.because });
  }, observed);
}
