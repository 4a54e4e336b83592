/** The alert rules for topics that have lost keepers, and for a mesh that has lost its issuers. */
import { SITES_TOPIC } from "@meshwork/protocol";
import type { Facts, IssuerFacts, KeptTopicFacts, LostKeeperFacts } from "./facts.js";
import { listOf, type Verdict, verdict } from "./verdict.js";

const LAST_KEEPER = "; the last one was ";

export function judgeKeptTopic({ mesh, topic, lastKeeper, lostForMs, isExcused }: KeptTopicFacts): Verdict {
  const isLost = lostForMs !== undefined;
  const headline = topic.endsWith("*") ? `No node keeps all topics (${topic})` : `No node keeps ${topic}`;
  const figure = { value: isLost ? 0 : 1, ageMs: 0 };
  const lack = topic === "*" ? "no node keeps all topics" : `${topic} has no keeper`;
  const cause = `${lack}${LAST_KEEPER}${lastKeeper}`;
  const judgement = !isLost ? "good" : isExcused ? "between" : "bad";
  const judged = verdict("M028", `${mesh}/${topic}`, { name: null, mesh }, figure, 1, judgement, cause);
  return { ...judged, headline, badForMs: lostForMs ?? 0, ...(!topic.endsWith("*") && { about: { mesh, topic } }) };
}

/** Recovers the facts from a verdict of `judgeKeptTopic`, which is all that the console stores on its disk. */
export function keptTopicOf({ mesh, subject, cause, badForMs = 0 }: Verdict): KeptTopicFacts {
  const lastKeeper = cause.split(LAST_KEEPER).at(-1)!;
  return { mesh: mesh!, topic: subject.slice(`${mesh}/`.length), lastKeeper, lostForMs: badForMs };
}

const NO_JOINING = "so no new node can join";

/**
 * Other alerts already report a keeper that has died without an allowance (M012), and a topic without any keeper
 * (M028). In these cases, this rule raises no further alert. But M028 is only a warning, which is too little for a
 * last keeper that has vanished. M028 also leaves out the roster.
 */
export function judgeLostKeeper({ id, name, mesh, why, topics, forMs }: LostKeeperFacts, facts: Facts): Verdict {
  const subject = `${mesh}/${id} ${why}`;
  const [first] = topics.toSorted((one, other) => one.left - other.left);
  if (first === undefined) return verdict("M035", subject, { name, mesh }, { value: 0, ageMs: 0 }, 0, "good", "");
  const isReported =
    facts.deaths.some((death) => death.id === id) ||
    (!facts.vanished?.has(id) &&
      topics.every(({ left }) => left === 0) &&
      topics.some(({ topic }) => topic !== SITES_TOPIC));
  const counts = topics.map(
    ({ topic, left, before }) => `${topic === "*" ? "all topics have" : `${topic} has`} ${left} of ${before} keepers`,
  );
  const isIssuer = facts.issuers?.some(({ off }) => off.some((issuer) => issuer.id === id)) === true;
  const what = why === "offline" ? "the keeper is offline" : "the node no longer keeps some topics";
  const cause = `${what}, so ${listOf(counts)}${isIssuer ? `; no issuer runs either, ${NO_JOINING}` : ""}`;
  const figure = { value: first.left, ageMs: 0 };
  return {
    ...verdict("M035", subject, { name, mesh }, figure, first.before, isReported ? "between" : "bad", cause),
    headline: `${first.topic === "*" ? "All topics have" : `The topic ${first.topic} has`} fewer keepers than before`,
    lost: { id, topics },
    ...(why === "offline" && { badForMs: forMs, fault: id }),
    ...(!first.topic.endsWith("*") && { about: { mesh, topic: first.topic } }),
  };
}

export function judgeIssuers({ mesh, off, forMs }: IssuerFacts): Verdict {
  const names = off.flatMap(({ name }) => name ?? []);
  const isOnly = off.length === 1;
  const who = isOnly ? `the only issuer of ${mesh} is` : `all ${off.length} issuers of ${mesh} are`;
  const cause = `${who} offline, ${NO_JOINING}${isOnly || names.length === 0 ? "" : `: ${listOf(names)}`}`;
  const place = { name: names[0] ?? null, mesh };
  const judged = verdict(
    "M036",
    mesh,
    place,
    { value: off.length, ageMs: 0 },
    0,
    off.length > 0 ? "bad" : "good",
    cause,
  );
  return { ...judged, badForMs: forMs, fault: off[0]?.id, ...(isOnly && { headline: "The only issuer is offline" }) };
}
