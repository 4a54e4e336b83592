/** Pure functions that say how long a topic's events stay. They never call a limit absent if it is only unknown. */
import type { TopicView } from "@meshwork/console/api-types";
import { ageText, bytesText, countedText, UNKNOWN } from "../format/texts.js";

type Keeper = TopicView["keepers"][number];

export const daysText = (days: number): string =>
  Number.isInteger(days)
    ? countedText(days, "day")
    : days > 2
      ? `${days.toFixed(1)} days`
      : ageText(Math.round(days * 864e5)).replace(/ 0 (min|s)$/, "");

/** Completes the sentence "This keeper keeps …". */
export function keptText({ terms, maxBytes, archive }: Keeper, rule: TopicView["rule"]): string {
  const size = maxBytes !== null && `at most ${bytesText(maxBytes)}${archive ? " on its disk" : ""}`;
  const listed = (...parts: (string | false)[]) => parts.filter(Boolean).join(", ");
  if (terms === undefined) {
    const days = rule?.days ? `at most ${daysText(rule.days)} (rule)` : false;
    return listed(days, size, "its version does not report its own limit in days");
  }
  const days = terms.days !== null && `${daysText(terms.days)}${terms.isByRule ? " (rule)" : ""}`;
  if (terms.compacts) return listed("the newest value of each key", days && `older values for ${days}`);
  return (
    listed(days, size, terms.deletesWhenFull && `${days || size ? "less if" : "everything, until"} the disk is full`) ||
    "everything"
  );
}

/** Returns the days for which at least one keeper keeps events. Null means no limit in days, and undefined unknown. */
export function keptDaysOf({ keepers, rule, compacts }: TopicView): number | null | undefined {
  const days = keepers.map(({ terms }) => (terms?.compacts ? null : terms?.days));
  if (days.includes(null)) return null;
  if (days.length === 0 || days.includes(undefined)) return compacts ? null : (rule?.days ?? undefined);
  return Math.max(...(days as number[]));
}

/** Says in a few words what the keeper with the widest limits keeps. */
export function briefKeptText(topic: TopicView): string {
  const { keepers } = topic;
  const days = keptDaysOf(topic);
  if (topic.compacts && keepers.every(({ terms }) => terms?.compacts !== false)) return "newest values";
  const whole = keepers.filter(({ terms }) => !terms?.compacts);
  const bytes = Math.max(0, ...whole.map(({ maxBytes, archive }) => (archive ? Infinity : (maxBytes ?? Infinity))));
  const limits = [typeof days === "number" && daysText(days), bytes > 0 && bytes < Infinity && bytesText(bytes)];
  if (limits.some(Boolean)) return limits.filter(Boolean).join(" or ");
  if (days === undefined) return UNKNOWN;
  const isForever = whole.some(
    ({ terms, maxBytes, archive }) =>
      terms?.days === null && (archive || (maxBytes === null && !terms.deletesWhenFull)),
  );
  return isForever
    ? "no limit"
    : whole.every(({ terms }) => terms?.deletesWhenFull)
      ? "until the disk is full"
      : "depends on the keeper";
}
