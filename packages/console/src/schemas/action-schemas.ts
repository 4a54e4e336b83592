/** Requests that change something, and their results. The request schemas are strict: unknown fields are refused. */
import { z } from "@hono/zod-openapi";
import { count, ErrorBody, label, NodeRef, unknownOr } from "./schema-parts.js";

export const SpawnRequest = z
  .strictObject({
    mesh: label,
    type: label,
    count: z.number().int().min(1).max(50).default(1),
    cpuBudgetCores: z.number().positive().max(1024).optional(),
    ramBudgetBytes: z
      .number()
      .int()
      .positive()
      .max(2 ** 46)
      .optional(),
  })
  .openapi("SpawnRequest");

const SpawnedProcess = z
  .object({ key: z.string(), pid: unknownOr(count), name: unknownOr(z.string()), mesh: z.string(), type: z.string() })
  .openapi("SpawnedProcess");

/**
 * Lists the nodes that started, and an error for each node that did not. If no node started, the endpoint responds with
 * the first error instead.
 */
export const SpawnResult = z
  .object({ spawned: z.array(SpawnedProcess), failed: z.array(ErrorBody) })
  .openapi("SpawnResult");

export const ActionResult = z
  .object({
    name: z.string(),
    action: z.enum(["stop", "kill", "restart", "freeze", "thaw", "delete"]),
    /** `already` means that there was nothing to do. */
    result: z.enum(["done", "already"]),
    pid: unknownOr(count),
  })
  .openapi("ActionResult");

/**
 * The events in a node's data directory. Deleting the directory would remove them, along with the node's key and the
 * files that it received.
 */
export const NodeData = z
  .object({
    name: z.string(),
    /** The total number of events in all topics. */
    events: count,
    topics: z
      .array(
        z.object({
          /** The mesh whose nodes keep the topic. */
          mesh: z.string(),
          topic: z.string(),
          events: count,
          /** The other keepers that have every event that this node stores for the topic. */
          keepers: z.array(z.string()).readonly(),
        }),
      )
      .readonly(),
  })
  .openapi("NodeData");

export const SendRequest = z
  .strictObject({
    to: z.union([
      NodeRef,
      z.strictObject({ mesh: label, type: label, pick: z.enum(["random", "least-loaded"]).optional() }),
    ]),
    operation: z
      .string()
      .regex(/^[a-z0-9][a-z0-9._-]{0,63}$/)
      .refine((name) => !name.startsWith("mesh.") || name === "mesh.ping", "names starting with 'mesh.' are reserved"),
    /** The body as text or as base64, not both. */
    data: z.string().optional(),
    dataBase64: z.base64().optional(),
    /** Sends without waiting for a reply. The message arrives at most once. */
    oneWay: z.boolean().default(false),
    timeoutMs: z.number().int().min(1).max(30_000).default(5_000),
  })
  .refine((body) => body.data === undefined || body.dataBase64 === undefined, "give data or dataBase64, not both")
  .openapi("SendRequest");

export const SendResult = z
  .object({
    /** The sender, which is always the console's own node. */
    from: z.string(),
    /**
     * The node that received the message. Null for a one-way message that was addressed to any node of a given type.
     */
    to: unknownOr(z.string()),
    operation: z.string(),
    oneWay: z.boolean(),
    /** The size of the reply. Null for one-way messages. */
    replyBytes: unknownOr(count),
    replyBase64: unknownOr(z.string()),
    /** The reply as text. Null if it is not valid UTF-8. */
    replyText: unknownOr(z.string()),
    roundTripMs: unknownOr(z.number().nonnegative()),
    path: unknownOr(z.object({ address: z.string(), kind: z.enum(["direct", "relay"]) })),
    traceId: unknownOr(z.string()),
  })
  .openapi("SendResult");

export const DemoResult = z.object({ running: z.boolean() }).openapi("DemoResult");
