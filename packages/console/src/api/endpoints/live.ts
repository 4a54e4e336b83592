/** Endpoints that read live state: cluster, nodes, links, directory, messages, events, convergence. */
import { z } from "@hono/zod-openapi";
import { MAX_EVENTS } from "../../history/event-log.js";
import { fails, get, NODE_NAME_CODES, REMOTE_CALL_CODES, spanParam } from "../../schemas/endpoint-parts.js";
import { label } from "../../schemas/schema-parts.js";
import {
  ClusterSummary,
  Convergence,
  DirectoryView,
  EventList,
  Health,
  LinkList,
  MessageList,
  NodeDetail,
  NodeList,
  NodeRef,
  NodeState,
  SeenView,
} from "../../schemas/schemas.js";

const limit = (max: number) => z.coerce.number().int().min(1).max(max).optional();

export const health = get("/api/health", Health, "The console is running", {
  security: [],
});

export const cluster = get("/api/cluster", ClusterSummary, "Summary of all meshes");

export const nodes = get("/api/nodes", NodeList, "All nodes, including those that departed within 24 hours", {
  request: {
    query: z.strictObject({
      mesh: label.optional(),
      type: label.optional(),
      /** `live` selects nodes that are alive or suspected. */
      state: z.union([NodeState, z.literal("live")]).optional(),
    }),
  },
});

export const node = get("/api/nodes/{name}", NodeDetail, "One node, by name, id or unique prefix", {
  request: { params: z.object({ name: NodeRef }) },
  ...fails(...NODE_NAME_CODES),
});

export const seen = get("/api/nodes/{name}/seen", SeenView, "How the other members of its mesh see the node", {
  request: { params: z.object({ name: NodeRef }) },
  ...fails(...NODE_NAME_CODES),
});

export const links = get("/api/links", LinkList, "Links that the nodes report in their active views");

export const directory = get(
  "/api/directory",
  DirectoryView,
  "The directory of the node `as`, asked over the mesh; without `as`, the console's own directory",
  {
    request: { query: z.strictObject({ as: NodeRef.optional() }) },
    ...fails(...REMOTE_CALL_CODES),
  },
);

export const messages = get("/api/messages", MessageList, "The last messages, newest first", {
  request: { query: z.strictObject({ limit: limit(500) }) },
});

export const events = get("/api/events", EventList, "The last events, newest first", {
  description:
    "With `node`: events about this node, and events that it reported about others. Its last ten events are kept even if the log is full.",
  request: {
    query: z.strictObject({
      limit: limit(MAX_EVENTS),
      mesh: label.optional(),
      node: NodeRef.optional(),
      /**
       * Return only events up to this age. With this parameter, the answer also includes events from before the
       * console's last restart. Those older events have an `id` of 0.
       */
      maxAgeMs: spanParam(z.coerce.number().int().min(0).max(Number.MAX_SAFE_INTEGER)).optional(),
    }),
  },
  ...fails(...NODE_NAME_CODES),
});

export const convergence = get(
  "/api/convergence",
  Convergence,
  "Whether every node's own directory lists exactly the members that it should",
  {
    request: {
      query: z.strictObject({
        expected: z.coerce.number().int().min(1).max(100_000).optional(),
        timeoutMs: spanParam(z.coerce.number().int().min(100).max(10_000)).optional(),
      }),
    },
  },
);
