/** Schemas and endpoints of the kept topics (docs/how-to/keep-events.md). */
import { z } from "@hono/zod-openapi";
import { fails, get, REQUIRED } from "./endpoint-parts.js";
import { count, label, unknownOr } from "./schema-parts.js";

const TopicArchive = z
  .object({
    url: z.string(),
    objects: count,
    bytes: count,
    /** The events that the keeper has and the archive lacks. */
    waiting: count,
    /** The objects that the keeper has found damaged or missing. */
    damagedObjects: count,
    /** Why the keeper's last request failed. Null if it succeeded. */
    error: z.string().nullable(),
  })
  .openapi("TopicArchive");

const TopicKeeper = z
  .object({
    name: z.string(),
    bytes: count,
    /** The size at which it deletes the oldest events. Null: no limit. */
    maxBytes: unknownOr(count),
    /** Events that another keeper has and this one has not. */
    lacks: count,
    damagedFiles: count,
    /** Absent if the keeper does not archive the topic. */
    archive: TopicArchive.optional(),
  })
  .openapi("TopicKeeper");

const TopicGroup = z
  .object({
    name: z.string(),
    /** Programs of a group share the events. A named reader takes all of them, and the mesh remembers how far it is. */
    kind: z.enum(["group", "reader"]),
    done: count,
    running: count,
    /** Events that no program has taken yet. */
    waiting: count,
    /** Events that failed for good. They are in the topic `failedTopic`, with their errors. */
    failed: count,
    failedTopic: unknownOr(z.string()),
    /** Those that take part now. 0 for readers. */
    programs: count,
    /** How long the oldest event has waited that is not done. Null if all are done. */
    oldestMs: unknownOr(count),
    /** How long ago something was done last, or a program came or went. */
    idleMs: count,
    /** How long events have waited while the group has done none. 0 for readers. */
    standstillMs: count,
  })
  .openapi("TopicGroup");

const MqttClient = z
  .object({
    /** As the client chose it. Long ones are cut, like the names of topics. */
    id: z.string(),
    /** Null for a program of the hub's machine that has not logged in. */
    user: unknownOr(z.string()),
    /** Null if its session waits for it. */
    address: unknownOr(z.string()),
    /** The node that serves it. */
    node: z.string(),
    /** One of these three is known: how long it has been connected, how long its lasting session has waited for it, or how long ago it left without one. */
    connectedMs: unknownOr(count),
    awayMs: unknownOr(count),
    leftMs: unknownOr(count),
    subscriptions: count,
    /** Messages of its last connection. */
    published: count,
    /** The MQTT topic of the newest one, and how long ago it came. */
    topic: unknownOr(z.string()),
    idleMs: unknownOr(count),
    /** Messages that it was sent and has not confirmed. */
    unconfirmed: count,
    /** Events of the topic that it has still to go through. Not all of them are for it. */
    behind: count,
    /** Messages with QoS 0 that were lost since it connected, because it was too slow. */
    lost: count,
  })
  .openapi("MqttClient");

