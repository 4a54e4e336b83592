/**
 * Keeps two kinds of alerts open when the console no longer has figures for them. Normally, an alert resolves as soon
 * as the alert rules return no verdict for it, neither good nor bad. In two cases, the problem persists without a
 * verdict:
 * - Events that have not reached a keeper are on the disk of a node that does not answer.
 * - A topic lost its keeper before the console restarted.
 */
import { keepsTopic } from "@meshwork/protocol";
import type { AlertCode } from "../alerts/catalogue.js";
import type { Verdict } from "../alerts/verdict.js";
import { isWell } from "../live/deaths.js";
import { CONSOLE_TYPE } from "../live/node-row.js";
import type { ConsoleModel } from "../model/model.js";

/**
 * Returns verdicts for the open alerts about waiting events (M019) and lost keepers (M028) that have no verdict in
 * `judged`.
 */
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
  // Let the alert resolve if the node has answered. Its answer did not list the topic, so no events of the topic wait
  // there any more.
  if (id && topicChecks.answerOf(id) !== undefined) return [];
  return [{ ...last, judgement: "unknown", value: null, figureAgeMs: null }];
}

function stillWithoutKeeper({ live }: ConsoleModel, last: Verdict): Verdict[] {
  const rows = [...live.rows()].filter((row) => row.mesh === last.mesh && isWell(row));
  const topic = last.subject.slice(`${last.mesh}/`.length);
  if (rows.some(({ entry }) => keepsTopic(entry?.record.keeps, topic)))
    return [{ ...last, judgement: "good", value: 1 }];
  // Keep the alert about the missing keeper open only while the mesh has a node that is not a console. A mesh that has
  // only consoles needs no keeper.
  return rows.some(({ type }) => type !== CONSOLE_TYPE) ? [{ ...last, judgement: "bad", value: 0 }] : [];
}
