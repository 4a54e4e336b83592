/** A verdict is the result of evaluating one alert rule for one subject, such as a node or a topic. */
import type { AlertCode } from "./catalogue.js";
import type { Figure } from "./facts.js";

/**
 * A measured value is `bad` if it passes the threshold that raises an alert, and `good` if it passes the threshold that
 * clears the alert. `between` these thresholds, the alert stays as it is. `unknown` means that the value is missing or
 * too old to judge.
 */
export type Judgement = "bad" | "between" | "good" | "unknown";

export interface Verdict {
  readonly code: AlertCode;
  /**
   * Identifies what the rule was evaluated for, such as a node or a topic. `code` and `subject` together identify an
   * alert.
   */
  readonly subject: string;
  readonly node: string | null;
  readonly mesh: string | null;
  readonly judgement: Judgement;
  /** The figure that the rule compared with `limit`, or null if the figure is unknown. */
  readonly value: number | null;
  readonly limit: number;
  readonly figureAgeMs: number | null;
  readonly cause: string;
  /** A headline that is more specific than the rule's title. */
  readonly headline?: string;
  /** The last failed or slow call, as `<trace id>/<span id>`. */
  readonly call?: string;
  /** The topic, and optionally the group, whose page shows the cause. */
  readonly about?: { readonly mesh: string; readonly topic: string; readonly group?: string };
  /**
   * The names of the nodes that reported the problem, or that handled the failed or slow calls. Absent if the console
   * detected the problem itself.
   */
  readonly by?: readonly string[];
  /** How long the condition has already lasted, if that is known. */
  readonly badForMs?: number;
}

export interface Place {
  readonly name: string | null;
  readonly mesh: string | null;
}

export function above(figure: Figure | undefined, bad: number, good: number): Judgement {
  if (figure === undefined) return "unknown";
  if (figure.value > bad) return "bad";
  return figure.value <= good ? "good" : "between";
}

export function verdict(
  code: AlertCode,
  subject: string,
  { name, mesh }: Place,
  figure: Figure | undefined,
  limit: number,
  judgement: Judgement,
  cause: string,
): Verdict {
  const known = { value: figure?.value ?? null, figureAgeMs: figure?.ageMs ?? null };
  return {
    code,
    subject,
    node: name,
    mesh,
    ...known,
    limit,
    judgement: figure === undefined ? "unknown" : judgement,
    cause,
  };
}

/** The maximum number of names that one message lists. */
export const MAX_NAMED = 5;

export function listOf(names: readonly string[]): string {
  const shown = names.slice(0, MAX_NAMED).join(", ");
  return names.length > MAX_NAMED ? `${shown} and ${names.length - MAX_NAMED} more` : shown;
}
