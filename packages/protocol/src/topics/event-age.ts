/**
 * An event that has waited on a device carries its age in a header: `<age in ms> <topic> [<earliest Unix time>]`. An age
 * stays true when the node later corrects the event's `time`. It holds only in the named topic, because a derived event
 * or a dead letter copies the headers, but has a time of its own.
 */
export const AGE_HEADER = "mesh-age";

export interface EventAge {
  readonly ageMs: number;
  /** The event was not made before this Unix time, whatever its age says. */
  readonly earliestMs?: number | undefined;
}

const AGE = /^(\d{1,15}) (\S+)(?: (\d{1,15}))?$/;

/** A linked mesh knows a topic under a name with a prefix. */
const bareName = (topic: string): string => topic.slice(topic.lastIndexOf("/") + 1);

export const ageHeaderOf = (topic: string, { ageMs, earliestMs }: EventAge): string =>
  `${ageMs} ${bareName(topic)}${earliestMs === undefined ? "" : ` ${earliestMs}`}`;

/** Returns an event's field `at`, which is never after its `time`. Returns undefined if the event has no age. */
export function madeAtOf(
  topic: string,
  timeMs: number,
  headers: Readonly<Record<string, string>> | undefined,
): number | undefined {
  const header = headers?.[AGE_HEADER];
  if (header === undefined) return undefined;
  const [, ageMs, named, earliestMs] = AGE.exec(header) ?? [];
  if (named !== bareName(topic)) return undefined;
  // An earliest time after the append comes from a wrong clock.
  return Math.max(timeMs - Number(ageMs), Number(earliestMs) <= timeMs ? Number(earliestMs) : 0);
}
