/**
 * Writes a report on missing events. It lists their writers, the disks that have or had them, and the faults since they
 * were appended.
 */
import { type Events, has } from "./events.js";
import type { Journal } from "./journal.js";
import type { Member } from "./member.js";

/**
 * The report covers at most this many writer processes, and explains only the first missing event of each. Further
 * missing events usually have the same cause.
 */
const MAX_EVENTS = 5;
const MAX_ENTRIES = 60;

/** Returns a report on the missing events. `disks` holds the events that each member has now. */
export function explain(
  missing: Events,
  members: readonly Member[],
  disks: ReadonlyMap<Member, Events>,
  { entries, timeOf, lineOf }: Journal,
): string {
  const lines: string[] = [];
  let sinceMs = Number.POSITIVE_INFINITY;
  for (const [life, [range]] of [...missing].slice(0, MAX_EVENTS)) {
    const [n] = range!;
    const writer = members.find(({ name }) => name === life.split(".")[0])!;
    const appended = writer.appended.find(life, n);
    lines.push(
      `${life}/${n}, the event ${n} of ${life}: ${appended === undefined ? "not confirmed" : outcomeOf(appended)}`,
    );
    const holders = [...disks].filter(([, events]) => has(events, life, n)).map(([{ name }]) => name);
    lines.push(`  on the disks of: ${holders.join(", ") || "nobody"}`);
    for (const { atMs, text, had } of entries)
      if (had !== undefined && has(had, life, n)) lines.push(`  until ${timeOf(atMs)}, when ${text}`);
    sinceMs = Math.min(sinceMs, appended?.askedAtMs ?? 0);
  }
  const since = entries.filter(({ atMs }) => atMs >= sinceMs);
  lines.push(
    `since the first of them (all ${since.length} lines are in faults.txt):`,
    ...since.slice(0, MAX_ENTRIES).map(lineOf),
  );
  return lines.join("\n");

  function outcomeOf({ askedAtMs, atMs, copies, error }: NonNullable<ReturnType<Member["appended"]["find"]>>): string {
    const times = `appended at ${timeOf(askedAtMs)}`;
    return error === undefined
      ? `${times}, confirmed with ${copies} copies at ${timeOf(atMs)}`
      : `${times}, failed: ${error}`;
  }
}
