/**
 * The zod schemas of the console's API. The OpenAPI document and the types are derived from them. The dashboard imports
 * the types from api-types.ts.
 *
 * - Every `…AgeMs` field is an age by the console's monotonic clock, measured when the response or stream message was
 *   built. A client adds the time since it received the message, so the clocks of two machines are never compared.
 * - Every `…AtMs` is wall-clock time in milliseconds since the epoch, for display only.
 * - An unknown value is `null`, never 0.
 * - Ids have 64 lower-case hex digits, trace ids 32 and span ids 16.
 */

import { z } from "@hono/zod-openapi";
import { MeshRules } from "./admission-schemas.js";
import { About, AlertCounts, AlertView } from "./alert-schemas.js";
import { HistoryMark } from "./history-schemas.js";
import { BootState, NodeView, RuntimeView } from "./node-schemas.js";
import { MeshProblems } from "./problem-schemas.js";
import { ageMs, count, PathView, unknownOr } from "./schema-parts.js";
import { SiteTotals } from "./site-schemas.js";

export * from "./action-schemas.js";
export * from "./admission-schemas.js";
export * from "./node-schemas.js";
export { ErrorBody, NodeRef, PathView } from "./schema-parts.js";

export const Health = z.object({ status: z.literal("ok") }).openapi("Health");

/**
 * A gossip connection between the neighbours `a` and `b`, where `a` is the smaller node id. A pair of nodes is listed
 * once for each mesh in which they are neighbours.
 */
export const LinkView = z
  .object({
    /** Identifies the gossip connection, in the form `<mesh>|<a>|<b>`. */
    key: z.string(),
    mesh: z.string(),
    a: z.string(),
    b: z.string(),
    aName: unknownOr(z.string()),
    bName: unknownOr(z.string()),
    /**
     * `aReports` says whether `a` lists `b` as its neighbour, and is null if the console has no stats from `a`.
     * `bReports` says the same for the opposite direction.
     */
    aReports: unknownOr(z.boolean()),
    bReports: unknownOr(z.boolean()),
    /**
     * The network path between the two nodes. While the path changes, the nodes' reports can disagree, and the path is
     * then shown as `relay`. Null if neither node reports a path, for example because both run older versions.
     */
    path: unknownOr(PathView),
    /** The time since one of the two neighbours first reported this gossip connection. */
    sinceMs: ageMs,
    /**
     * The time since either neighbour last reported this gossip connection. `/api/stream` resends a connection only
     * when the connection changes, so this field goes out of date there. Clients of that stream should use the two
     * nodes' field `statsAgeMs` instead, which is the age of a node's last report.
     */
    ageMs: ageMs,
  })
  .openapi("Link");

/**
 * A request or one-way message, as reconstructed from its trace spans. The fields `bytes` and `outcome` come from the
 * sender's span, if the console has received that span.
 */
export const MessageView = z
  .object({
    /** `<trace id>-<span id>` of the sender's span. */
    key: z.string(),
    traceId: z.string(),
    /** When the message was sent, by the sender's clock. */
    atMs: z.number(),
    /** The time since the message was sent. */
    ageMs,
    from: unknownOr(z.string()),
    fromMesh: unknownOr(z.string()),
    to: unknownOr(z.string()),
    toMesh: unknownOr(z.string()),
    operation: unknownOr(z.string()),
    bytes: unknownOr(count),
    /** `ok` or the error's code. */
    outcome: unknownOr(z.string()),
    /** The error's text. Absent if the message did not fail. */
    error: z.string().optional(),
    durationMs: unknownOr(z.number().nonnegative()),
    /** True if both the sender's and the receiver's span have arrived. */
    paired: z.boolean(),
  })
  .openapi("Message");

export const TraceSummary = z
  .object({
    traceId: z.string(),
    /** Name of the root span. Null until the root arrives. */
    rootName: unknownOr(z.string()),
    rootNode: unknownOr(z.string()),
    /** The operation of the trace's root span, if that span belongs to a request or a one-way message. */
    operation: unknownOr(z.string()),
    /** Operations of all messages in the trace, in order of their first span. */
    operations: z.array(z.string()),
    startedAtMs: z.number(),
    durationMs: z.number().nonnegative(),
    spanCount: count,
    errorCount: count,
    /** Names of the nodes that have spans in the trace, in order of their first span. */
    nodes: z.array(z.string()),
    meshes: z.array(z.string()),
    services: z.array(z.string()),
    /** Time since the trace's last span reached the console. */
    ageMs,
  })
  .openapi("TraceSummary");

