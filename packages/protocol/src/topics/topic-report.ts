/**
 * A node's report on one topic. The node's metrics and the console's alerts both use this report, so they always agree.
 */
import { standstillMs } from "./group-progress.js";
import { readerName, type TopicFigures } from "./topic-streams.js";

export interface TopicReport {
  /**
   * The number of events that the node has stored, including those that it has since deleted. Undefined if the node
   * does not keep the topic.
   */
  events?: number;
  bytes?: number;
  waiting?: number;
  waitingSeconds?: number;
  ownShare?: number;
  lateReaders?: number;
  damagedFiles?: number;
  missing?: number;
  /** Undefined if the scrub is off. */
  scrubAgeSeconds?: number;
  archiveScrubAgeSeconds?: number;
  scrubFindings?: number;
  /** The `archive…` fields are undefined if the node does not archive the topic. */
  archiveObjects?: number;
  archiveBytes?: number;
  archiveWaiting?: number;
  archiveDamagedObjects?: number;
  archiveFailingSeconds?: number;
  /** 1 if the archive belongs to another mesh of the same name, and otherwise 0. */
  archiveOtherOwner?: number;
  /**
   * The readers that are expected to keep up with new events, by name. These readers have a live read open, or once had
   * one for at least a minute.
   */
  readers?: ReadonlyMap<string, ReaderReport>;
  groups?: ReadonlyMap<string, GroupReport>;
}

export interface ReaderReport {
  behind?: number;
  delaySeconds?: number;
}

export interface GroupReport {
  done?: number;
  running?: number;
  waiting?: number;
  failed?: number;
  programs?: number;
  standstillSeconds?: number;
}

export function reportOfFigures(figures: TopicFigures): TopicReport {
  const { keeps, events, bytes, maxBytes = bytes, waiting, waitingMs = 0, damagedFiles, missing = 0 } = figures;
  const { found, logs, objects } = figures.scrub ?? {};
  const ofScrub = {
    ...(found !== undefined && { scrubFindings: found }),
    ...(logs && { scrubAgeSeconds: logs.ageMs / 1_000 }),
    ...(objects && { archiveScrubAgeSeconds: objects.ageMs / 1_000 }),
  };
  if (!keeps) {
    // `ownShare` shows how close the writer is to refusing appends for lack of space. It is 0 if keepers have confirmed
    // all events, because the writer can then delete its own copies whenever it needs space.
    const ownShare = waiting === 0 || maxBytes === 0 ? 0 : bytes / maxBytes;
    return { ...ofScrub, bytes, damagedFiles, missing, waiting, waitingSeconds: waitingMs / 1_000, ownShare };
  }
  const { readers, groups = [], archive } = figures;
  const ofReaders = readers
    .filter(({ isConstant }) => isConstant)
    .map(
      (reader) =>
        [readerName(reader), { behind: reader.behind, delaySeconds: (reader.behindMs ?? 0) / 1_000 }] as const,
    );
  const ofGroups = groups
    .filter(({ kind }) => kind === "group")
    .map((group) => {
      const { name, done, running, waiting, failed, members: programs } = group;
      return [
        name,
        { done, running, waiting, failed, programs, standstillSeconds: standstillMs(group) / 1_000 },
      ] as const;
    });
  const lateReaders = [...readers, ...groups].filter(({ isLate }) => isLate).length;
  const ofArchive = archive && {
    archiveObjects: archive.objects,
    archiveBytes: archive.bytes,
    archiveWaiting: archive.waiting,
    archiveDamagedObjects: archive.damagedObjects,
    archiveFailingSeconds: (archive.failingMs ?? 0) / 1_000,
    archiveOtherOwner: Number(archive.hasOtherOwner === true),
  };
  return {
    ...ofArchive,
    ...ofScrub,
    bytes,
    damagedFiles,
    missing,
    events,
    lateReaders,
    readers: new Map(ofReaders),
    groups: new Map(ofGroups),
  };
}
