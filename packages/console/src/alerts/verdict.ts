/** A verdict is the result of evaluating one alert rule for one subject, such as a node or a topic. */
import { listed } from "@meshwork/base";
import type { AlertCode } from "./catalogue.js";
import type { Figure, LostKeeperFacts } from "./facts.js";

/**
 * An alert has two thresholds: one raises it, and the other clears it. A measured value is `bad` if it crosses the
 * first threshold, and `good` if it crosses the second. Otherwise it is `between`, and the alert stays as it is.
 * `unknown` means that the value is missing or too old to judge.
 */
export type Judgement = "bad" | "between" | "good" | "unknown";

export interface Verdict {
  readonly code: AlertCode;
  /** Identifies what the alert is about, such as a node or a topic. `code` and `subject` together identify an alert. */
  readonly subject: string;
  readonly node: string | null;
  readonly mesh: string | null;
  readonly judgement: Judgement;
  /** The measured value that the alert rule compared with `limit`, or null if the value is unknown. */
  readonly value: number | null;
  readonly limit: number;
  readonly figureAgeMs: number | null;
  readonly cause: string;
  /** A headline for this alert that is more specific than the general title of its alert rule. */
  readonly headline?: string;
  /** The last failed or slow call, as `<trace id>/<span id>`. */
  readonly call?: string;
  /** The topic, and optionally the group, whose page in the console shows the cause of the alert. */
  readonly about?: { readonly mesh: string; readonly topic: string; readonly group?: string };
  /**
   * The names of the nodes that reported the problem, or that handled the failed or slow calls. Absent if the console
   * detected the problem itself.
   */
  readonly by?: readonly string[];
  /**
   * The parts of the problem, such as failed calls or failing sinks. Each part lists the names or ids of the nodes that
   * it depends on. If each part depends on a site that is offline, the problem is an ordinary outage. By default, the
   * problem depends only on `node`.
   */
  readonly parts?: readonly (readonly string[])[] | undefined;
  /** How long the problem has already lasted, if that is known. */
  readonly badForMs?: number;
  /** Alerts with the same `fault` have one cause, such as a dead server. The webhook gets only the first of them. */
  readonly fault?: string | undefined;
  /** If `cause` contains labels, this is the same sentence with the names of the nodes. */
  readonly causeByName?: string;
  /** The keeper and the topics of an alert M035, which the console needs again after a restart. */
  readonly lost?: Pick<LostKeeperFacts, "id" | "topics">;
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

/** The maximum number of names that the text of one alert lists. */
export const MAX_NAMED = 5;

export const listOf = (names: readonly string[]): string => listed(names, MAX_NAMED);