const attributeValue = z.union([
  z.string(),
  z.number(),
  z.boolean(),
  z.array(z.union([z.string(), z.number(), z.boolean()])),
]);
const attributes = z.record(z.string(), attributeValue);

/** Why a span took so long. */
export const SlowReason = z
  .object({
    /**
     * - `event_loop`: a computation blocked a node's event loop.
     * - `other_node`: the handler waited for its own calls.
     * - `queue`: too many handlers were running, or a handler refused because it was overloaded.
     * - `handler`: the handler waited for something outside the mesh.
     * - `on_the_way`: the time was spent outside of handlers.
     */
    kind: z.enum(["event_loop", "other_node", "queue", "handler", "on_the_way", "unknown"]),
    text: z.string(),
    /**
     * The node in which the delay occurred. Null if the console cannot identify the node, or if the delay occurred
     * between nodes.
     */
    node: unknownOr(z.string()),
    /**
     * The span that caused the delay, possibly in another trace. That span's field `slow` says why it was slow in turn.
     * Null if this reason is the root cause.
     */
    next: unknownOr(z.object({ traceId: z.string(), spanId: z.string() })),
  })
  .openapi("SlowReason");

export const SpanView = z
  .object({
    spanId: z.string(),
    parentSpanId: unknownOr(z.string()),
    /** True if the span has a parent that is not in the trace store. */
    orphan: z.boolean(),
    /**
     * The span's depth in the tree, where a root has 0. Spans are listed depth first, so the depth is enough to draw
     * the tree.
     */
    depth: count,
    name: z.string(),
    kind: z.enum(["unspecified", "internal", "server", "client", "producer", "consumer"]),
    /** The OpenTelemetry attribute `service.name`, which holds the node's type. */
    service: unknownOr(z.string()),
    node: unknownOr(z.string()),
    mesh: unknownOr(z.string()),
    /** Start relative to the trace's earliest span, by the nodes' own clocks. */
    offsetMs: z.number().nonnegative(),
    durationMs: z.number().nonnegative(),
    status: z.enum(["unset", "ok", "error"]),
    statusMessage: z.string(),
    attributes,
    events: z.array(z.object({ name: z.string(), offsetMs: z.number(), attributes })),
    /** Why the span was slow. Null for spans of less than 10 ms that did not fail, and for byte streams. */
    slow: unknownOr(SlowReason),
  })
  .openapi("Span");

export const TraceView = TraceSummary.extend({ spans: z.array(SpanView) }).openapi("Trace");

const BootStep = SpanView.pick({
  name: true,
  offsetMs: true,
  durationMs: true,
  status: true,
  statusMessage: true,
  attributes: true,
}).openapi("BootStep");

/**
 * Describes a node's boot. It is built from the span `mesh.node.ready`, whose child spans are the boot's steps, in
 * order.
 */
export const BootTrace = z
  .object({
    name: z.string(),
    traceId: z.string(),
    state: BootState,
    startedAtMs: z.number(),
    durationMs: z.number().nonnegative(),
    /**
     * The step at which the boot has stalled or failed. If the boot is still running normally, this is the last step
     * that has finished.
     */
    step: unknownOr(z.string()),
    message: unknownOr(z.string()),
    steps: z.array(BootStep),
    ageMs,
  })
  .openapi("BootTrace");

export const ServiceRef = z.object({ mesh: z.string(), service: z.string() }).openapi("ServiceRef");

/** Rate over the last minute. Null until the console has counted for ten seconds. */
const callsPerMinute = unknownOr(z.number().nonnegative());
/** The rate of failed calls over the last minute. */
const failedPerMinute = callsPerMinute;

/**
 * Calls between two services since the console started. A service is all nodes of one type in one mesh. A call counts
 * once, when the console has received both the caller's span and the handler's span. The caller's span is enough if the
 * call failed, or if the called mesh sends no spans to this console.
 */
