/** Pure functions that put the result of a completeness check into words. */
import type { Overview, TopicPulse } from "@meshwork/console/api-types";
import { countedText, countText, dayStartMs, shortName, UNKNOWN, untilText } from "../format/texts.js";
import type { Tone, Total } from "../parts/page.js";

type Completeness = NonNullable<TopicPulse["completeness"]>;

/** In a small mesh without leaves, a topic is complete up to a time that is at most this old. */
const USUAL_LAG_MS = 60_000;
const MAX_NAMED = 3;
const LIST = new Intl.ListFormat("en-GB");

const titleOf = ({ name, label }: { readonly name: string; readonly label: string | null }): string =>
  label ?? shortName(name);

/** While a roster's keeper does not answer, the console knows neither all topics nor all groups. */
export const isKeeperMissing = ({ rosters }: Overview): boolean => rosters.some(({ state }) => state === "unknown");

const hasNoEvents = ({ untilMs, writers, awaited, isLost }: Completeness): boolean =>
  untilMs === null && writers + awaited === 0 && !isLost;

/** Answers "is yesterday complete?" in the user's time zone. */
export function yesterdayOf(completeness: Completeness, nowMs: number): [Tone | undefined, string] {
  const { untilMs, isLost, lostEvents, awaited } = completeness;
  if (isLost) return ["bad", lostEvents > 0 ? `${countedText(lostEvents, "event")} lost` : "Events are lost"];
  if (hasNoEvents(completeness)) return [undefined, "No events yet"];
  if ((untilMs ?? 0) >= dayStartMs(nowMs)) return ["good", "Yesterday is complete"];
  if ((completeness.unconfirmedUntilMs ?? 0) >= dayStartMs(nowMs))
    return ["warn", "Not confirmed while a keeper is missing"];
  if (awaited === 0) return [undefined, "Yesterday is not confirmed yet"];
  return ["warn", "Yesterday is incomplete"];
}

/** Whether the time is old only because the keeper asks the online sites now and then. */
export const lagsByRoutine = ({ untilMs, awaited }: Completeness, nowMs: number): boolean =>
  untilMs !== null && awaited === 0 && nowMs - untilMs > USUAL_LAG_MS;

/** Returns the time that the page shows for a topic. */
export const shownUntilMs = ({ untilMs, unconfirmedUntilMs }: Completeness): number | null =>
  untilMs ?? unconfirmedUntilMs;

/**
 * Sums up the topics by the one that is furthest behind. A topic without events does not count. A topic that no keeper
 * can check is named, and does not hide the time of the other topics.
 */
export function completeTotalOf(pulses: readonly TopicPulse[], nowMs: number): Total {
  const label = "Complete until";
  const unchecked = pulses.find(({ completeness, why }) => completeness === null && why === null);
  if (unchecked !== undefined) return [label, UNKNOWN, false, `${unchecked.topic} is not checked yet`];
  const failed = pulses.flatMap(({ topic, completeness }) => (completeness === null ? topic : []));
  const checked = pulses
    .flatMap(({ topic, completeness }) =>
      completeness && !hasNoEvents(completeness) ? { topic, ...completeness } : [],
    )
    .sort(
      (one, other) =>
        Number(other.isLost) - Number(one.isLost) || (shownUntilMs(one) ?? 0) - (shownUntilMs(other) ?? 0),
    );
  const [last] = checked;
  if (last === undefined)
    return failed.length > 0
      ? [label, UNKNOWN, "warn", `${failed.join(", ")} cannot be checked`]
      : [label, UNKNOWN, false, "no events yet"];
  const [[tone, verdict], [site], untilMs] = [yesterdayOf(last, nowMs), last.waitsFor, shownUntilMs(last)];
  const doubts = [
    ...(checked.some(({ unconfirmedUntilMs }) => unconfirmedUntilMs !== null) ? ["not confirmed"] : []),
    ...(failed.length > 0 ? [`without ${failed.join(", ")}, which cannot be checked`] : []),
  ];
  const notes = [...doubts, ...(site ? [`${last.topic} waits for ${titleOf(site)}`] : [])];
  const uncounted = checked.find(({ notCounted }) => notCounted.count > 0)?.notCounted;
  return [
    label,
    untilMs === null ? UNKNOWN : untilText(untilMs, nowMs),
    tone === "bad" ? tone : (tone === "warn" || doubts.length > 0) && "warn",
    (notes.join("; ") || verdict.toLowerCase()) + (uncounted ? `; ${notCountedText(uncounted)}` : ""),
  ];
}

/** Names some of `count` offline sites, and says that they are not counted. */
export function notCountedText({ count, sites }: Completeness["notCounted"]): string {
  const names = sites.slice(0, MAX_NAMED).map(titleOf);
  const more = count > names.length ? [countedText(count - names.length, "more site")] : [];
  return `${LIST.format([...names, ...more])} ${count === 1 ? "is" : "are"} offline and not counted`;
}

/** Returns the offline sites of all meshes. The console cannot ask them how many events wait there. */
export function offlineSitesOf(meshes: Overview["meshes"]): Completeness["notCounted"] {
  return {
    count: meshes.reduce((sum, { listed, online }) => sum + listed - online, 0),
    sites: meshes.flatMap(({ sites, keepers }) => [...sites, ...keepers]).filter(({ state }) => state !== "present"),
  };
}

/** Says how many of a topic's writers have delivered all their events. */
export function deliveredText(complete: number, writers: number): string {
  if (writers === 1) return `The only writer has ${complete === 1 ? "" : "not "}delivered everything`;
  return `${countText(complete)} of ${countedText(writers, "writer")} ${complete === 1 ? "has" : "have"} delivered everything`;
}
