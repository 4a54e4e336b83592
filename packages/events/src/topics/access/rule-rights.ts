/**
 * Computes which node types a signed rule allows to write and read a topic or one of its companion topics. Each
 * function returns undefined if all types are allowed.
 */
import type { Rule } from "@meshwork/protocol";

export const RIGHTS = ["writers", "readers"] as const;
export type Right = (typeof RIGHTS)[number];

/**
 * The kinds of topics that have different rights. `records` is `mesh.groups.<topic>`, which stores the progress of
 * groups and named readers.
 */
export type TopicKind = "ordinary" | "records" | "companion";

/** In the list of former writers, this name stands for the nodes whose pass names no type. */
export const WITHOUT_TYPE = "without-type";

/**
 * Returns the node types that have the right. Pass this node's type as `keeperType` if it keeps the topic. If the rule
 * lists no keepers, that type is added, because a keeper must read the topic and write its companion topics.
 */
export function typesWith(rule: Rule, right: Right, kind: TopicKind, keeperType?: string): string[] | undefined {
  // A topic's readers may write to `mesh.groups.<topic>`, because named readers store their own cursors there.
  const listed = rule[kind === "records" ? "readers" : right];
  const isForKeepers = right === "readers" || kind !== "ordinary";
  const keepers = rule.keepers ?? (isForKeepers && keeperType !== undefined ? [keeperType] : []);
  return listed && [...new Set([...listed, ...keepers])];
}

/**
 * Returns the node types whose stored events are accepted, including former writers and keepers. For
 * `mesh.groups.<topic>` (the kind "records"), all types are accepted, because a keeper has already checked those events
 * when they were pushed.
 */
export function typesThatWrote(rule: Rule, kind: TopicKind): string[] | undefined {
  const { writers, keepers = [], formerWriters = [], formerKeepers = [] } = rule;
  if (kind === "records") return undefined;
  return writers && [...writers, ...keepers, ...formerWriters, ...formerKeepers];
}

/**
 * Returns the node types whose dead letters are accepted, which are the types that keep or have kept the topic.
 * `formerWriters` is included, because keepers from before the topic's first rule are listed there.
 */
export function typesThatKept({ keepers, formerKeepers = [], formerWriters = [] }: Rule): string[] | undefined {
  return keepers && [...keepers, ...formerKeepers, ...formerWriters];
}
