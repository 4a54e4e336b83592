/**
 * Computes which node types a signed rule allows to write and read a topic or one of its companion topics. Each
 * function returns undefined if all types are allowed.
 */
import type { Rule, TopicKind } from "@meshwork/protocol";

export const RIGHTS = ["writers", "readers"] as const;
export type Right = (typeof RIGHTS)[number];

/**
 * A rule lists the node types that were formerly allowed to write its topic. In that list, this name stands for the
 * nodes whose pass names no type.
 */
export const WITHOUT_TYPE = "without-type";

/**
 * Returns the node types to which the rule gives `right`. The result includes the types that the rule lists as keepers.
 *
 * If this node keeps the topic, pass its type as `keeperType`. If the rule lists no keepers, `keeperType` gets the
 * rights that a keeper needs: to read the topic, and to write its companion topics.
 */
export function typesWith(rule: Rule, right: Right, kind: TopicKind, keeperType?: string): string[] | undefined {
  // A topic's readers may write to `mesh.groups.<topic>`, because named readers store their own cursors there.
  const listed = rule[kind === "progress" ? "readers" : right];
  const isForKeepers = right === "readers" || kind !== "ordinary";
  const keepers = rule.keepers ?? (isForKeepers && keeperType !== undefined ? [keeperType] : []);
  return listed && [...new Set([...listed, ...keepers])];
}

/**
 * Explains why the rule forbids a node what its option `keep` or `follow` says. Returns undefined if the rule allows
 * it. `type` is undefined if the node's pass names no type.
 */
export function whyForbidden(
  rule: Rule | undefined,
  { topic, option, type }: { topic: string; option: "keep" | "follow"; type: string | undefined },
): string | undefined {
  const types = rule && (option === "keep" ? rule.keepers : typesWith(rule, "readers", "ordinary"));
  if (types === undefined || (type !== undefined && types.includes(type))) return undefined;
  const allowed = `${option}: the rule for ${topic} names only ${types.join(", ")}`;
  return option === "keep"
    ? `${allowed} as keepers, so no other node uses this one, and its copy is never current; a table needs only --follow`
    : `${allowed} as readers, so this node cannot follow the table`;
}

/**
 * Returns the node types that may be the author of an event that is already stored in the topic: the current and former
 * writers and keepers. For `mesh.groups.<topic>` (the kind "progress"), any type may be the author, because a keeper has
 * already checked the author's right when the event was pushed.
 */
export function typesThatWrote(rule: Rule, kind: TopicKind): string[] | undefined {
  const { writers, keepers = [], formerWriters = [], formerKeepers = [] } = rule;
  if (kind === "progress") return undefined;
  return writers && [...writers, ...keepers, ...formerWriters, ...formerKeepers];
}

/**
 * Returns the node types that may be the author of an event in the topic's dead-letter topics. These are the types that
 * keep or have kept the topic. `formerWriters` is included, because that list also holds the types that kept the topic
 * before it had a rule.
 */
export function typesThatKept({ keepers, formerKeepers = [], formerWriters = [] }: Rule): string[] | undefined {
  return keepers && [...keepers, ...formerKeepers, ...formerWriters];
}
