/** The alert rule for a topic that has lost its last keeper. */
import type { KeptTopicFacts } from "./facts.js";
import { type Verdict, verdict } from "./verdict.js";

export function judgeKeptTopic({ mesh, topic, lastKeeper, lostForMs }: KeptTopicFacts): Verdict {
  const isLost = lostForMs !== undefined;
  const headline = topic.endsWith("*") ? `No node keeps all topics (${topic})` : `No node keeps ${topic}`;
  const figure = { value: isLost ? 0 : 1, ageMs: 0 };
  const cause = `${topic} has no keeper; the last one was ${lastKeeper}`;
  const judged = verdict("M028", `${mesh}/${topic}`, { name: null, mesh }, figure, 1, isLost ? "bad" : "good", cause);
  return { ...judged, headline, badForMs: lostForMs ?? 0, ...(!topic.endsWith("*") && { about: { mesh, topic } }) };
}
