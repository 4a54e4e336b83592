/**
 * The main integration file of each capability. After a change in one of the folders in `sources`,
 * `npm test -- changed` gives `file` priority.
 *
 * @type {readonly { capability: string, file: string, sources: readonly string[] }[]}
 */
export const CAPABILITIES = [
  ["`mesh up` and the commands", "inline", "supervisor/", "cli/", "testbed/", "meshwork/"],
  ["the library in a program", "library", "node/src/runtime/"],
  ["membership", "membership", "protocol/src/membership/", "protocol/src/gossip/", "node/src/mesh/"],
  [
    "requests, publish and subscribe, byte streams",
    "messages",
    "transport/",
    "node/src/messages/",
    "node/src/pubsub/",
    "node/src/streams/",
  ],
  [
    "topics that keep their events",
    "kept-topics",
    "log/",
    "replicator/",
    "events/src/topics/",
    "events/src/programs/",
    "node/src/events/",
  ],
  ["data of released versions", "stored-data", "log/", "events/src/state/", "node/src/identity/"],
  ["tables", "tables", "events/src/tables/", "events/src/state/"],
  ["groups", "job-queue", "events/src/groups/", "events/src/state/"],
  ["derived topics", "derived-topics", "events/src/derived/"],
  ["HTTP clients", "client-groups", "clients/"],
  ["MQTT", "mqtt", "mqtt/"],
  ["closed meshes", "closed-mesh", "protocol/src/admission/", "node/src/admission/"],
  ["linked meshes", "linked-meshes", "node/src/backbone/", "node/src/targets/"],
  ["the console", "console", "console/"],
  ["monitoring", "metrics", "telemetry/", "node/src/telemetry/"],
  ["chaos", "temporary-cluster", "chaos/"],
].map(([capability, name, ...sources]) => ({
  capability,
  file: `tests/integration/${name}.test.ts`,
  sources: sources.map((source) => `packages/${source}`),
}));
