/**
 * Says which types a signed rule lets write and read a topic or one of its companions. Each function returns undefined
 * if all types may.
 */
import type { Rule } from "@meshwork/protocol";

export const RIGHTS = ["writers", "readers"] as const;
export type Right = (typeof RIGHTS)[number];

/** `records` is the topic that remembers how far groups and named readers are. */
export type TopicKind = "ordinary" | "records" | "companion";

/** In the list of former writers, this name stands for the nodes whose pass names no type. */
export const WITHOUT_TYPE = "without-type";

/**
 * `keeperType` is the type of the node that asks, if it keeps the topic. A rule without keepers lets every type keep,
 * and a keeper then has to read the topic and to write its companions.
 */
export function typesWith(rule: Rule, right: Right, kind: TopicKind, keeperType?: string): string[] | undefined {
  // The topic's readers may write its records, because named readers store their own cursors.
  const listed = rule[kind === "records" ? "readers" : right];
  const isForKeepers = right === "readers" || kind !== "ordinary";
  const keepers = rule.keepers ?? (isForKeepers && keeperType !== undefined ? [keeperType] : []);
  return listed && [...new Set([...listed, ...keepers])];
}

/**
 * Returns the types whose stored events are accepted. Records of groups are exempt, because a keeper checks them when
 * it first receives them.
 */
export function typesThatWrote(rule: Rule, kind: TopicKind): string[] | undefined {
  const { writers, keepers = [], formerWriters = [], formerKeepers = [] } = rule;
  if (kind === "records") return undefined;
  return writers && [...writers, ...keepers, ...formerWriters, ...formerKeepers];
}

/**
 * Returns the types whose dead letters are accepted. They include former writers, because a keeper from before the
 * first rule is listed as one.
 */
export function typesThatKept({ keepers, formerKeepers = [], formerWriters = [] }: Rule): string[] | undefined {
  return keepers && [...keepers, ...formerKeepers, ...formerWriters];
}
