/** Pure functions that decide which events a search, a list or a chart takes. */
import type { TopicEvent } from "@meshwork/node";
import { ConsoleError } from "../schemas/errors.js";
import { bodyValueOf, numberOf, pathOf, valuesAt } from "./event-values.js";
import { folded, matcherOf } from "./pages.js";

export interface EventFilter {
  /** The event's writer, key or body has to contain this string. */
  readonly contains?: string | undefined;
  /** A field of the event has to meet this condition, such as `total>100`. */
  readonly where?: string | undefined;
}

const CONDITION = /^([^=!<>~]*)(==?|!=|<=?|>=?|~)(.*)$/s;
const ORDERS: Readonly<Record<string, (one: number | string, other: number | string) => boolean>> = {
  "<": (one, other) => one < other,
  "<=": (one, other) => one <= other,
  ">": (one, other) => one > other,
  ">=": (one, other) => one >= other,
};

/** Throws MESH_E_INVALID_INPUT if `where` is not a condition. */
export function eventMatcherOf({ contains = "", where }: EventFilter): (event: TopicEvent) => boolean {
  const [isContained, isMet] = [matcherOf(contains), where === undefined ? undefined : conditionOf(where)];
  return (event) =>
    (contains === "" || isContained(event.from.name ?? event.from.id, event.key ?? "", event.text())) &&
    (isMet?.(event.text()) ?? true);
}

/** Returns a function that tests a body. A body that lacks the field meets no condition, not even one with `!=`. */
export function conditionOf(where: string): (body: string) => boolean {
  const [, field = "", operator, given = ""] = CONDITION.exec(where) ?? [];
  if (operator === undefined)
    throw new ConsoleError("MESH_E_INVALID_INPUT", "where: it must be a condition such as item=tea or total>100");
  const path = pathOf(field);
  const wanted = folded(given.trim().replace(/^(["'])(.*)\1$/s, "$2"));
  const number = numberOf(wanted);
  // A number of JSON keeps only 15 digits, so a long id is compared by its digits.
  const isLongId = /^\d{16,}$/.test(wanted);
  const isEqual = (value: unknown, body: string) => {
    if (typeof value === "number") return value === number && (!isLongId || body.includes(wanted));
    return folded(String(value)) === wanted || (number !== undefined && !isLongId && numberOf(value) === number);
  };
  const isOrdered = (value: unknown) => {
    // A value that is not a number, such as an ISO date, is compared as a string.
    const own = number !== undefined ? numberOf(value) : typeof value === "string" ? folded(value) : undefined;
    return own !== undefined && ORDERS[operator]!(own, number ?? wanted);
  };
  return (body) => {
    const values = valuesAt(bodyValueOf(body), path);
    if (operator === "~") return values.some((value) => folded(String(value)).includes(wanted));
    if (operator === "!=") return values.length > 0 && !values.some((value) => isEqual(value, body));
    return values.some((value) => (operator.startsWith("=") ? isEqual(value, body) : isOrdered(value)));
  };
}
