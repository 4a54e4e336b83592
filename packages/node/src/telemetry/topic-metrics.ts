/**
 * Exports OpenTelemetry metrics about the topics on a node's disk. A node that stores no topics sends none of these
 * metrics.
 */
import { reportOfFigures, type TopicFigures } from "@meshwork/protocol";
import { ATTR, METRIC, type Telemetry } from "@meshwork/telemetry";

/**
 * Only this many of the largest topics are reported, because each topic's name becomes a metric label and so adds more
 * time series.
 */
const MAX_TOPICS = 32;
const MAX_GROUPS = 32;

export function observeTopics({ meter }: Telemetry, read: () => Promise<readonly TopicFigures[]>): void {
  const gauge = (definition: { name: string; unit: string; description: string }) =>
    meter.createObservableGauge(definition.name, definition);
  const instruments = {
    events: gauge(METRIC.topicEvents),
    bytes: gauge(METRIC.topicBytes),
    waiting: gauge(METRIC.topicWaiting),
    waitingAge: gauge(METRIC.topicWaitingAge),
    ownShare: gauge(METRIC.topicOwnShare),
    lateReaders: gauge(METRIC.topicLateReaders),
    readerBehind: gauge(METRIC.topicReaderBehind),
    readerDelay: gauge(METRIC.topicReaderDelay),
    damagedFiles: gauge(METRIC.topicDamagedFiles),
    missing: gauge(METRIC.topicMissing),
    scrubAge: gauge(METRIC.scrubAge),
    scrubFindings: gauge(METRIC.scrubFindings),
    archiveScrubAge: gauge(METRIC.archiveScrubAge),
    archiveObjects: gauge(METRIC.archiveObjects),
    archiveBytes: gauge(METRIC.archiveBytes),
    archiveWaiting: gauge(METRIC.archiveWaiting),
    archiveDamagedObjects: gauge(METRIC.archiveDamagedObjects),
    archiveFailingSeconds: gauge(METRIC.archiveFailingSeconds),
    archiveOtherOwner: gauge(METRIC.archiveOtherOwner),
    groupDone: gauge(METRIC.groupDone),
    groupRunning: gauge(METRIC.groupRunning),
    groupWaiting: gauge(METRIC.groupWaiting),
    groupFailed: gauge(METRIC.groupFailed),
    groupPrograms: gauge(METRIC.groupPrograms),
    groupStandstill: gauge(METRIC.groupStandstill),
  };
  meter.addBatchObservableCallback(async (observer) => {
    const observerOf = (attributes: Record<string, string>) => (name: keyof typeof instruments, value?: number) => {
      if (value !== undefined) observer.observe(instruments[name], value, attributes);
    };
    for (const figures of (await read()).slice(0, MAX_TOPICS)) {
      const report = reportOfFigures(figures);
      const attributes = { [ATTR.topic]: figures.topic };
      const ofTopic = observerOf(attributes);
      ofTopic("bytes", report.bytes);
      ofTopic("damagedFiles", report.damagedFiles);
      ofTopic("missing", report.missing);
      ofTopic("events", report.events);
      ofTopic("lateReaders", report.lateReaders);
      ofTopic("waiting", report.waiting);
      ofTopic("waitingAge", report.waitingSeconds);
      ofTopic("ownShare", report.ownShare);
      ofTopic("scrubAge", report.scrubAgeSeconds);
      ofTopic("scrubFindings", report.scrubFindings);
      ofTopic("archiveScrubAge", report.archiveScrubAgeSeconds);
      ofTopic("archiveObjects", report.archiveObjects);
      ofTopic("archiveBytes", report.archiveBytes);
      ofTopic("archiveWaiting", report.archiveWaiting);
      ofTopic("archiveDamagedObjects", report.archiveDamagedObjects);
      ofTopic("archiveFailingSeconds", report.archiveFailingSeconds);
      ofTopic("archiveOtherOwner", report.archiveOtherOwner);
      for (const [name, reader] of report.readers ?? []) {
        const ofReader = observerOf({ ...attributes, [ATTR.reader]: name });
        ofReader("readerBehind", reader.behind);
        ofReader("readerDelay", reader.delaySeconds);
      }
      for (const [name, group] of [...(report.groups ?? [])].slice(0, MAX_GROUPS)) {
        const ofGroup = observerOf({ ...attributes, [ATTR.group]: name });
        ofGroup("groupDone", group.done);
        ofGroup("groupRunning", group.running);
        ofGroup("groupWaiting", group.waiting);
        ofGroup("groupFailed", group.failed);
        ofGroup("groupPrograms", group.programs);
        ofGroup("groupStandstill", group.standstillSeconds);
      }
    }
  }, Object.values(instruments));
}
