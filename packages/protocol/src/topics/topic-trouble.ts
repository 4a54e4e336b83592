/**
 * Pure functions that decide which topics and groups may need an alert. A node lists those first, so that they are not
 * cut off when a list reaches its limit.
 */
import { standstillMs } from "./group-progress.js";
import { reportOfFigures } from "./topic-report.js";
import { type GroupFigures, MAX_FIGURES, type TopicFigures } from "./topic-streams.js";

/**
 * A topic may need an alert above these thresholds: a delay, and the fraction of a writer's size limit that is used
 * while events wait for a keeper. No alert rule of the console has lower thresholds.
 */
const DELAY_MS = 300_000;
const OWN_SHARE = 0.8;

export const isGroupTroubled = (group: GroupFigures): boolean =>
  group.failed > 0 || group.isLate === true || standstillMs(group) > DELAY_MS;

export function isTopicTroubled(figures: TopicFigures): boolean {
  const { damagedFiles, waitingMs = 0, readers, groups = [], archive } = figures;
  return (
    damagedFiles > 0 ||
    archive?.error !== undefined ||
    (archive?.damagedObjects ?? 0) > 0 ||
    waitingMs > DELAY_MS ||
    (reportOfFigures(figures).ownShare ?? 0) > OWN_SHARE ||
    readers.some(({ isLate, isConstant, behindMs = 0 }) => isLate || (isConstant && behindMs > DELAY_MS)) ||
    groups.some(isGroupTroubled)
  );
}

/**
 * Whether a truncated list may have omitted topics or groups that need an alert. A node sorts such entries to the
 * front, so some may be missing only if the last listed entry still needs an alert. Earlier versions do not sort, so
 * any list that they have truncated may hide such entries.
 */
export function mayHideTrouble(topics: readonly TopicFigures[]): boolean {
  if (topics.length >= MAX_FIGURES.topics && topics.at(-1)!.isTroubled !== false) return true;
  return topics.some(
    ({ groups = [], isTroubled }) =>
      groups.length >= MAX_FIGURES.groups && (isTroubled === undefined || isGroupTroubled(groups.at(-1)!)),
  );
}
