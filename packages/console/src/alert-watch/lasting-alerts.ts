/**
 * Keeps two kinds of alerts open when the console no longer has data about them. Normally, an alert resolves as soon as
 * its alert rule returns no result for it, neither good nor bad. In two cases, the rule returns no result although the
 * problem persists:
 * - A node does not answer, and has events on its disk that have not reached a keeper.
 * - A site is offline within its allowance. Its alerts would otherwise end and return with each outage.
 */
import { hasTrait } from "../alerts/catalogue.js";
import type { Verdict } from "../alerts/verdict.js";
import { isWell } from "../live/deaths.js";
import type { ConsoleModel } from "../model/model.js";
import { currentOf } from "../status/node-status.js";

/**
 * A verdict is the result of evaluating an alert rule. This function supplies verdicts for open alerts that have none
 * in `judged`.
 */
export function lastingVerdicts(model: ConsoleModel, judged: readonly Verdict[]): Verdict[] {
  const subjects = new Set(judged.filter(({ code }) => code === "M019").map(({ subject }) => subject));
  const unjudged = model.alerts.unresolvedOf("M019").filter(({ subject }) => !subjects.has(subject));
  return [...unjudged.flatMap((last) => stillWaiting(model, last)), ...ofOfflineSites(model, judged)];
}

/** A site that is back counts as offline here until it has answered the console's query about its topics. */
function ofOfflineSites(
  { alerts, outages, rosters, live, clock }: ConsoleModel,
  judged: readonly Verdict[],
): Verdict[] {
  const isUnheard = (name: string) =>
    outages.affects(name) &&
    !rosters.isRetired(name) &&
    currentOf(live.rowOf(rosters.siteOf(name)!.id)?.status.answer, clock.nowMs()) === undefined;
  return alerts.standing
    .filter(({ code, node }) => !hasTrait(code, "own-end") && node !== null && isUnheard(node))
    .filter((last) => !judged.some(({ code, subject }) => code === last.code && subject === last.subject))
    .map((last) => ({ ...last, judgement: "unknown", value: null, figureAgeMs: null }));
}

function stillWaiting({ live, clock, rosters }: ConsoleModel, last: Verdict): Verdict[] {
  const sites = rosters.copies.find(({ mesh }) => mesh === last.mesh)?.sites ?? [];
  if (sites.some(({ name, state }) => name === last.node && state === "retired")) return [];
  const answer = [...live.rows()].find((row) => row.name === last.node && isWell(row))?.status.answer;
  // Let the alert about waiting events resolve if the node has answered the console's query about its topics. This code
  // runs only if that answer did not list the alert's topic, so the node has no more events of that topic to send.
  if (currentOf(answer, clock.nowMs()) !== undefined) return [];
  return [{ ...last, judgement: "unknown", value: null, figureAgeMs: null }];
}
