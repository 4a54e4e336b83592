/** Changes a group or a named reader, on behalf of `node.topic` or the console. */
import { changeConsumer } from "@meshwork/events";
import { keepsTopic, rightsRuleFor } from "@meshwork/protocol";
import type { MeshNode } from "../api/types.js";

export interface GroupRef {
  readonly mesh: string;
  readonly topic: string;
  readonly group: string;
}

/**
 * Returns the value of the option `copies` that ensures that a change reaches a keeper. It is 0 if this node is a
 * keeper itself, and otherwise 1.
 */
export function copiesFor(node: MeshNode, mesh: string, topic: string): number {
  return keepsTopic(node.directory.entries({ mesh }).find(({ id }) => id === node.id)?.record.keeps, topic) ? 0 : 1;
}

export const targetOf = (node: MeshNode, { mesh, topic, group }: GroupRef) => ({
  mesh,
  topic,
  group,
  copies: copiesFor(node, mesh, topic),
});

/**
 * Changes a group, and resolves with the number of failed events that were retried or discarded. Normally `node` makes
 * the change itself. If a rule covers the topic, it asks a keeper to make the change.
 */
export function changeGroup(node: MeshNode, ref: GroupRef, change: Parameters<typeof changeConsumer>[3]) {
  const { mesh, topic } = ref;
  // `rulesOf` may be missing, because `mesh topics` can run inside a node of an earlier version that has no rules.
  const hasRule = rightsRuleFor(node.admission.rulesOf?.(mesh)?.rules ?? [], topic) !== undefined;
  return changeConsumer(node, hasRule ? node.directory.entries({ mesh }) : [], targetOf(node, ref), change);
}