export const ServiceEdge = z
  .object({
    key: z.string(),
    from: ServiceRef,
    to: ServiceRef,
    operation: z.string(),
    calls: count,
    errors: count,
    meanMs: z.number().nonnegative(),
    maxMs: z.number().nonnegative(),
    /** The percentiles cover the durations of the newest 256 calls. */
    p50Ms: z.number().nonnegative(),
    p95Ms: z.number().nonnegative(),
    p99Ms: z.number().nonnegative(),
    /** Time since the last counted call. */
    ageMs,
    callsPerMinute,
    failedPerMinute,
    /**
     * Whether the calls are byte streams. A stream's duration is the time for which it was open, and says nothing about
     * speed.
     */
    isStream: z.boolean(),
  })
  .openapi("ServiceEdge");

export const NodeEdge = z
  .object({
    key: z.string(),
    from: z.string(),
    to: z.string(),
    calls: count,
    errors: count,
    ageMs,
    callsPerMinute,
    failedPerMinute,
    /** The 95th percentile of the durations of the newest 64 calls. Null if all calls were byte streams. */
    p95Ms: unknownOr(z.number().nonnegative()),
  })
  .openapi("NodeEdge");

export const ServiceGraph = z
  .object({
    /** How long the console has been counting calls between services. */
    windowMs: ageMs,
    services: z.array(ServiceRef),
    edges: z.array(ServiceEdge),
    /** The same calls as in `edges`, grouped by node instead of by service. */
    nodeEdges: z.array(NodeEdge),
    /** The number of calls for which the console has received the caller's span, but not the handler's span. */
    unpaired: count,
    /** The number of calls that are missing from `edges` because the graph had reached its maximum number of edges. */
    uncounted: count,
  })
  .openapi("ServiceGraph");

export const EventView = HistoryMark.omit({ peer: true })
  .extend({
    /**
     * The kind of event. The kinds about members are node.joined, node.updated, node.restarted, node.suspected,
     * node.refuted, node.dead, node.left and node.expired. Other kinds include boot.stalled, boot.failed, api.kill and
     * api.spawn.
     */
    kind: z.string(),
    /**
     * The names of the nodes that reported the event. For the start or end of a suspicion, this is the suspecting node.
     * For a death, these are the members that signed the obituary, starting with its author.
     */
    by: z.array(z.string()),
  })
  .openapi("Event");

export const StoreView = z
  .object({
    traces: count,
    spans: count,
    bytes: count,
    maxSpans: count,
    maxBytes: count,
    receivedSpans: count,
    /**
     * The number of spans that the trace store has evicted, together with their traces, to stay within its size limits.
     */
    evictedSpans: count,
    /** Spans that were refused because they were malformed or above a limit. */
    rejectedSpans: count,
    /**
     * The fraction of incoming spans that the trace store has rejected, from 0 to 1. Null before the first span. A span
     * that was stored and later evicted does not count as rejected.
     */
    droppedShare: unknownOr(z.number()),
  })
  .openapi("TraceStore");

export const MeshSummary = z
  .object({
    mesh: z.string(),
    live: count,
    /** Live members that this console suspects. */
    suspected: count,
    byType: z.record(z.string(), count),
  })
  .openapi("MeshSummary");

/**
 * Describes the simulated members of `mesh up --synthetic`. In this mode, every API response also has the header
 * `meshwork-synthetic`.
 */
export const SyntheticView = z
  .object({
    /** The number of simulated members, including the few real nodes that gossip on their behalf. */
    nodes: count,
    /** True once the console lists all simulated members, and the simulation has begun to change them. */
    populated: z.boolean(),
    /** How many simulated members are configured to change per second. */
    changedPerSecond: z.number().nonnegative(),
  })
  .openapi("Synthetic");

const Budget = z
  .object({ cpuBudgetCores: z.number().positive(), ramBudgetBytes: z.number().positive() })
  .openapi("Budget");

/** The CPU and memory budgets that a new node gets if its spawn request specifies none. */
export const DefaultBudgets = z.object({ byType: z.record(z.string(), Budget), otherTypes: Budget });

/**
 * The health of the cluster in one sentence. `text`, `names` and `forMs` combine to e.g. "2 of 18 nodes died: a, b, for
 * 3 minutes".
 */
