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
import { randomBytes } from "node:crypto";
import { hasExpired, KnownClients, mayPublish } from "@meshwork/clients";
import type { MeshNode } from "@meshwork/node";
import { addBootTime, attachTo, eventsOf, log } from "@meshwork/node/parts";
import { MeshError } from "@meshwork/protocol";
import { Broker } from "./broker/broker.js";
import { Logins } from "./connection/logins.js";
import { RefusalLog } from "./connection/refusal-log.js";
import { Server } from "./connection/server.js";
import { openListeners } from "./listeners/listeners.js";
import { type MqttOptions, mqttSettings } from "./options.js";
import { tellIfSlow } from "./tell-if-slow.js";
import { warningOnce } from "./warning-once.js";

export { groupOf, sharedFilters } from "./broker/shared-groups.js";
export { type MqttOptions, mqttSettings, valueTopicsOf } from "./options.js";
export { deleteRetained, listRetained } from "./retained/for-operators.js";

/**
 * Serves MQTT clients until the node closes. Resolves with the port, or with undefined if the option `mqtt` is not set.
 * Throws MESH_E_BAD_OPTION, MESH_E_PORT_TAKEN or MESH_E_BIND.
 */
export async function serveMqtt(node: MeshNode, options: MqttOptions): Promise<number | undefined> {
  const settings = mqttSettings(options);
  if (settings === undefined) return undefined;
  const events = eventsOf(node);
  const { clock } = events;
  const calledAtMs = clock.nowMs();
  const { name, directory } = node;
  const tell = (text: string, detail?: string) =>
    process.emitWarning(`MQTT clients of ${name}: ${text}`, { type: "MeshworkWarning", ...(detail && { detail }) });
  // The message of a MeshError is enough. Any other error may be a bug, so the warning includes its stack trace.
  const warn = warningOnce(clock, (error) => tell(error.message, error instanceof MeshError ? undefined : error.stack));
  const clients = new KnownClients(node.dataDir, warn, tell);
  const starting = Broker.start({
    ...{ ...settings, events, clock, name, directory, warn, tell },
    random: { next: Math.random, bytes: randomBytes },
    self: node.id,
    mayPublish: (user, topic, clientId) => {
      const client = clients.named(user);
      return user === "" || (client !== undefined && !hasExpired(client) && mayPublish(client, topic, clientId));
    },
  });
  const broker = await tellIfSlow(clock, starting, () =>
    tell("they can connect when this hub has caught up with its messages"),
  );
  const refusals = new RefusalLog(clock, (line) => log("warn", name, () => line), tell);
  const server = new Server({ broker, logins: new Logins(clients, settings.needsLogin), refusals });
  const listeners = await openListeners(node, settings, {
    onIncoming: (incoming) => server.accept(incoming),
    onRefused: (address, fault) => refusals.add(`MQTT client at ${address}`, fault),
    onError: warn,
  }).catch(async (error) => {
    await broker.end();
    throw error;
  });
  const served = events.topic(settings.topic).key;
  events.addStatus((key) => (key === served ? { mqtt: server.figures } : {}));
  attachTo(node, {
    sizes: () => ({ ...listeners.sizes(), ...broker.sizes(), ...server.sizes() }),
    overflows: () => ({ mqtt: broker.dropped }),
    drain: (drainMs) => broker.sessions.drain(drainMs),
    close: async () => {
      server.close();
      await listeners.close();
    },
    flush: () => broker.end(),
  });
  addBootTime(node, clock.nowMs() - calledAtMs);
  return listeners.port;
}
