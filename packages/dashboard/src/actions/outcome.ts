/**
 * Pure functions that summarize the response of `GET /api/nodes/{name}/seen` after an action on a node. Each action
 * should lead to a certain state, such as `dead` after a kill. The functions count the members that see the node in
 * that state, and compute how long those members took to notice it.
 */

import { listed } from "@meshwork/base";
import type { SeenView } from "@meshwork/console/api-types";
import { groupsOf } from "../format/groups.js";
import type { NodeActionKind } from "./action-controller.js";

/**
 * The expected result of an action on a node. The action counts as confirmed when the other members report one of
 * `states` for that node.
 */
interface Expectation {
  readonly word: string;
  readonly states: readonly string[];
  /**
   * If true, the node must have entered the expected state after the user's action. For example, a node is `alive` both
   * before and after a restart, and only the new `alive` state confirms the restart.
   */
  readonly since: boolean;
}

const EXPECTED: Readonly<Record<NodeActionKind, Expectation>> = {
  start: { word: "alive", states: ["alive"], since: true },
  stop: { word: "gone", states: ["left", "dead", "expired", "absent"], since: false },
  kill: { word: "dead", states: ["dead"], since: false },
  restart: { word: "alive again", states: ["alive"], since: true },
  freeze: { word: "suspected or dead", states: ["suspected", "dead"], since: false },
  remove: { word: "gone", states: ["left", "dead", "expired", "absent"], since: false },
  thaw: { word: "alive", states: ["alive"], since: false },
};
/**
 * The page checks that a node entered its new state after the user's action, and tolerates an error of this much. The
 * tolerance allows for the request's latency, and for the two times being measured by different clocks.
 */
const SLACK_MS = 250;

export interface SeenSoFar {
  readonly seen: number;
  readonly asked: number;
  /**
   * The longest time after the action that any member needed to see the expected state. Null if no member has seen that
   * state, or if the members' answers contain no times.
   */
  readonly afterMs: number | null;
  /** The members that report a state other than the expected one. */
  readonly others: readonly { readonly observer: string; readonly state: string }[];
  readonly unanswered: readonly string[];
}

/**
 * Summarizes which members report the expected state after an action. `elapsedMs` is the time from the action until
 * `view` arrived.
 */
export function seenSoFar(kind: NodeActionKind, view: SeenView, elapsedMs: number): SeenSoFar {
  const { states, since } = EXPECTED[kind];
  const holds = ({ state, stateAgeMs }: SeenView["by"][number]) =>
    states.includes(state) && (!since || (stateAgeMs !== null && stateAgeMs <= elapsedMs + SLACK_MS));
  const seeing = view.by.filter(holds);
  const afters = seeing.flatMap(({ stateAgeMs }) => (stateAgeMs === null ? [] : [Math.max(0, elapsedMs - stateAgeMs)]));
  return {
    seen: seeing.length,
    asked: view.asked,
    afterMs: afters.length === 0 ? null : Math.max(...afters),
    others: view.by.filter((line) => !holds(line)).map(({ observer, state }) => ({ observer, state })),
    unanswered: view.unanswered,
  };
}

export function isSeenByAll({ seen, asked }: SeenSoFar): boolean {
  return asked > 0 && seen === asked;
}

export function seenText(kind: NodeActionKind, { seen, asked, afterMs }: SeenSoFar): string {
  if (asked === 0) return "none in its mesh";
  const after = afterMs === null || seen === 0 ? "" : ` after ${(afterMs / 1_000).toFixed(1)} s`;
  return `${seen} of ${asked} report it as ${EXPECTED[kind].word}${after}`;
}

/**
 * Describes the members that report an unexpected state or do not answer. At most three members are named for each
 * state.
 */
export function othersText({ others, unanswered }: SeenSoFar): string {
  const named = (names: readonly string[]) => listed(names, 3);
  const parts = [...groupsOf(others, ({ state }) => state)].map(
    ([state, by]) => `${state} according to ${named(by.map(({ observer }) => observer))}`,
  );
  if (unanswered.length > 0) parts.push(`no answer from ${named(unanswered)}`);
  return parts.join("; ");
}
