/**
 * The alert rules for groups that share the work of a topic. These rules do not apply to named readers, which may be
 * idle on purpose, like a script that runs once a night.
 */
import type { GroupFacts, TopicFacts } from "./facts.js";
import { above, type Verdict, verdict } from "./verdict.js";

const LIMITS = {
  /** An alert is raised if events are waiting, and the group has finished none for this long. */
  standstillMs: 300_000,
  clearedMs: 60_000,
  /**
   * How long a group whose handlers are running may go without finishing an event. A healthy handler may need ten
   * minutes, but a handler that exceeds this limit may be hanging. If no handler is running, `standstillMs` applies
   * instead.
   */
  busyMs: 1_800_000,
} as const;

export function judgeGroup({ mesh, topic, ageMs }: TopicFacts, group: GroupFacts): Verdict[] {
  const { name, running, waiting, failed, programs, standstillMs } = group;
  const place = { name: null, mesh };
  const subject = `${mesh}/${topic} ${name}`;
  const about = { mesh, topic, group: name };
  const eventsOf = (count: number) => `${count} ${count === 1 ? "event" : "events"} of ${topic}`;
  const limit = running > 0 ? LIMITS.busyMs : LIMITS.standstillMs;
  const standstill = { value: standstillMs, ageMs };
  const why =
    programs === 0 ? "no program takes part in it" : running > 0 ? `it still runs ${running}` : "it runs none";
  const since = `${Math.round(standstillMs / 60_000)} min`;
  const waits = `${eventsOf(waiting)} ${waiting === 1 ? "waits" : "wait"} for the group ${name}`;
  const fails = `${eventsOf(failed)} ${failed === 1 ? "has" : "have"} failed in the group ${name}`;
  return [
    {
      ...verdict(
        "M025",
        subject,
        place,
        standstill,
        limit,
        above(standstill, limit, LIMITS.clearedMs),
        `${waits}, which has done nothing for ${since}: ${why}`,
      ),
      headline: `The group ${name} of ${topic} stands still`,
      badForMs: standstillMs,
      parts: group.workerNodes?.map((node) => [node]),
      about,
    },
    {
      ...verdict("M026", subject, place, { value: failed, ageMs }, 0, failed > 0 ? "bad" : "good", fails),
      headline: fails,
      about,
    },
  ];
}