export const TopicView = z
  .object({
    mesh: z.string(),
    /** `@acme/orders` belongs to the linked mesh acme. */
    topic: z.string(),
    /** Since the topic began, also those that were deleted. */
    events: count,
    /** Within the last five minutes. Null if no keeper knows it yet. */
    eventsPerMinute: unknownOr(z.number()),
    writers: count,
    /** True if a keeper keeps only the newest value of each key, as for a table. Absent otherwise. */
    compacts: z.boolean().optional(),
    keepers: z.array(TopicKeeper).readonly(),
    /** Nodes with events that no keeper has. */
    waiting: z.array(z.object({ name: z.string(), events: count, forMs: count })).readonly(),
    /** Nodes that have read within the last week, those with most events to read first. Programs that only look are not among them. */
    readers: z
      .array(
        z.object({
          name: z.string(),
          /** The program beside a node that reads, and that node. Null: the node itself reads. */
          client: unknownOr(z.object({ name: z.string(), node: z.string() })),
          keeper: z.string(),
          /** Events that its program has not taken yet. */
          behind: count,
          /** How long the oldest of them has been there. Null if the keeper is of an earlier version. */
          behindMs: unknownOr(count),
          /** Since when it has been gone. Null: it is connected. */
          awayMs: unknownOr(count),
          /** It is connected, or was for ten minutes. Others, such as a script that runs at night, may well be behind. */
          isConstant: z.boolean(),
          /** The keeper will soon delete events that it has not read. */
          isLate: z.boolean(),
        }),
      )
      .readonly(),
    /** Groups and named readers, those with most events to do first. */
    groups: z.array(TopicGroup).readonly(),
    /** True if a keeper has listed 50 groups and named readers, so that further ones may be missing. Absent otherwise. */
    areGroupsCut: z.boolean().optional(),
    /** Programs beside nodes that have appended over HTTP since their node started, the last one first. */
    clients: z.array(z.object({ name: z.string(), node: z.string(), events: count, idleMs: count })).readonly(),
    /** Null if no node serves MQTT clients on the topic. */
    mqtt: unknownOr(
      z.object({
        connected: count,
        /** Lasting sessions whose client is not connected. */
        away: count,
        /** Up to 20 of each node, those with most to tell. */
        clients: z.array(MqttClient).readonly(),
      }),
    ),
    /** Writers whose events have branches: an old backup was restored, or a disk was copied. */
    forks: z.array(z.string()).readonly(),
  })
  .openapi("KeptTopic");

export const TopicList = z
  .object({
    topics: z.array(TopicView).readonly(),
    /** These nodes have listed 200 topics, so further ones may be missing. Absent if there are no such nodes. */
    cutAt: z.array(z.string()).readonly().optional(),
    /** The number of live nodes beyond the 200 that the console asks, keepers first. Absent if it has asked all. */
    unasked: count.optional(),
    /** Nodes that did not answer. Those of versions without kept topics are not among them. */
    silent: z.array(z.string()).readonly(),
  })
  .openapi("TopicList");

/** How many events there were from which Unix time in ms on. */
const counts = z.array(z.object({ atMs: z.number(), events: count })).readonly();

export const TopicActivity = z
  .object({
    /** How the topic grew within the last week. */
    events: counts,
    /** How many of these events each reader had taken. */
    readers: z.array(z.object({ name: z.string(), taken: counts })).readonly(),
    /** The last one to write comes first. */
    writers: z
      .array(
        z.object({
          name: z.string(),
          events: count,
          /** When its last event arrived. Null: before the keeper began to watch. */
          atMs: unknownOr(z.number()),
        }),
      )
      .readonly(),
  })
  .openapi("TopicActivity");

const TopicEvent = z
  .object({
    id: z.string(),
    /** When it was appended, by the writer's clock. */
    atMs: z.number(),
    /** Null if the node is gone. */
    writer: unknownOr(z.string()),
    writerId: z.string(),
    /** Null if it was appended without one. */
    key: unknownOr(z.string()),
    n: count,
    /** Earlier events of this writer that are missing. */
    missed: count,
    bytes: count,
    /** At most 2,000 characters. */
    text: z.string(),
    /** Why it has failed, if a group has set it aside. */
    error: unknownOr(z.string()),
  })
  .openapi("TopicEvent");

export const TopicEvents = z
  .object({
    events: z.array(TopicEvent).readonly(),
    /** Pass it as `after` for the events that follow. Null after the last one. */
    next: unknownOr(z.string()),
  })
  .openapi("TopicEvents");

export const TopicSearch = z
  .object({
    /** The newest matching events so far, in the order of their arrival. */
    events: z.array(TopicEvent).readonly(),
    /** How many events the search has looked at. */
    looked: count,
    /** When the last one of them was appended. Null before the first one. */
    lookedAtMs: unknownOr(z.number()),
    /** Otherwise the search goes on, and the same request asks about it again. */
    isDone: z.boolean(),
  })
  .openapi("TopicSearch");

export const TopicTable = z
  .object({
    /** All keys that have a value. */
    keys: count,
    /** The number of keys that match `contains`. */
    matching: count,
    /** Up to `limit` rows, in the order of their keys. `text` is JSON, and is cut after 2,000 characters. */
    rows: z.array(z.object({ key: z.string(), text: z.string(), isCut: z.boolean().optional() })).readonly(),
    /** False if the console's node has not caught up with a keeper, so that the values may be old. */
    isCurrent: z.boolean(),
    /** True if a keeper's limit has deleted events that the table never got. */
    hasMissedEvents: z.boolean(),
  })
  .openapi("TopicTable");

