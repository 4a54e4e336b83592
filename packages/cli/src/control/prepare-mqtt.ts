/** Prepares MQTT for a node that is about to start. Without the option `mqtt`, no MQTT code is loaded. */
import type { MeshNode, NodeOptions } from "@meshwork/node";
import { keptTopics, settingsOf } from "@meshwork/node/parts";
import type { Place } from "../terminal/io.js";

interface PreparedMqtt {
  /**
   * The node's `keep` option, extended by the topics in which a hub stores MQTT data. If the program has configured one
   * of these topics itself, the program's settings apply.
   */
  readonly keep: NonNullable<NodeOptions["keep"]>;
  /**
   * Starts serving MQTT, and closes the node if that fails. Call it after the HTTP port is open, because WebSockets
   * share that port.
   */
  readonly serve: (node: MeshNode) => Promise<void>;
}

const MESSAGE_DAYS = 30;

/**
 * Validates the MQTT settings, and throws MESH_E_BAD_OPTION if they are invalid. Returns undefined if the node serves
 * no MQTT.
 */
export async function prepareMqtt(
  options: NodeOptions,
  variables: Place["env"] = process.env,
): Promise<PreparedMqtt | undefined> {
  const settings = settingsOf(options, variables);
  const { mqtt, keep = [] } = settings;
  if (mqtt === undefined) return undefined;
  const { mqttSettings, serveMqtt, valueTopicsOf } = await import("@meshwork/mqtt");
  const { topic, limits } = mqttSettings(settings)!;
  // The topic that stores the MQTT messages is not compacted, because offline clients must get every message. The
  // topics of retained messages and sessions need only the newest value of each key.
  const own = {
    [topic]: { days: Math.max(MESSAGE_DAYS, limits.sessionDays), whenFull: "delete" as const },
    ...Object.fromEntries(valueTopicsOf(topic).map((name) => [name, { compact: true }])),
  };
  return {
    keep: { ...own, ...Object.fromEntries(keptTopics(keep)) },
    serve: async (node) => {
      try {
        await serveMqtt(node, options, variables);
      } catch (error) {
        await node.close("the address for MQTT cannot be used");
        throw error;
      }
    },
  };
}
