/**
 * The schemas of nodes and directories. schemas.ts explains what age fields and null values mean.
 *
 * Nodes can disagree about a member's state. `state` comes from the console's own directory, and `observers` lists the
 * nodes that disagree. A suspicion is local to one node. A death applies to the whole mesh, because two members sign an
 * obituary that all nodes accept.
 */
import { z } from "@hono/zod-openapi";
import { PassView } from "./admission-schemas.js";
import { ageMs, count, PathView, unknownOr } from "./schema-parts.js";

export const FrameCounts = z
  .object({ sent: count, received: count, sentBytes: count, receivedBytes: count })
  .openapi("FrameCounts");

/** A node's traffic on one topic. Counts are totals since the node started, and rates cover the last minute. */
export const TopicTraffic = z
  .object({
    subscriptions: count,
    published: count,
    received: count,
    missed: count,
    publishedPerMinute: z.number().nonnegative(),
    receivedPerMinute: z.number().nonnegative(),
  })
  .openapi("Topic");

/** A byte stream that was open when the node sent its stats. */
export const ByteStream = z
  .object({
    operation: z.string(),
    /** The name of the node at the other end, or null if the console does not know that node. */
    peer: unknownOr(z.string()),
    direction: z.enum(["inbound", "outbound"]),
    sentBytes: count,
    receivedBytes: count,
    bytesPerSecond: z.number().nonnegative(),
    ageMs,
  })
  .openapi("ByteStream");

/** A gossip neighbour of a node. `name` is null if the console does not know the neighbour. */
export const PeerRef = z.object({ id: z.string(), name: unknownOr(z.string()) }).openapi("PeerRef");

/** The process that runs the node. CPU and RAM come from the node's stats, `state` from the supervisor. */
export const ProcessView = z
  .object({
    pid: unknownOr(count),
    /** True if several nodes share the process. CPU and RAM then cover all of them. */
    shared: unknownOr(z.boolean()),
    cpuUsedCores: unknownOr(z.number().nonnegative()),
    rssBytes: unknownOr(count),
    supervised: z.boolean(),
    /**
     * The state of the process, according to the supervisor. Null if the supervisor did not start the process or does
     * not answer.
     */
    state: unknownOr(z.string()),
  })
  .openapi("Process");

export const BootState = z.enum(["ready", "running", "stalled", "failed"]);

/** The node's boot, according to its boot trace or the supervisor. */
export const BootView = z
  .object({
    state: BootState,
    /**
     * The duration of the boot, from its first step until the node was ready. For an unfinished boot, it runs to the
     * latest step. Null if no boot trace has arrived.
     */
    durationMs: unknownOr(z.number().nonnegative()),
    traceId: unknownOr(z.string()),
    /**
     * The boot step that has stalled or failed, e.g. `mesh.boot.gossip_started`. If the boot is still in progress, this
     * is its latest step.
     */
    step: unknownOr(z.string()),
    message: unknownOr(z.string()),
  })
  .openapi("Boot");

/**
 * A node's state in the console's own directory:
 * - `suspected`: the member does not answer the console, but still counts as live.
 * - `left`: the member announced that it is stopping.
 * - `dead`: the mesh declared the member dead.
 * - `expired`: the member did not refresh its record.
 * - `starting`, `exited`: the supervisor lists the process, but the directory does not list its node.
 *
 * If the console does not watch a node's mesh, its directory cannot list that node. The node's state is then `alive`
 * once its process is ready, but its field `live` stays false. Up to 256 departed members stay listed for 24 hours.
 */
export const NodeState = z.enum(["starting", "alive", "suspected", "left", "dead", "expired", "exited"]);

/**
 * The state in which another node (`observer`) sees a member. The console learns it from that node's directory or
 * telemetry spans.
 */
export const ObserverView = z
  .object({
    observer: z.string(),
    state: z.string(),
    /** How long the node `observer` has seen the member in this state, as far as the console knows. */
    stateAgeMs: ageMs,
    /** The time since the node `observer` last reported this state to the console. */
    toldAgeMs: ageMs,
  })
  .openapi("ObserverView");

