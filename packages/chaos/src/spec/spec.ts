/**
 * A chaos spec describes a fault to inject: the target (selector), the fault (action), how long (duration) and how often (schedule). It is validated
 * before anything is started, and every error message names the field.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { MeshError, readQuantity } from "@meshwork/base";
import { toName } from "@meshwork/protocol";
import type { Fault } from "../faults/fault.js";
import { faultNamed } from "../faults/index.js";

export interface ChaosSpec {
  /**
   * Selects the target by its name, a prefix of its name or id, or its type. An object selects by mesh, type or both.
   * Default: a node that is picked with the run's random seed.
   */
  readonly selector?: string | { readonly mesh?: string; readonly type?: string };
  /** Name of a fault, as in `mesh chaos list`. */
  readonly action: string;
  /** The fault's minimum duration: `10s`, or a number of milliseconds. Default 5 s. */
  readonly duration?: number | string;
  /** Repeats the fault: `every` is the time between the starts of two rounds, `rounds` the total number. Default: once. */
  readonly schedule?: { readonly every: number | string; readonly rounds: number };
}

/** A validated spec. */
export interface Plan {
  readonly fault: Fault;
  readonly target: string | undefined;
  readonly forMs: number;
  readonly everyMs: number;
  readonly rounds: number;
}

/**
 * The default minimum duration of a fault. A fault stays active even if it is detected at once, because violations of
 * the invariants take time to appear.
 */
export const DEFAULT_FOR_MS = 5_000;
const MAX_FOR_MS = 600_000;
const MIN_EVERY_MS = 1_000;
const MAX_EVERY_MS = 86_400_000;
const MAX_ROUNDS = 100;
const FIELDS = ["selector", "action", "duration", "schedule"];
const LABEL = /^[a-z0-9][a-z0-9-]{0,62}$/;
const SELECTOR = /^[a-z0-9][a-z0-9.-]{0,255}$/;

/** Validates a spec and fills in its defaults. Throws MESH_E_BAD_OPTION or MESH_E_NO_SUCH_FAULT. */
export function planOf(spec: ChaosSpec): Plan {
  const fields = recordOf(spec, "a spec");
  const stranger = Object.keys(fields).find((field) => !FIELDS.includes(field));
  if (stranger !== undefined) throw bad(`a spec has no field ${stranger}; use ${FIELDS.join(", ")}`);
  const { selector, action, duration, schedule } = fields;
  if (typeof action !== "string") throw bad("action: give the name of a fault");
  return {
    fault: faultNamed(action),
    target: selector === undefined ? undefined : targetOf(selector),
    forMs: duration === undefined ? DEFAULT_FOR_MS : spanOf("duration", duration, 0, MAX_FOR_MS),
    ...(schedule === undefined ? { everyMs: 0, rounds: 1 } : scheduleOf(schedule)),
  };
}

function scheduleOf(schedule: unknown): Pick<Plan, "everyMs" | "rounds"> {
  const { every, rounds } = recordOf(schedule, "schedule");
  if (!Number.isInteger(rounds) || (rounds as number) < 1 || (rounds as number) > MAX_ROUNDS)
    throw bad(`schedule.rounds: give a whole number from 1 to ${MAX_ROUNDS}`);
  return { everyMs: spanOf("schedule.every", every, MIN_EVERY_MS, MAX_EVERY_MS), rounds: rounds as number };
}

/**
 * Converts a selector, which says which nodes a fault may hit, to a string. For example, `{ mesh: "shop", type: "till"
 * }` becomes the name prefix `shop.till.`.
 */
function targetOf(selector: unknown): string {
  if (typeof selector === "string") {
    const name = toName(selector);
    if (!SELECTOR.test(name)) throw bad("selector: give a name or its beginning, the beginning of an id, or a type");
    return name;
  }
  const given = recordOf(selector, "selector");
  const [mesh, type] = [given.mesh, given.type].map((part) => (typeof part === "string" ? toName(part) : part));
  const { mesh: _, type: __, ...rest } = given;
  const parts = [mesh, type].filter((part) => part !== undefined);
  if (Object.keys(rest).length > 0 || parts.length === 0 || !parts.every((part) => LABEL.test(String(part))))
    throw bad("selector: give mesh, type or both");
  if (mesh === undefined) return String(type);
  return type === undefined ? `${mesh}.` : `${mesh}.${type}.`;
}

function spanOf(field: string, value: unknown, minMs: number, maxMs: number): number {
  const ms = typeof value === "string" ? readQuantity("ms", value) : value;
  if (typeof ms !== "number" || !(ms >= minMs && ms <= maxMs))
    throw bad(`${field}: give a time such as 10s, or milliseconds, from ${minMs} to ${maxMs} ms`);
  return Math.round(ms);
}

function recordOf(value: unknown, what: string): Readonly<Record<string, unknown>> {
  if (typeof value !== "object" || value === null || Array.isArray(value)) throw bad(`${what} must be an object`);
  return value as Record<string, unknown>;
}

function bad(detail: string): MeshError {
  return new MeshError("MESH_E_BAD_OPTION", `chaos: ${detail}`);
}

/**
 * One round of a fault, with the time at which it is due. Faults run one at a time, ordered by due time. Faults with
 * the same due time run in the order in which they were specified. If a fault becomes due while another fault is
 * active, it waits until the active fault is over.
 */
export interface Due {
  readonly plan: Plan;
  /** The number of the round, counted from 1. */
  readonly round: number;
  /** Time since the start of the run. */
  readonly atMs: number;
}

export function timetable(plans: readonly Plan[]): Due[] {
  return plans
    .flatMap((plan) =>
      Array.from({ length: plan.rounds }, (_, round): Due => ({ plan, round: round + 1, atMs: round * plan.everyMs })),
    )
    .sort((a, b) => a.atMs - b.atMs);
}

/** Yields each entry when it is due and the consumer has finished the previous one. Ends when the signal aborts. */
export async function* yieldWhenDue(
  due: readonly Due[],
  signal: AbortSignal = new AbortController().signal,
  onWait: (next: Due) => void = () => {},
): AsyncGenerator<Due> {
  const beganAtMs = performance.now();
  for (const next of due) {
    const waitMs = beganAtMs + next.atMs - performance.now();
    if (waitMs > 0 && !signal.aborted) {
      onWait(next);
      await sleep(waitMs, undefined, { signal }).catch(() => {});
    }
    if (signal.aborted) return;
    yield next;
  }
}