export const ClusterHealth = z
  .object({
    /** `known` means that something is wrong, but a user has acknowledged it or a chaos run causes it. */
    state: z.enum(["good", "known", "warn", "bad"]),
    text: z.string(),
    /** The names of the nodes or of the mesh that the field `text` is about. */
    names: z.array(z.string()),
    forMs: unknownOr(ageMs),
    /** What the operator should do about the cluster's problem. Null if all is well. */
    advice: unknownOr(z.string()),
    /** The labels of the nodes in `names`, by name. Absent if none of these nodes has a label. */
    labels: z.record(z.string(), z.string()).optional(),
    /** The tab of the dashboard that shows the cause of the problem in `text`. */
    view: z.literal("sites").optional(),
    /** The number of other problems, which are less urgent than the problem in `text`. */
    further: count,
    /** The last failed or slow call, as `<trace id>/<span id>`. Absent if `text` is not about calls. */
    call: z.string().optional(),
    /** The topic and group that `text` is about, if any. */
    about: About.optional(),
    /**
     * The sites that are offline within their allowed silence, which is not a problem. Absent if there are none. `sites`
     * lists the five longest outages, each with the Unix time of the last contact.
     */
    offline: z
      .object({
        count,
        sites: z.array(z.object({ name: z.string(), label: unknownOr(z.string()), sinceMs: z.number() })),
      })
      .optional(),
  })
  .openapi("ClusterHealth");

export const ClusterSummary = z
  .object({
    atMs: z.number(),
    health: ClusterHealth,
    /** Live members in the console's own directory, including the console itself. */
    live: count,
    meshes: z.array(MeshSummary),
    links: count,
    console: z.object({
      name: z.string(),
      id: z.string(),
      mesh: z.string(),
      observes: z.array(z.string()),
      pid: count,
      uptimeMs: ageMs,
    }),
    /** The meshes that have an authority. All others admit every node. */
    admission: z.array(MeshRules),
    /**
     * Whether this console can control processes, inject faults and run tests. It is false for `mesh console`, which
     * has not started the nodes.
     */
    launcher: z.boolean(),
    /** The default CPU and memory budgets of new nodes. Null without a launcher. */
    defaultBudgets: unknownOr(DefaultBudgets),
    /**
     * Counts the processes that the supervisor manages. Null if there is no supervisor, or if the supervisor does not
     * answer.
     */
    supervised: unknownOr(z.object({ processes: count, running: count, ageMs })),
    demo: unknownOr(z.object({ running: z.boolean(), hasSites: z.literal(true).optional() })),
    /** `running` is the number of active faults. `changes` grows whenever a chaos run changes. Null if chaos runs are disabled. */
    chaos: unknownOr(z.object({ running: count, changes: count })),
    /** `changes` grows whenever a test run changes. Null if test runs are disabled. */
    tests: unknownOr(z.object({ changes: count })),
    /**
     * The console's subscriptions to the nodes' stats. `watched` counts the open subscriptions. Each node should send
     * its stats every `intervalMs`, and `fresh` counts the nodes that did so within the last three intervals.
     */
    stats: z.object({ watched: count, fresh: count, intervalMs: count }),
    /** How many nodes use each QUIC library (`native` or `npm`). Only nodes with fresh stats are counted. */
    bindings: z.record(z.string(), count),
    /** The number of cores of the console's machine, and its load average over the last minute. */
    host: z.object({ cores: count, load: z.number().nonnegative() }),
    alerts: AlertCounts,
    /** The five most urgent problems of the nodes. `GET /api/problems` lists more. Older consoles lack this field. */
    problems: MeshProblems.optional(),
    /** The site counts, added up over the rosters of all meshes. Null if no mesh has a roster. */
    sites: unknownOr(SiteTotals),
    /**
     * Totals over all topics that have a keeper. The console computes them from each live node's latest report about
     * its topics.
     */
    topics: z.object({
      /** The rate over the last five minutes. Null if no keeper knows the rate yet. */
      eventsPerMinute: unknownOr(z.number()),
      /**
       * The number of events that have been waiting for more than five seconds to reach a keeper. Null if no node has
       * answered the console's query yet.
       */
      withoutCopy: unknownOr(count),
    }),
    /**
     * This field and the next two are totals over the nodes that have sent stats recently. They are null if no node
     * has.
     */
    framesSentPerMinute: unknownOr(z.number()),
    framesReceivedPerMinute: unknownOr(z.number()),
    telemetryDropped: unknownOr(count),
    store: StoreView,
    streamClients: count,
    /** True if the console or the caller's token is read-only, so that requests for changes are refused. */
    readOnly: z.boolean(),
    /** Address of the Jaeger page that shows the same traces. Null if none is configured. */
    jaegerUrl: unknownOr(z.string()),
    synthetic: unknownOr(SyntheticView),
  })
  .openapi("Cluster");

