/** What packages that serve other programs use of a node. They get it as `startNode` returned it. This file does not load the code of nodes. */
import type { Events } from "@meshwork/events";
import type { MeshNode } from "../api/types.js";
import type { AttachedPart, NodeRuntime } from "./node-runtime.js";

export const eventsOf = (node: MeshNode): Events => (node as NodeRuntime).events;

/** The part begins to close when the node does, and `node.close()` waits for it. */
export const attachTo = (node: MeshNode, part: AttachedPart): void => (node as NodeRuntime).attach(part);

/** The node is ready only when such a package is. */
export const addBootTime = (node: MeshNode, ms: number): void => {
  (node as NodeRuntime).bootMs += ms;
};
