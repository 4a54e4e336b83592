/**
 * The alert rules for a topic's archive. The alerts quote neither a keeper's error nor the archive's address, because
 * those details should not reach the chat channels to which alerts are forwarded.
 */
import type { AlertCode } from "./catalogue.js";
import type { TopicFacts } from "./facts.js";
import { above, listOf, type Verdict, verdict } from "./verdict.js";

/**
 * How long archiving may fail without an alert. Single requests to a bucket fail now and then, and the keeper retries
 * them. A keeper probes its bucket every 15 s, and an open console asks as often, so an outage shows within a minute.
 */
const FAILING_MS = 20_000;

export function judgeArchive({ node: name, mesh, topic, ageMs, archive }: TopicFacts): Verdict[] {
  if (archive === undefined) return [];
  const { hasArchive, hasOtherOwner, failingMs, damagedObjects, differsFrom } = archive;
  const of = (code: AlertCode, value: number, limit: number, headline: string, cause: string): Verdict => {
    const figure = { value, ageMs };
    const judged = verdict(code, `${name} ${topic}`, { name, mesh }, figure, limit, above(figure, limit, 0), cause);
    return { ...judged, headline, about: { mesh, topic } };
  };
  const since = failingMs < 60_000 ? `${Math.round(failingMs / 1_000)} s` : `${Math.round(failingMs / 60_000)} min`;
  const failing = `the node's requests to the archive of ${topic} have failed for ${since}`;
  const foreign = `the archive of ${topic} belongs to another mesh of the same name; give this mesh its own --archive, or run mesh archive adopt ${topic}`;
  const damaged = `the archive of ${topic} has ${damagedObjects} damaged or missing ${damagedObjects === 1 ? "object" : "objects"}`;
  const differs = hasArchive
    ? `the node archives ${topic} at a different address than ${listOf(differsFrom)}`
    : `the node keeps ${topic} without the archive of ${listOf(differsFrom)}`;
  return [
    // Waiting does not change an archive's owner, so that alert is raised at once.
    hasOtherOwner
      ? of("M030", Math.max(1, failingMs), 0, `The archive of ${topic} has another owner`, foreign)
      : {
          ...of("M030", failingMs, FAILING_MS, `A keeper cannot use the archive of ${topic}`, failing),
          fault: archive.url,
        },
    of("M031", damagedObjects, 0, `The archive of ${topic} is damaged`, damaged),
    of("M032", differsFrom.length, 0, `The keepers of ${topic} do not share one archive`, differs),
  ];
}
