/**
 * Pure functions that decide which topics and groups may need an alert. When a node reports its statistics, it lists
 * these topics and groups first, so that they remain if the list is truncated.
 */
import { standstillMs } from "./group-progress.js";
import { type GroupFigures, MAX_FIGURES, type TopicFigures } from "./topic-streams.js";

/**
 * A topic may need an alert if it exceeds either of these thresholds. `DELAY_MS` is how long events may wait for a
 * keeper, a reader or a group. `OWN_SHARE` is how full a writer's log may be while it holds unconfirmed events, as a
 * fraction of the log's size limit. No alert rule of the console has a lower threshold.
 */
const DELAY_MS = 300_000;
const OWN_SHARE = 0.8;

/**
 * Returns how close a writer is to refusing appends for lack of space, or undefined for a keeper. The share is 0 if
 * keepers have confirmed all events, because the writer can then delete its own copies whenever it needs space.
 */
export function ownShareOf({ keeps, waiting, bytes, maxBytes = bytes }: TopicFigures): number | undefined {
  if (keeps) return undefined;
  return waiting === 0 || maxBytes === 0 ? 0 : bytes / maxBytes;
}

export const isGroupTroubled = (group: GroupFigures): boolean =>
  group.failed > 0 || group.isLate === true || standstillMs(group) > DELAY_MS;

export function isTopicTroubled(figures: TopicFigures): boolean {
  const { damagedFiles, waitingMs = 0, readers, groups = [], archive } = figures;
  return (
    damagedFiles > 0 ||
    figures.failingSinks !== undefined ||
    archive?.error !== undefined ||
    (archive?.damagedObjects ?? 0) > 0 ||
    waitingMs > DELAY_MS ||
    (ownShareOf(figures) ?? 0) > OWN_SHARE ||
    readers.some(({ isLate, isConstant, behindMs = 0 }) => isLate || (isConstant && behindMs > DELAY_MS)) ||
    groups.some(isGroupTroubled)
  );
}

/**
 * A node reports only a limited number of topics and groups. Returns whether its report may have omitted a troubled
 * one, which is one that may need an alert. A node sorts troubled entries to the front. If the last listed entry is not
 * troubled, no omitted entry is troubled either. Nodes of earlier versions do not sort, so any list that they have
 * truncated may hide troubled entries.
 */
export function mayHideTrouble(topics: readonly TopicFigures[]): boolean {
  if (topics.length >= MAX_FIGURES.topics && topics.at(-1)!.isTroubled !== false) return true;
  return topics.some(
    ({ groups = [], isTroubled }) =>
      groups.length >= MAX_FIGURES.groups && (isTroubled === undefined || isGroupTroubled(groups.at(-1)!)),
  );
}