export const TableValue = z
  .object({
    /** The whole value as JSON. Null if the key has no value. */
    text: unknownOr(z.string()),
    /** The id of the change that has set the value. Null if the key has no value. */
    id: unknownOr(z.string()),
  })
  .openapi("TableValue");

export const TopicEventBody = z
  .object({
    event: TopicEvent,
    /** The whole event. */
    base64: z.string(),
  })
  .openapi("TopicEventBody");

/** How many rows an answer leaves out before its first one. */
export const offset = z.coerce.number().int().min(0).max(1_000_000);
export const topic = { mesh: label, topic: z.string().min(1).max(128) };
/** Unix time in ms. */
const since = z.coerce.number().int().min(0).max(Number.MAX_SAFE_INTEGER);
/** Only events whose text, key or writer contains this. */
export const contains = z.string().max(200);
export const key = z.string().min(1).max(1_024);
export const READ_CODES = [
  "MESH_E_NOT_ADMITTED",
  "MESH_E_NO_CANDIDATE",
  "MESH_E_BAD_OPERATION",
  "MESH_E_BAD_OPTION",
  "MESH_E_TIMEOUT",
  "MESH_E_CLOSED",
] as const;

export const topics = get("/api/topics", TopicList, "Topics that keep their events, as the nodes that store them say");

export const topicActivity = get(
  "/api/topics/activity",
  TopicActivity,
  "What happened with a topic within the last week",
  {
    description: "As the keeper says that has watched it for longest.",
    request: { query: z.strictObject(topic) },
    ...fails("MESH_E_NO_CANDIDATE"),
  },
);

export const topicEvents = get("/api/topics/events", TopicEvents, "Up to 100 events of a topic", {
  description:
    "Without `since` and `after`: the last ones. `contains` then looks only at the last 10,000 events, or at `last` of them. `/api/topics/search` looks at all.",
  request: {
    query: z.strictObject({
      ...topic,
      since: since.optional(),
      /** The `next` of an answer. */
      after: z.string().max(8_000).optional(),
      contains: contains.optional(),
      last: z.coerce.number().int().min(1).max(10_000).optional(),
    }),
  },
  ...fails(...READ_CODES),
});

export const topicSearch = get("/api/topics/search", TopicSearch, "The newest 100 events that contain a text", {
  description:
    "Looks at the whole topic, or at its events since a time, and answers after a second at the latest. Repeat the request until `isDone`. A search ends if nobody asks about it for 10 s.",
  request: { query: z.strictObject({ ...topic, contains: contains.min(1), since: since.optional() }) },
  ...fails(...READ_CODES, "MESH_E_OVERLOADED", "MESH_E_UNREACHABLE"),
});

export const topicTable = get("/api/topics/table", TopicTable, "The newest value of each key of a topic", {
  description: "`contains` looks at keys and values.",
  request: {
    query: z.strictObject({
      ...topic,
      contains: contains.optional(),
      offset: offset.optional(),
      /** Default 500. */
      limit: z.coerce.number().int().min(1).max(500).optional(),
    }),
  },
  ...fails(...READ_CODES, "MESH_E_OVERLOADED", "MESH_E_UNREACHABLE"),
});

export const tableValue = get("/api/topics/table/value", TableValue, "The whole value of one key", {
  request: { query: z.strictObject({ ...topic, key }) },
  ...fails(...READ_CODES, "MESH_E_OVERLOADED", "MESH_E_UNREACHABLE"),
});

export const topicEvent = get("/api/topics/event", TopicEventBody, "One event, as a whole", {
  description: "`id` and `atMs` are those of an event in another answer.",
  request: {
    query: z.strictObject({
      ...topic,
      id: z.string().min(1).max(200),
      atMs: since.openapi(REQUIRED),
    }),
  },
  ...fails(...READ_CODES, "MESH_E_NO_SUCH_EVENT", "MESH_E_UNREACHABLE"),
});
