/** Turns a writer's answer into its next watermark. */
import { attempt } from "@meshwork/base";
import { Position, positionToText } from "@meshwork/log";
import { allUndated, endIn, type LogEnd } from "./log-end.js";
import { MAX_END_CHARS, type Watermark } from "./records.js";

/** `isStored` says whether a keeper has the answer's events. Returns undefined if the known watermark stays. */
export function markAfter(
  known: Watermark | undefined,
  answer: LogEnd & { readonly isLast?: boolean },
  isStored: boolean,
): Watermark | undefined {
  const { askedMs, untilMs, isLast, devices } = answer;
  const undated = allUndated(answer.undated, known?.undated);
  if (!isStored) return known ? undefined : { untilMs: 0, end: positionToText(answer.end), undated };
  // An open device goes on making events while its node is off.
  const stoppedMs = isLast && (devices?.named.every(({ isClosed }) => isClosed) ?? true) ? askedMs : undefined;
  const mark = { untilMs, stoppedMs, end: positionToText(answer.end), undated, devices };
  if (known === undefined || untilMs >= known.untilMs) return mark;
  // A node forgets the reports of its devices when it restarts, but what they have delivered stays delivered.
  const earlier = devices && attempt(() => endIn(known.end));
  if (earlier === undefined) return undefined;
  const both = new Position();
  for (const each of [earlier, answer.end]) both.merge(each);
  const end = positionToText(both);
  return end.length > MAX_END_CHARS ? undefined : { ...mark, untilMs: known.untilMs, end };
}

/** Whether a watermark is worth a record. A check can ask all night about a device that is switched off. */
export function isNews(mark: Watermark, stored: Watermark | undefined): boolean {
  const gistOf = ({ untilMs, stoppedMs, undated, devices }: Watermark): string =>
    JSON.stringify([untilMs, stoppedMs, undated, Math.floor((devices?.openUntilMs ?? 0) / 60_000), devices?.named[0]]);
  return mark.devices === undefined || stored === undefined || gistOf(mark) !== gistOf(stored);
}
