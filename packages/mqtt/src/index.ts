/**
 * An MQTT broker that stores its messages in kept topics (docs/how-to/mqtt.md). This package is loaded only if a node
 * has the option `mqtt`.
 *
 * `listeners/` accepts connections, `packets/` decodes their packets, and `connection/` handles the packets of one
 * client. `broker/` connects all clients with the topic, `sessions/` holds each client's subscriptions and send queue,
 * and `retained/` holds the retained messages.
 *
 * @module @meshwork/mqtt
 */
import type { MeshNode, NodeOptions } from "@meshwork/node";
import { runtimeOf, settingsOf } from "@meshwork/node/parts";
import { mqttPart } from "./part.js";

export { groupOf, sharedFilters } from "./broker/shared-groups.js";
export { mqttPart } from "./part.js";
export { deleteRetained, listRetained } from "./retained/for-operators.js";

/**
 * Serves MQTT clients until the node closes. Resolves with the port, or with undefined if the option `mqtt` is not set.
 * Throws MESH_E_BAD_OPTION, MESH_E_PORT_TAKEN or MESH_E_BIND.
 */
export async function serveMqtt(node: MeshNode, options: NodeOptions): Promise<number | undefined> {
  const plan = mqttPart.plan(settingsOf(options));
  return plan && (await runtimeOf(node).startPart(mqttPart, plan)).port;
}
