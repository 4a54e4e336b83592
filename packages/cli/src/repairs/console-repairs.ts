/**
 * Implements the repair actions of the console's page, such as retrying failed events. They share their code with `mesh
 * topics`, `mesh table` and `mesh client`.
 */

import { MeshError } from "@meshwork/base";
import type { Repairs } from "@meshwork/console";
import { askForStatus, forEachFailed, textsOf } from "@meshwork/events";
import type { MeshNode } from "@meshwork/node";
import { changeGroup, copiesFor, type GroupRef, runtimeOf, targetOf } from "@meshwork/node/parts";
import { keepsTopic, newestGroups, retainedTopicOf } from "@meshwork/protocol";

/** Most consoles never need these two packages, so each is loaded at its first use. */
const mqtt = () => import("@meshwork/mqtt");
const clients = () => import("@meshwork/clients");

export function repairsOf(node: MeshNode): Repairs {
  const { events } = runtimeOf(node);
  // Returns whether the node serves HTTP, MQTT or Kafka clients. These counters exist only on nodes that do.
  const serves = () => ["httpClients", "mqttClients", "kafkaClients"].some((name) => name in node.stats().sizes);
  return {
    forEachFailed: (ref, onEvent) => forEachFailed(node, targetOf(node, ref), onEvent),
    settle: (action, ref, event) => changeGroup(node, ref, { action, kind: "group", event }),
    programsOf: (ref, kind) => programsOf(node, ref, kind),
    rewind: async (ref, kind, sinceMs) => void (await changeGroup(node, ref, { action: "rewind", kind, sinceMs })),
    textsOf,
    retained: async (ref) => (await mqtt()).listRetained(events, ref),
    deleteRetained: async (ref, name) =>
      (await mqtt()).deleteRetained(events, ref, name, copiesFor(node, ref.mesh, retainedTopicOf(ref.topic))),
    clients: async () => ({
      node: node.name,
      serves: serves(),
      clients: (await clients()).listClients(node.dataDir).map((client) => {
        const { name, expiresAtMs = null, append, read, work, call, mqtt, mqttPublish, mqttSubscribe } = client;
        return { name, expiresAtMs, append, read, work, call, mqtt, mqttPublish, mqttSubscribe };
      }),
    }),
    addClient: async ({ name, append = [], read = [], work = [], mqtt = [] }) => {
      const { addClient, isMqttFilter } = await clients();
      const wrong = mqtt.find((filter) => !isMqttFilter(filter));
      if (wrong !== undefined)
        throw new MeshError("MESH_E_BAD_ARGUMENT", `${wrong} is not a filter of MQTT, such as home/lamp/#`);
      return addClient(node.dataDir, name, { append, read, work, mqtt });
    },
    removeClient: async (name) => (await clients()).removeClient(node.dataDir, name),
  };
}

async function programsOf(node: MeshNode, { mesh, topic, group }: GroupRef, kind: "group" | "reader") {
  const keepers = node.directory.entries({ mesh }).filter(({ record }) => keepsTopic(record.keeps, topic));
  const { answers } = await askForStatus(node, keepers, topic);
  if (answers.length === 0)
    throw new MeshError("MESH_E_TIMEOUT", `no keeper of ${topic} answers, so nothing was changed`);
  const groups = newestGroups(answers.map(({ status }) => status.groups ?? []));
  return groups.find((each) => each.name === group && each.kind === kind)?.members;
}