/** Whether every node's own directory lists exactly the members that it should. The console asks each node over the mesh. */
export const Convergence = z
  .object({
    converged: z.boolean(),
    live: count,
    expected: unknownOr(count),
    elapsedMs: z.number().nonnegative(),
    /** Members that did not return their own directory, and why. */
    unanswered: z.array(z.object({ name: z.string(), reason: z.string() })),
    /** `lacks` names the members that are missing from the directory of the node `at`. */
    missing: z.array(z.object({ at: z.string(), lacks: z.array(z.string()) })),
    /** `lists` names the members that the directory of the node `at` lists but should not. */
    unexpected: z.array(z.object({ at: z.string(), lists: z.array(z.string()) })),
  })
  .openapi("Convergence");

// The server-sent events of `/api/stream` are named `snapshot`, `delta` and `ping`. Each has the id `<run>-<seq>`.
// `run` is a random string that changes when the console restarts, and `seq` is a sequence number.

export const Snapshot = z
  .object({
    seq: count,
    atMs: z.number(),
    cluster: ClusterSummary,
    nodes: z.array(NodeView),
    links: z.array(LinkView),
    /** Up to 100 messages, newest first. */
    messages: z.array(MessageView),
    /** Up to 100 events, newest first. */
    events: z.array(EventView),
    services: ServiceGraph,
    /** The open and resolved alerts, newest first. */
    alerts: z.array(AlertView),
  })
  .openapi("Snapshot");

/**
 * The first message of `/api/stream?only=events`. The later messages also contain only events. This stream needs no
 * stats, so opening it does not make the console request stats from the nodes.
 */
export const EventSnapshot = Snapshot.pick({ seq: true, atMs: true, events: true }).openapi("EventSnapshot");

/** Snapshot of `/api/stream?only=runtime`: the resources that each node holds. */
export const RuntimeSnapshot = z
  .object({ seq: count, atMs: z.number(), runtime: z.array(RuntimeView) })
  .openapi("RuntimeSnapshot");

/**
 * The changes since the sequence number `from`. That number is the `seq` of the stream's previous message, or comes
 * from the header Last-Event-ID after a reconnect. Each item in `nodes`, `links` and `messages` replaces the client's
 * item with the same key. `services` and `cluster` replace the client's previous values completely. An absent field has
 * not changed.
 */
export const Delta = z
  .object({
    from: count,
    seq: count,
    atMs: z.number(),
    cluster: ClusterSummary.optional(),
    nodes: z.array(NodeView).optional(),
    removedNodes: z.array(z.string()).optional(),
    links: z.array(LinkView).optional(),
    removedLinks: z.array(z.string()).optional(),
    messages: z.array(MessageView).optional(),
    events: z.array(EventView).optional(),
    /** This field is sent only on a stream with `only=runtime`. */
    runtime: z.array(RuntimeView).optional(),
    /** New annotations for the timeline, oldest first, at most 200. `GET /api/history` returns the earlier ones. */
    marks: z.array(HistoryMark).optional(),
    /** Changed alerts, newest first. */
    alerts: z.array(AlertView).optional(),
    removedAlerts: z.array(count).optional(),
    services: ServiceGraph.optional(),
  })
  .openapi("Delta");

/**
 * The console sends a ping on its stream after 2 s without another message. A client that receives nothing for more
 * than 5 s should treat its data as stale.
 */
export const Ping = z.object({ seq: count, atMs: z.number() }).openapi("Ping");

// Each list is wrapped in an object, so that fields can be added to the response later.

export const NodeList = z.object({ atMs: z.number(), nodes: z.array(NodeView) }).openapi("NodeList");
export const LinkList = z.object({ atMs: z.number(), links: z.array(LinkView) }).openapi("LinkList");
export const MessageList = z.object({ atMs: z.number(), messages: z.array(MessageView) }).openapi("MessageList");
export const EventList = z.object({ atMs: z.number(), events: z.array(EventView) }).openapi("EventList");
export const TraceList = z
  .object({ atMs: z.number(), traces: z.array(TraceSummary), store: StoreView })
  .openapi("TraceList");
