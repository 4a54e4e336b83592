/**
 * Exposes a node's internals to the packages that serve HTTP and MQTT clients. The node must come from `startNode`.
 * This file does not load the node's implementation.
 */
import type { Events } from "@meshwork/events";
import type { MeshNode } from "../api/types.js";
import type { AttachedPart, NodeRuntime } from "./node-runtime.js";

export const eventsOf = (node: MeshNode): Events => (node as NodeRuntime).events;

/**
 * Attaches a component, such as an MQTT hub or a sink, to a node. The component begins to close when the node does, and
 * `node.close()` waits for it.
 */
export const attachTo = (node: MeshNode, part: AttachedPart): void => (node as NodeRuntime).attach(part);

/**
 * Adds the startup time of a component, such as the MQTT hub, to the node's `bootMs`, because the node is not ready
 * until that component has started.
 */
export const addBootTime = (node: MeshNode, ms: number): void => {
  (node as NodeRuntime).bootMs += ms;
};
