/** Turns the figures of a topic into what a node says about it in its metrics, so that the same rules judge both. */
import { readerName, standstillMs, type TopicFigures } from "@meshwork/protocol";
import type { TopicReport } from "../metrics/report.js";

export function reportOfFigures(figures: TopicFigures): TopicReport {
  const { keeps, events, bytes, maxBytes = bytes, waiting, waitingMs = 0, damagedFiles } = figures;
  if (!keeps) {
    const ownShare = waiting === 0 || maxBytes === 0 ? 0 : bytes / maxBytes;
    return { bytes, damagedFiles, waiting, waitingSeconds: waitingMs / 1_000, ownShare };
  }
  const { readers, groups = [] } = figures;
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
  return { bytes, damagedFiles, events, lateReaders, readers: new Map(ofReaders), groups: new Map(ofGroups) };
}