export const NodeView = z
  .object({
    /**
     * Identifies this entry in the list of nodes. The value is normally the node's id. Until the console knows that id,
     * the value is the supervisor's own identifier for the node.
     */
    key: z.string(),
    id: unknownOr(z.string()),
    /** `<mesh>.<type>.<6 hex>`. Null until a new process has reported its name. */
    name: unknownOr(z.string()),
    mesh: z.string(),
    type: z.string(),
    state: NodeState,
    /** The time since the node entered its current `state`. */
    stateAgeMs: ageMs,
    /** True if the console's directory lists the node as `alive` or `suspected`. */
    live: z.boolean(),
    /**
     * The names of the nodes that reported this node's state, or their ids if the console does not know their names.
     * For a dead node these are the members that signed its obituary, beginning with the member that created it. For a
     * suspected node, the only entry is this console.
     */
    accusedBy: z.array(z.string()),
    /** Up to 8 nodes that report a different state for this node than `state`. */
    observers: z.array(ObserverView),
    /** How many other nodes recently reported the same state for this node as the field `state`. */
    agreeing: count,
    /** Null if the node has no valid pass, and for nodes that are not live. Only meshes with an authority (`Cluster.admission`) have passes. */
    pass: unknownOr(PassView),
    /** True if the authority has revoked the node. The node's process may still run. */
    revoked: z.boolean(),
    /**
     * The word that people see in place of `state`. It is set only if the node is not live, and is a site that may be
     * offline for some time. The site is `silent` once that time is over.
     */
    siteState: z.enum(["offline", "silent", "retired"]).optional(),
    /** The time since the console first saw this node after the node's latest start. */
    knownForMs: unknownOr(ageMs),
    /** Age of the newest record, which carries addresses, load class, version, generation and sequence. */
    recordAgeMs: unknownOr(ageMs),
    /** The age of the node's newest stats, which are the source of its uptime, resource use and traffic. */
    statsAgeMs: unknownOr(ageMs),
    /** Uptime when the node sent its stats. Add `statsAgeMs` for the current value. */
    uptimeMs: unknownOr(z.number().nonnegative()),
    addresses: unknownOr(z.array(z.string())),
    /** Where the node can be reached: `ip:port` of its first address, or its relay. Null if neither is known. */
    location: unknownOr(z.string()),
    /**
     * The URL of the relay through which other nodes reach this node if they have no direct path. Null if the node's
     * record lists no relay.
     */
    homeRelay: unknownOr(z.string()),
    /**
     * The network path, direct or relayed, that the console currently uses to reach this node. Null without a
     * connection.
     */
    path: unknownOr(PathView),
    loadClass: unknownOr(z.enum(["idle", "normal", "high", "full"])),
    version: unknownOr(z.string()),
    generation: unknownOr(count),
    sequence: unknownOr(count),
    /** The node's gossip neighbours in each mesh that it has joined, by mesh. */
    activeViews: unknownOr(z.record(z.string(), z.array(PeerRef))),
    cpuUsedCores: unknownOr(z.number().nonnegative()),
    /** Mean of `cpuUsedCores` over about a minute. Nodes are ranked by it. */
    cpuMeanCores: unknownOr(z.number().nonnegative()),
    cpuBudgetCores: unknownOr(z.number().nonnegative()),
    ramUsedBytes: unknownOr(z.number().nonnegative()),
    ramBudgetBytes: unknownOr(z.number().nonnegative()),
    framesSentPerMinute: unknownOr(z.number().nonnegative()),
    framesReceivedPerMinute: unknownOr(z.number().nonnegative()),
    framesSent: unknownOr(count),
    framesReceived: unknownOr(count),
    /**
     * The frames that the node has sent and received since it started, by kind: gossip, probe, sync, stats, telemetry,
     * request, message, stream, hello.
     */
    frames: unknownOr(z.record(z.string(), FrameCounts)),
    /** The topics that the node subscribes to or has published to, keyed by mesh and name, such as `shop/prices`. */
    topics: unknownOr(z.record(z.string(), TopicTraffic)),
    /** Up to 32 of the node's open byte streams. The node at a stream's other end lists that stream too. */
    streams: unknownOr(z.array(ByteStream)),
    connections: unknownOr(count),
    connectionsOpened: unknownOr(count),
    directorySize: unknownOr(count),
    eventLoopDelayP99Ms: unknownOr(z.number().nonnegative()),
    telemetryDropped: unknownOr(count),
    process: unknownOr(ProcessView),
    /**
     * The time from the start of the process until the node was ready, as the node reported it. It is longer than the
     * boot trace, because it includes loading the code.
     */
    bootMs: unknownOr(z.number().nonnegative()),
    boot: unknownOr(BootView),
  })
  .openapi("Node");

