/**
 * A node of the demo shop uses these functions to decide whether to run a task. They look only at the node's directory
 * of members.
 */
import type { MeshNode } from "@meshwork/node";

export const isKept = ({ mesh, directory }: MeshNode, topic: string): boolean =>
  directory.entries({ mesh }).some(({ record }) => record.keeps?.includes(topic));

/**
 * Whether this node has the lowest id of its type in its mesh. The demo uses this to choose one node for tasks that
 * must not run on several nodes.
 */
export const isFirstOfType = ({ id, mesh, type, directory }: MeshNode): boolean =>
  directory.entries({ mesh, type }).every((entry) => entry.id >= id);
