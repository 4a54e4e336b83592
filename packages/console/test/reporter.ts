/** Sends a node's metrics to the console through the real exporter, with the same instruments as a node. */
import type { DiskFigures, RelayStats } from "@meshwork/node";
import { ATTR, createTelemetry, METRIC, type MetricDefinition } from "@meshwork/telemetry";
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
  /** How many messages arrived at a full queue, by the queue's name. */
  readonly overflows?: Readonly<Record<string, number>>;
  readonly disk?: DiskFigures;
  /** The topics that the node keeps, and the topics to which it only writes, by name. */
  readonly kept?: Readonly<Record<string, { readonly events: number; readonly lateReaders: number }>>;
  readonly written?: Readonly<Record<string, { readonly waiting: number; readonly waitingSeconds: number }>>;
  readonly directory?: Readonly<Record<string, number>>;
  readonly activePeers?: number;
  readonly suspected?: number;
  /**
   * The sizes of the node's in-memory collections, by name. They are reported in the same metric as `activePeers` and
   * `suspected`.
   */
  readonly sizes?: Readonly<Record<string, number>>;
  readonly cpuUsedCores?: number;
  readonly ramUsedBytes?: number;
}

const BOUNDS = [0.001, 0.01, 0.1];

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
  const observe = (
    definition: MetricDefinition,
    read: () => readonly (readonly [number, Record<string, string>])[],
  ) => {
    const make = definition.kind === "counter" ? "createObservableCounter" : "createObservableGauge";
    meter[make](definition.name, definition).addCallback((result) => {
      for (const [value, attributes] of read()) result.observe(value, attributes);
    });
  };
  const perKind = (index: 0 | 1 | 2 | 3) => () =>
    Object.entries(figures.frames ?? {}).map(([kind, counts]) => [counts[index], { [ATTR.operation]: kind }] as const);
  const by = (key: string, read: () => Readonly<Record<string, number>> | undefined) => () =>
    Object.entries(read() ?? {}).map(([label, value]) => [value, { [key]: label }] as const);
  const gauge = (read: () => number | undefined) => () => {
    const value = read();
    return value === undefined ? [] : [[value, {}] as const];
  };
  observe(METRIC.framesSent, perKind(0));
  observe(METRIC.framesReceived, perKind(1));
  observe(METRIC.bytesSent, perKind(2));
  observe(METRIC.bytesReceived, perKind(3));
  observe(
    METRIC.connectionsOpened,
    by(ATTR.direction, () => figures.opened),
  );
  observe(
    METRIC.connectionsClosed,
    by(ATTR.reason, () => figures.closed),
  );
  observe(
    METRIC.connections,
    by(ATTR.path, () => figures.paths),
  );
  observe(
    METRIC.queueOverflows,
    by(ATTR.collection, () => figures.overflows),
  );
  observe(
    METRIC.diskFree,
    gauge(() => figures.disk?.freeBytes),
  );
  observe(
    METRIC.diskSize,
    gauge(() => figures.disk?.sizeBytes),
  );
  const topics = (read: () => Readonly<Record<string, number | undefined>>) => () =>
    Object.entries(read()).flatMap(([topic, value]) =>
      value === undefined ? [] : [[value, { [ATTR.topic]: topic }] as const],
    );
  const ofAll = <T>(of: Readonly<Record<string, T>> | undefined, value: (topic: T) => number) =>
    Object.fromEntries(Object.entries(of ?? {}).map(([name, topic]) => [name, value(topic)]));
  const stored = () => ofAll({ ...figures.kept, ...figures.written }, () => 1);
  const archived = () => ofAll(figures.kept, () => 0);
  const of = [
    [METRIC.topicEvents, () => ofAll(figures.kept, ({ events }) => events)],
    [METRIC.topicLateReaders, () => ofAll(figures.kept, ({ lateReaders }) => lateReaders)],
    [METRIC.topicWaiting, () => ofAll(figures.written, ({ waiting }) => waiting)],
    [METRIC.topicWaitingAge, () => ofAll(figures.written, ({ waitingSeconds }) => waitingSeconds)],
    [METRIC.topicBytes, stored],
    [METRIC.topicDamagedFiles, stored],
    [METRIC.topicMissing, stored],
    [METRIC.scrubAge, stored],
    [METRIC.scrubFindings, stored],
    [METRIC.archiveScrubAge, archived],
    [METRIC.archiveObjects, archived],
    [METRIC.archiveBytes, archived],
    [METRIC.archiveWaiting, archived],
    [METRIC.archiveDamagedObjects, archived],
    [METRIC.archiveFailingSeconds, archived],
    [METRIC.archiveOtherOwner, archived],
  ] as const;
  for (const [metric, read] of of) observe(metric, topics(read));
  const ofReader = () =>
    Object.keys(figures.kept ?? {}).map((name) => [1, { [ATTR.topic]: name, [ATTR.reader]: "m.page.p1" }] as const);
  for (const metric of [METRIC.topicReaderBehind, METRIC.topicReaderDelay]) observe(metric, ofReader);
  const ofGroup = () =>
    Object.keys(figures.kept ?? {}).map((name) => [1, { [ATTR.topic]: name, [ATTR.group]: "fraud" }] as const);
  const { groupDone, groupRunning, groupWaiting, groupFailed, groupPrograms, groupStandstill } = METRIC;
  for (const metric of [groupDone, groupRunning, groupWaiting, groupFailed, groupPrograms, groupStandstill])
    observe(metric, ofGroup);
  const relayed = [
    [METRIC.relayClients, "clients"],
    [METRIC.relayBytes, "bytes"],
    [METRIC.relayDropped, "droppedDatagrams"],
    [METRIC.relayRefused, "refusedClients"],
  ] as const;
  for (const [metric, key] of relayed)
    observe(
      metric,
      gauge(() => figures.relay?.[key]),
    );
  observe(METRIC.directoryNodes, () =>
    Object.entries(figures.directory ?? {}).map(
      ([mesh, size]) => [size, { [ATTR.meshId]: mesh, [ATTR.nodeState]: "alive" }] as const,
    ),
  );
  observe(
    METRIC.collectionSize,
    by(ATTR.collection, () => {
      const { activePeers, suspected } = figures;
      return {
        ...(activePeers !== undefined && { active: activePeers }),
        ...(suspected !== undefined && { directorySuspected: suspected }),
        ...figures.sizes,
      };
    }),
  );
  observe(
    METRIC.cpuUsed,
    gauge(() => figures.cpuUsedCores),
  );
  observe(
    METRIC.cpuBudget,
    gauge(() => 2),
  );
  observe(
    METRIC.memoryUsed,
    gauge(() => figures.ramUsedBytes),
  );
  observe(
    METRIC.memoryBudget,
    gauge(() => 1e9),
  );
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