/** Fields that only `GET /api/nodes/{name}` returns. */
export const NodeDetail = NodeView.extend({
  /** The current sizes of the node's internal collections, such as maps and queues, by name. */
  sizes: unknownOr(z.record(z.string(), z.number())),
  /**
   * The gossip neighbours that are listed in the node's last record. They can differ from `activeViews`, which comes
   * from the node's stats.
   */
  declaredNeighbors: unknownOr(z.array(PeerRef)),
}).openapi("NodeDetail");

/** The resources that a node holds, according to its newest stats. `/api/stream?only=runtime` sends these objects. */
export const RuntimeView = NodeView.pick({
  key: true,
  name: true,
  mesh: true,
  type: true,
  live: true,
  statsAgeMs: true,
  uptimeMs: true,
  eventLoopDelayP99Ms: true,
})
  .extend({
    /** True if several nodes share the process. Memory and handles then cover all of them. */
    shared: unknownOr(z.boolean()),
    rssBytes: unknownOr(count),
    /** The number of sockets, timers and pending requests that keep the process's event loop alive. */
    handles: unknownOr(count),
    /**
     * Sizes of the node's bounded collections and queues. The console's node also lists the console's collections, as
     * `console.…`.
     */
    sizes: unknownOr(z.record(z.string(), z.number())),
  })
  .openapi("Runtime");

export const DirectoryLine = z
  .object({
    name: z.string(),
    id: z.string(),
    /** First 6 hex digits of the id. */
    idPrefix: z.string(),
    mesh: z.string(),
    type: z.string(),
    addresses: z.array(z.string()),
    location: unknownOr(z.string()),
    state: z.string(),
    /** The word for a departed member that is a site with an allowance, as in the list of nodes. */
    siteState: NodeView.shape.siteState,
    /**
     * How long the node that owns this directory has seen the member in this state. Null if that node does not report
     * the time.
     */
    stateAgeMs: unknownOr(ageMs),
    /**
     * The nodes that signed a dead member's obituary, beginning with the node that created it. If the console does not
     * know a node's name, it lists the node's id.
     */
    accusedBy: z.array(z.string()),
    /** How long ago the node that owns this directory received the member's newest record. */
    ageMs,
  })
  .openapi("DirectoryLine");

export const DirectoryView = z
  .object({
    /** The node that owns the directory. */
    as: z.string(),
    /** True if the console has just fetched this directory from another node. False for the console's own directory. */
    asked: z.boolean(),
    /** Live members: alive or suspected. */
    entries: z.array(DirectoryLine),
    /** Members that departed within 24 hours, newest first, at most 256 per mesh. */
    departed: z.array(DirectoryLine),
  })
  .openapi("Directory");

/** How the other members of a node's mesh see it. The console has just asked each of them for its directory. */
export const SeenView = z
  .object({
    name: z.string(),
    /** Live members of the node's mesh, without the node itself and this console. */
    members: count,
    /** How many members the console asked, at most 24. */
    asked: count,
    by: z.array(
      z.object({
        observer: z.string(),
        /**
         * The node's state in the directory of the asked member (`observer`), or `absent` if that directory does not
         * list the node.
         */
        state: z.string(),
        /** How long the asked member (`observer`) has seen the node in this state, by that member's clock. */
        stateAgeMs: unknownOr(ageMs),
      }),
    ),
    /** Members that did not answer in time. */
    unanswered: z.array(z.string()),
  })
  .openapi("Seen");
