/** The pools that limit other nodes, each with a test that fails without it (see scripts/test-limits.mjs). */
const testIn = (pkg) => (name, test) => ({ file: `packages/${pkg}/src/${name}.test.ts`, test });
const [events, log, node, replicator, transport] = ["events", "log", "node", "replicator", "transport"].map(testIn);
const waiting = (pool) => ({ pool, ...events("peer-limits", `without room in ${pool},`) });
const refusing = (pool) => ({ pool, ...events("peer-limits", `share of ${pool}`) });

export const NODE_POOLS = [
  { pool: "memory", ...node("messages/running-handlers", "a peer has 64 MiB for long bodies") },
  ...["readAhead", "archiveObjects"].map(waiting),
  { pool: "readAhead", part: "large events", ...log("files/read-pace", "if their first event is larger") },
  { pool: "readAhead", part: "slow readers", ...node("events/channels.integration", "a reader that takes nothing") },
  { pool: "readEvents", ...events("peer-limits", "a client's read waits to decode events") },
  { pool: "pushedBatches", ...node("events/channels.integration", "a peer has 48 MiB for unfinished events") },
  { pool: "partialBatches", ...replicator("partial-batches", "a full pool takes a further beginning") },
  { pool: "diskQueue", part: "pushes", ...events("peer-limits", "diskQueue, a peer's push waits") },
  { pool: "diskQueue", part: "appends", ...events("peer-limits", "diskQueue, a peer's append waits") },
  { pool: "overhead", ...transport("streams/stream-pools", "no room for the stream's overhead") },
  { pool: "stored", ...events("groups/record-cache", "the records of one writer take half of its share") },
  ...["topics", "companionTopics"].map(refusing),
  ...["topicFigures", "lossRequests", "rosterRequests", "completenessRequests"].map(waiting),
  { pool: "rosterRecords", ...events("sites/roster", "a change costs its user what it adds") },
  { pool: "topicOpenings", part: "reads", ...events("peer-limits", "topicOpenings, a peer's read waits") },
  { pool: "topicOpenings", part: "appends", ...events("peer-limits", "topicOpenings, a peer's append waits") },
  { pool: "archiveSearches", ...events("peer-limits", "has used up its searches of the archive") },
  ...["groups", "groupMembers", "memberships"].map(refusing),
  { pool: "groupJobs", ...events("groups/group-leader", "groups with slow workers share a limited memory") },
  { pool: "shelvedJobs", ...events("groups/retries", "a full shelf makes further jobs wait") },
  { pool: "prefetchedJobs", ...events("groups/prefetch", "the workers of a node share a limited memory") },
  { pool: "requests", ...node("limits/peer-limits", "a peer's requests are refused") },
  { pool: "messages", ...node("telemetry/busy-time", "how long it waited for a place among the handlers") },
  { pool: "messageStreams", ...node("messages/message-server", "only 12 message streams") },
  { pool: "byteStreams", ...node("streams/many-streams", "256 are accepted") },
  { pool: "topicStreams", ...node("limits/peer-limits", "a peer's streams of topics are refused") },
  { pool: "streamBuffers", ...node("streams/many-streams", "the first 64 streams of a peer have large buffers") },
  { pool: "unread", ...transport("native/unread-bytes", "a peer with too many unread bytes") },
  { pool: "unreadWindows", ...transport("streams/stream-pools", "a connection widens its window only") },
  { pool: "readBuffers", ...transport("streams/stream-pools", "are read in small chunks") },
  { pool: "statsStreams", ...node("stats/stats-server", "one peer leaves room for the others") },
  { pool: "telemetryBatches", ...node("telemetry/telemetry-forwarder", "a peer that opens many streams") },
];
