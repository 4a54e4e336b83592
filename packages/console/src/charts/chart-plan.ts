/** A pure function that checks the parameters of a chart, and chooses those that the request has left out. */
import { readMoment, TimeZone } from "@meshwork/base";
import type { ChartQuery } from "../schemas/api-types.js";
import { ConsoleError } from "../schemas/errors.js";
import { conditionOf } from "../topics/event-filter.js";
import type { ChartShape } from "./chart-figures.js";
import { edgesOf, MAX_STEPS, roundStepMs } from "./chart-steps.js";

/** Without a given step, a chart has at most this many bars, or this many points in each line. */
const USUAL_STEPS = { bars: 40, lines: 300 } as const;
const DAY_MS = 86_400_000;

export interface ChartPlan extends ChartShape {
  readonly stepMs: number;
  /** The chart takes the events up to and including this time. */
  readonly untilMs: number;
  readonly isMet: ((body: string) => boolean) | undefined;
}

const invalid = (parameter: string, why: string) => new ConsoleError("MESH_E_INVALID_INPUT", `${parameter}: ${why}`);

/** Throws MESH_E_INVALID_INPUT. */
export function chartPlanOf(query: ChartQuery, nowMs: number): ChartPlan {
  const { field, where, stat = field === undefined ? "count" : "average" } = query;
  if (field === undefined && stat !== "count") throw invalid("field", `stat=${stat} needs a field`);
  const zone = TimeZone.named(query.zone ?? "UTC");
  if (zone === undefined) throw invalid("zone", "it must be a name such as Europe/Berlin, or an offset such as +01:00");
  const momentOf = (parameter: "since" | "until") => {
    const text = query[parameter];
    if (text === undefined) return undefined;
    const moment = readMoment(text, { nowMs, zone, isEnd: parameter === "until" });
    if ("wanted" in moment) throw invalid(parameter, `it must be ${moment.wanted}`);
    return moment.atMs;
  };
  const untilMs = momentOf("until");
  const endMs = untilMs ?? nowMs;
  const sinceMs = momentOf("since") ?? Math.max(0, endMs - DAY_MS + (untilMs === undefined ? 0 : 1));
  if (sinceMs > endMs) throw invalid("since", `it must not be later than ${untilMs === undefined ? "now" : "until"}`);
  const areBars = stat === "count" || stat === "sum";
  const stepMs = query.step ?? roundStepMs(endMs - sinceMs, USUAL_STEPS[areBars ? "bars" : "lines"]);
  if (endMs - sinceMs > MAX_STEPS * stepMs)
    throw invalid("step", "a chart has at most 1,000 steps, so choose a longer step or a shorter period");
  const edgesMs = edgesOf(sinceMs, endMs, stepMs, zone);
  return {
    ...{ field, stat, stepMs, edgesMs, untilMs: untilMs ?? edgesMs.at(-1)! - 1 },
    // An average over several devices is rarely what people want, but a total is.
    by: query.by ?? (areBars ? "none" : "key"),
    isMet: where === undefined ? undefined : conditionOf(where),
  };
}
