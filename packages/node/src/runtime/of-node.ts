/**
 * Gives the packages that serve external clients access to the internals of a node that `startNode` returned. This file
 * does not load the node's implementation.
 */
import type { Events } from "@meshwork/events";
import type { MeshNode } from "../api/types.js";
import type { AttachedPart, NodeRuntime } from "./node-runtime.js";

export const eventsOf = (node: MeshNode): Events => (node as NodeRuntime).events;

/** Attaches a part to a node. The part begins to close when the node does, and `node.close()` waits for it. */
export const attachTo = (node: MeshNode, part: AttachedPart): void => (node as NodeRuntime).attach(part);

/** Adds a package's startup time to `bootMs`, because the node is ready only once that package is. */
export const addBootTime = (node: MeshNode, ms: number): void => {
  (node as NodeRuntime).bootMs += ms;
};
