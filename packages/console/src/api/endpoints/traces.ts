/** Endpoints that read the trace store: traces, boot traces, service graph. */
import { z } from "@hono/zod-openapi";
import { fails, get, spanParam } from "../../schemas/endpoint-parts.js";
import { BootTrace, MessageList, NodeRef, ServiceGraph, TraceList, TraceView } from "../../schemas/schemas.js";

export const traces = get("/api/traces", TraceList, "Trace summaries, newest first", {
  request: {
    query: z.strictObject({
      limit: z.coerce.number().int().min(1).max(500).optional(),
      /** Selects traces by their root span: messages, boots, calls of this API, or everything else. */
      kind: z.enum(["message", "boot", "console", "other"]).optional(),
      /** Selects traces that have a span of this node. A prefix of the node's name is enough. */
      node: NodeRef.optional(),
      /** Type of a node that has a span in the trace (`service.name`). */
      service: z.string().max(64).optional(),
      /**
       * Selects traces in which a message's operation contains this string, ignoring case. If the root span is not a
       * message, the trace also matches if the root span's name contains the string.
       */
      operation: z.string().max(64).optional(),
      minDurationMs: spanParam(z.coerce.number().min(0).max(86_400_000)).optional(),
      /** Whether the trace has spans of several meshes. */
      crossMesh: z.enum(["true", "false"]).optional(),
      errors: z.enum(["true", "false"]).optional(),
    }),
  },
});

export const trace = get("/api/traces/{id}", TraceView, "One trace with its spans, depth first", {
  request: { params: z.object({ id: z.string().regex(/^[0-9a-f]{32}$/) }) },
  ...fails("MESH_E_NO_SUCH_TRACE"),
});

/** The caller or the receiver of a call. It is either a node's name, or `<mesh>.<type>` for all nodes of that type. */
const End = z.string().min(1).max(200);

export const calls = get("/api/calls", MessageList, "The newest failed calls and the slowest ones, failed ones first", {
  request: {
    query: z.strictObject({
      limit: z.coerce.number().int().min(1).max(200).optional(),
      from: End.optional(),
      to: End.optional(),
      operation: z.string().max(200).optional(),
    }),
  },
});

export const boot = get("/api/boot/{name}", BootTrace, "The newest boot trace of a node", {
  request: { params: z.object({ name: NodeRef }) },
  ...fails("MESH_E_NO_BOOT_TRACE"),
});

export const services = get("/api/services", ServiceGraph, "Which services call each other, and how often");
