/**
 * The API schemas and endpoints for the console's history of the mesh. The `…AtMs` timestamps do not jump when the
 * system clock is set. Each is the wall-clock time of the console's start, plus the monotonic time since then.
 */
import { z } from "@hono/zod-openapi";
import { fails, get, momentParam, NODE_NAME_CODES, REQUIRED } from "./endpoint-parts.js";
import { NodeView } from "./node-schemas.js";
import { ageMs, count, NodeRef, unknownOr } from "./schema-parts.js";

const moment = z.number().nonnegative();

/** An annotation on the timeline: a console event, or a gossip link that came up or went down. */
export const HistoryMark = z
  .object({
    /** The id increases by one with each annotation that is added to the timeline. */
    id: count,
    atMs: moment,
    ageMs,
    /**
     * If this timeline annotation shows an entry of the console's event log, this is that entry's kind. If it is about
     * a connection between two gossip neighbours, the kind is `link.up` (one neighbour reports the connection) or
     * `link.down` (neither reports it any more).
     */
    kind: z.string(),
    severity: z.enum(["info", "warn", "error"]),
    node: unknownOr(z.string()),
    mesh: unknownOr(z.string()),
    /**
     * If this annotation on the timeline is about a gossip link between two neighbours, `node` names one neighbour, and
     * `peer` names the other.
     */
    peer: unknownOr(z.string()),
    /** Set if the node that has departed is a site with an allowance. `kind` still says how it departed. */
    siteState: z.literal("offline").optional(),
    message: z.string(),
  })
  .openapi("HistoryMark");

export const HistoryStore = z
  .object({
    entries: count,
    bytes: count,
    maxEntries: count,
    maxBytes: count,
    /**
     * The number of entries that were removed before they were 24 hours old, to stay within `maxEntries` and
     * `maxBytes`.
     */
    evictedEntries: count,
  })
  .openapi("HistoryStore");

export const HistoryView = z
  .object({
    atMs: moment,
    windowMs: ageMs,
    /**
     * The oldest moment for which the history can show the mesh's members and gossip links. It depends on when the
     * console started, and on the history's limits for age (`windowMs`) and size.
     */
    reachesAtMs: moment,
    store: HistoryStore,
    /** The annotations of the timeline, oldest first. */
    marks: z.array(HistoryMark),
  })
  .openapi("History");

/** The members, and the gossip links between them, at a moment in the past. */
export const HistoryState = z
  .object({
    atMs: moment,
    ageMs,
    /**
     * The members at the time `atMs`. `stateAgeMs` is how long a member had been in its state then. If the console does
     * not know when the state began, the age counts from when the console learned of the state.
     */
    members: z.array(
      NodeView.pick({
        key: true,
        id: true,
        name: true,
        mesh: true,
        type: true,
        state: true,
        stateAgeMs: true,
        siteState: true,
      }),
    ),
    links: z.array(
      z.object({
        key: z.string(),
        mesh: z.string(),
        a: z.string(),
        b: z.string(),
        aReports: unknownOr(z.boolean()),
        bReports: unknownOr(z.boolean()),
      }),
    ),
    /**
     * How the console learned the gossip links between neighbours. `reports` means that a client was watching the
     * console, so the nodes reported their neighbours every second. `records` means that no client was watching. The
     * links then come from the nodes' records, and are as old as those records.
     */
    linksFrom: z.enum(["reports", "records"]),
  })
  .openapi("HistoryState");

/**
 * A node's resource use and traffic over one minute. A figure is null if the node has not reported it or has just
 * started.
 */
export const FigurePoint = z
  .object({
    atMs: moment,
    cpuUsedCores: unknownOr(z.number()),
    ramUsedBytes: unknownOr(z.number()),
    framesSentPerMinute: unknownOr(z.number()),
    framesReceivedPerMinute: unknownOr(z.number()),
    /** Mean duration of the requests that the node sent. */
    requestMs: unknownOr(z.number()),
  })
  .openapi("FigurePoint");

export const NodeFigures = z
  .object({
    atMs: moment,
    /**
     * The node's measurements over the last day at most, oldest first. Nodes report once a minute, whether or not
     * anybody has the console open.
     */
    points: z.array(FigurePoint),
    /** Deaths and faults of the last day that concern the node, oldest first. */
    marks: z.array(HistoryMark),
  })
  .openapi("NodeFigures");

/** The CPU use of all nodes over the last hour, for the sparkline on each node's card. */
export const CpuLines = z
  .object({
    atMs: moment,
    nodes: z.array(
      z.object({
        name: z.string(),
        /** One point per minute, oldest first. */
        points: z.array(FigurePoint.pick({ atMs: true, cpuUsedCores: true })),
        /** When the node died, restarted, was suspected, or was the target of a fault. */
        marksAtMs: z.array(moment),
      }),
    ),
  })
  .openapi("CpuLines");

export const MOST_MARKS = 5_000;

export const history = get(
  "/api/history",
  HistoryView,
  "What happened in the last 24 hours, and how far back the history reaches",
  {
    request: { query: z.strictObject({ limit: z.coerce.number().int().min(1).max(MOST_MARKS).optional() }) },
  },
);

export const historyState = get("/api/history/state", HistoryState, "Members and links as they were at that moment", {
  request: {
    query: z.strictObject({
      /**
       * The moment for which to return the members and gossip links. It uses the same clock as the history's `atMs`
       * values. A future time returns the current members and links.
       */
      at: momentParam(z.coerce.number().min(0).max(Number.MAX_SAFE_INTEGER)).openapi(REQUIRED),
    }),
  },
  ...fails("MESH_E_NO_HISTORY"),
});

export const nodeFigures = get(
  "/api/nodes/{name}/figures",
  NodeFigures,
  "The node's use and traffic, one point a minute",
  {
    request: { params: z.object({ name: NodeRef }) },
    ...fails(...NODE_NAME_CODES),
  },
);

export const cpuLines = get("/api/figures", CpuLines, "The CPU use of each node over the last hour");
