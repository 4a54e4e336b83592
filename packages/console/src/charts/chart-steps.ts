/** A pure function that divides the period of a chart into steps, which begin at round times of a time zone. */
import type { TimeZone } from "@meshwork/base";

const [SECOND_MS, MINUTE_MS, HOUR_MS, DAY_MS] = [1_000, 60_000, 3_600_000, 86_400_000];
const ROUND_STEPS_MS = [
  ...[1, 5, 10, 30].map((count) => count * SECOND_MS),
  ...[1, 2, 5, 10, 30].map((count) => count * MINUTE_MS),
  ...[1, 3, 6].map((count) => count * HOUR_MS),
  ...[1, 7, 28, 364].map((count) => count * DAY_MS),
];
/** Unix time begins on a Thursday, and a week on a Monday. */
const FIRST_MONDAY_MS = 4 * DAY_MS;

export const MAX_STEPS = 1_000;

/** Returns the shortest round step that divides the period into at most `count` steps. */
export const roundStepMs = (periodMs: number, count: number): number =>
  ROUND_STEPS_MS.find((stepMs) => periodMs <= count * stepMs) ?? Math.ceil(periodMs / count / DAY_MS) * DAY_MS;

/**
 * Returns the time at which each step begins, followed by the end of the last step. The first step contains `sinceMs`,
 * and the last step contains `untilMs`. A step of more than an hour follows the zone's clock, so a day has 23 or 25 hours
 * when that clock changes.
 */
export function edgesOf(sinceMs: number, untilMs: number, stepMs: number, zone: TimeZone): number[] {
  const sinceWallMs = zone.wallMsAt(sinceMs);
  const firstWallMs = Math.floor((sinceWallMs - FIRST_MONDAY_MS) / stepMs) * stepMs + FIRST_MONDAY_MS;
  const edges: number[] = [];
  for (let wallMs = firstWallMs; edges.length < 2 || edges.at(-1)! <= untilMs; wallMs += stepMs)
    edges.push(stepMs > HOUR_MS ? zone.instantsOf(wallMs)[0]! : wallMs - sinceWallMs + sinceMs);
  return edges;
}

/** Returns the index of the step that contains a time, which has to lie between the first and the last edge. */
export function stepAt(edges: readonly number[], atMs: number): number {
  let at = Math.floor(((edges.length - 1) * (atMs - edges[0]!)) / (edges.at(-1)! - edges[0]!));
  while (edges[at]! > atMs) at--;
  while (edges[at + 1]! <= atMs) at++;
  return at;
}
