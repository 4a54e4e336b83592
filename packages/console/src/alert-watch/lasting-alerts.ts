/**
 * An alert without a verdict resolves as gone. Two conditions outlast the facts that showed them, so their open alerts
 * get verdicts here: events wait on the disk of a node that does not answer, and a topic lost its keeper before the
 * console restarted.
 */
import { keepsTopic } from "@meshwork/protocol";
import type { AlertCode } from "../alerts/catalogue.js";
import type { Verdict } from "../alerts/verdict.js";
import { isWell } from "../live/deaths.js";
import { CONSOLE_TYPE } from "../live/node-row.js";
import type { ConsoleModel } from "../model/model.js";

/** `judged` are the verdicts on the current facts. */
export function lastingVerdicts(model: ConsoleModel, judged: readonly Verdict[]): Verdict[] {
  const unjudged = (code: AlertCode) => {
    const subjects = new Set(judged.filter((verdict) => verdict.code === code).map(({ subject }) => subject));
    return model.alerts.unresolvedOf(code).filter(({ subject }) => !subjects.has(subject));
  };
  return [
    ...unjudged("M019").flatMap((last) => stillWaiting(model, last)),
    ...unjudged("M028").flatMap((last) => stillWithoutKeeper(model, last)),
  ];
}

function stillWaiting({ live, topicChecks, rosters }: ConsoleModel, last: Verdict): Verdict[] {
  const sites = rosters.copies.find(({ mesh }) => mesh === last.mesh)?.sites ?? [];
  if (sites.some(({ name, state }) => name === last.node && state === "retired")) return [];
  const id = [...live.rows()].find((row) => row.name === last.node && isWell(row))?.id;
  // The node has answered without listing the topic, so it no longer stores the topic.
  if (id && topicChecks.answerOf(id) !== undefined) return [];
  return [{ ...last, judgement: "unknown", value: null, figureAgeMs: null }];
}

function stillWithoutKeeper({ live }: ConsoleModel, last: Verdict): Verdict[] {
  const rows = [...live.rows()].filter((row) => row.mesh === last.mesh && isWell(row));
  const topic = last.subject.slice(`${last.mesh}/`.length);
  if (rows.some(({ entry }) => keepsTopic(entry?.record.keeps, topic)))
    return [{ ...last, judgement: "good", value: 1 }];
  // In a mesh without nodes, nobody needs a keeper.
  return rows.some(({ type }) => type !== CONSOLE_TYPE) ? [{ ...last, judgement: "bad", value: 0 }] : [];
}
